#pragma once

// `Fields` reads and validates one TOML table. Each declared key that the caller takes or reads becomes
// *known*. `finish` then reports all other keys in the table as unknown.

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "scenario/declared/key.hpp"
#include "scenario/spelling.hpp"
#include "scenario/tree.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

class Fields {
 public:
  /// `label` names the table in errors, such as ` in [gossip]` or ` in fault "wifi"`, and may be empty.
  /// `table` and `problems` must outlive this object.
  Fields(Table& table, Location where, std::string label, std::vector<InputProblem>& problems)
      : table_(table), where_(std::move(where)), label_(std::move(label)), problems_(problems) {}

  /// Returns the member with this key, or null if it is missing.
  Member* find(std::string_view key) const { return table_.find(key); }

  /// Like `find`, but also marks the key as known.
  Member* take(const DeclaredKey& key);

  /// Sets `into` if the key has a valid value, and reports an invalid value. Returns whether `into` was set.
  /// A value that is valid only after normalization, such as "DROP" for "drop", is replaced in the table by
  /// its normalized form.
  template <typename T, typename Into>
  bool read(const TypedKey<T>& key, Into& into, const KeyContext& context = {}) {
    return take(key) != nullptr && read_as(key, key.type(context), into);
  }

  /// Like `read`, for a required key. `finish` reports the key if it is missing.
  template <typename T, typename Into>
  bool require(const TypedKey<T>& key, Into& into, const KeyContext& context = {}) {
    return require_as(key, key.type(context), into);
  }

  // Like `read` and `require`, but with an explicit `type`, for a key whose allowed values depend on other
  // keys.
  template <typename T, typename Into>
  bool read_as(const DeclaredKey& key, const ValueType<T>& type, Into& into);
  template <typename T, typename Into>
  bool require_as(const DeclaredKey& key, const ValueType<T>& type, Into& into);

  /// Returns the array of tables at `key`. If the value is anything else, reports an error and returns an
  /// empty span.
  std::span<Node> tables(const DeclaredKey& key);

  /// Reports an error at the value of `member`. `why` completes a message such as `"fanout" in [gossip] must
  /// be …`.
  void refuse(const Member& member, const std::string& why, const std::string& allowed = {}) const;

  /// Accepts `key` without making it known, so `finish` neither reports it nor suggests it.
  void ignore(std::string_view key) { ignored_.push_back(key); }

  /// Stops `finish` from reporting unknown keys, except for a synonym of a required key that is missing, such
  /// as `type` for `kind`. Use this when an earlier error, such as an invalid `kind`, leaves the set of valid
  /// keys unknown.
  void accept_others() { accepts_others_ = true; }

  /// Reports every unknown key, and every required key that is missing, unless one of the unknown keys looks
  /// like a misspelling of it.
  void finish() const;

  /// Known keys are those that the caller has taken or read so far.
  bool is_known(std::string_view key) const;
  const std::vector<std::string_view>& known() const { return known_; }

  /// The location of the table.
  const Location& where() const { return where_; }

 private:
  struct Missing {
    std::string_view key;
    std::string allowed;
  };

  Table& table_;
  Location where_;
  std::string label_;
  std::vector<InputProblem>& problems_;
  std::vector<std::string_view> known_;
  std::vector<std::string_view> ignored_;
  std::vector<Missing> missing_;
  bool accepts_others_ = false;
};

/// Reads `node` as `type`. If that fails, tries `other_spellings`, and replaces `node` with the first one
/// that is valid. If none is, returns the error for the original value.
template <typename T>
ParsedValue<T> read_with_respelling(const ValueType<T>& type, Node& node) {
  ParsedValue<T> written = type.read(node);
  if (written) return written;
  for (Node& spelling : other_spellings(node)) {
    ParsedValue<T> reading = type.read(spelling);
    if (!reading) continue;
    node = std::move(spelling);
    return reading;
  }
  return written;
}

template <typename T, typename Into>
bool Fields::read_as(const DeclaredKey& key, const ValueType<T>& type, Into& into) {
  Member* member = take(key);
  if (member == nullptr) return false;
  ParsedValue<T> reading = read_with_respelling(type, member->node);
  if (!reading) {
    problems_.append_range(reading.error().inside);
    if (!reading.error().why.empty()) refuse(*member, reading.error().why, type.allowed);
    return false;
  }
  into = static_cast<Into>(*std::move(reading));
  return true;
}

template <typename T, typename Into>
bool Fields::require_as(const DeclaredKey& key, const ValueType<T>& type, Into& into) {
  if (take(key) == nullptr) {
    missing_.push_back({key.name, type.allowed});
    return false;
  }
  return read_as(key, type, into);
}

}  // namespace hearsay::scenario
