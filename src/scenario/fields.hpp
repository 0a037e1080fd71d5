#pragma once

// Reads one table. Every declared key that the caller takes or reads is known. At the end, all other keys are
// reported.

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
  /// `label` says in errors which table it is: ` in [gossip]`, ` in fault "wifi"`, or nothing. The table and
  /// `problems` must outlive the Fields.
  Fields(Table& table, Location where, std::string label, std::vector<InputProblem>& problems)
      : table_(table), where_(std::move(where)), label_(std::move(label)), problems_(problems) {}

  /// Returns the member with this key, or null if it is not written.
  Member* find(std::string_view key) const { return table_.find(key); }

  /// The same for a declared key, which is known from now on.
  Member* take(const DeclaredKey& key);

  /// Sets `into` if the key has a valid value, and reports an invalid value. Returns whether `into` was set.
  /// If the value is valid only in another spelling, that spelling replaces it in the table.
  template <typename T, typename Into>
  bool read(const TypedKey<T>& key, Into& into, const KeyContext& context = {}) {
    return take(key) != nullptr && read_as(key, key.type(context), into);
  }

  /// The same for a key that must be written; finish() reports one that is not.
  template <typename T, typename Into>
  bool require(const TypedKey<T>& key, Into& into, const KeyContext& context = {}) {
    return require_as(key, key.type(context), into);
  }

  // These two are for a key whose values depend on other keys.
  template <typename T, typename Into>
  bool read_as(const DeclaredKey& key, const ValueType<T>& type, Into& into);
  template <typename T, typename Into>
  bool require_as(const DeclaredKey& key, const ValueType<T>& type, Into& into);

  /// Returns the array of tables in a key. If any of them is not a table, reports that and returns none.
  std::span<Node> tables(const DeclaredKey& key);

  /// Reports `why` about a key, at its value: `"fanout" in [gossip] must be …`.
  void refuse(const Member& member, const std::string& why, const std::string& allowed = {}) const;

  /// Does not report this key as unknown. Errors do not suggest it.
  void ignore(std::string_view key) { ignored_.push_back(key); }

  /// From now on, reports an unknown key only if it stands for a missing one: nobody knows which keys this
  /// table takes.
  void accept_others() { accepts_others_ = true; }

  /// Reports every unknown key, and every required key that is missing, unless one of the unknown keys looks
  /// like a misspelling of it.
  void finish() const;

  /// Whether the key was asked for, and all that were.
  bool is_known(std::string_view key) const;
  const std::vector<std::string_view>& known() const { return known_; }

  /// The table's place in its file.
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

/// Reads `node`, or else its first other spelling that `type` takes, which then replaces `node`. An error is
/// about the value as it is written.
template <typename T>
ParsedValue<T> read_as_meant(const ValueType<T>& type, Node& node) {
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
  ParsedValue<T> reading = read_as_meant(type, member->node);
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
