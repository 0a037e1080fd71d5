#pragma once

// The tree of a TOML document, in which each key and value has its source location. Extended files and --set
// options are merged in this form, so that an error still points at the exact place where a value was
// written.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/check.hpp"
#include "base/errors.hpp"

namespace hearsay::scenario {

struct Node;
struct Member;
struct Text;

struct Date;
struct Table;

using Array = std::vector<Node>;
using NodeValue = std::variant<std::int64_t, double, bool, Text, Date, Array, Table>;

/// A pointer to a value that may be missing or have another type. Dereferencing a temporary, as in
/// `*node.as<Table>()`, does not compile, which prompts the caller to store and test the pointer first.
/// Dereferencing null throws `Bug`.
template <typename T>
class CheckedPointer {
 public:
  CheckedPointer(const T* value = nullptr) : value_(value) {}  // NOLINT(google-explicit-constructor)

  explicit operator bool() const { return value_ != nullptr; }
  bool operator==(std::nullptr_t) const { return value_ == nullptr; }

  const T& operator*() const& {
    HEARSAY_CHECK(value_ != nullptr, "a value of the scenario has another type");
    return *value_;
  }
  const T* operator->() const& { return &**this; }
  void operator*() const&& = delete;
  void operator->() const&& = delete;

 private:
  const T* value_;
};

/// A TOML table. Its members are sorted by key, and the keys are unique.
struct Table {
  std::vector<Member> members;

  const Member* find(std::string_view key) const;
  Member* find(std::string_view key);

  /// Returns the string at `key`, or null if the key is missing or has another type.
  CheckedPointer<Text> find_text(std::string_view key) const;

  /// Returns the value at `key`, or an empty table if the key is missing.
  const Node& operator[](std::string_view key) const;

  /// Adds `member`, or replaces the one with the same key.
  void put(Member member);
  void erase(std::string_view key);

  /// These two set a key. `where` is the location for errors about that key.
  Table& set(std::string key, NodeValue value, const Location& where = {});
  Table& set_text(std::string key, std::string text, const Location& where = {});

  /// Sets a key only if it is missing.
  void set_missing(std::string key, NodeValue value);

  /// Returns the table at this key, and adds it if it is missing. A value of another type is replaced.
  Table& table_at(const std::string& key);

  /// Returns the tables of a list such as [[expect]].
  std::vector<Table*> entries_of(std::string_view key);
};

/// A TOML string.
struct Text {
  std::string text;
  Location first;  ///< The location of the first character, after the opening quotes.

  /// Whether `text` is not UTF-8, and so is saved as { latin1 = "…" }. Only entries of [nodes.files] and
  /// [nodes.values] allow this.
  bool is_latin1 = false;
  /// `text` with each secret replaced by a reference, "<secret:NAME>". If this is not empty, it is saved
  /// instead of `text`.
  std::string concealed = {};
};

/// A date, a time of day, or both.
struct Date {
  std::string text = {};  ///< The value in TOML syntax.
  /// Seconds since 1970. A value without an offset is taken as UTC. Not set for a time of day without a date.
  std::optional<std::int64_t> seconds = {};
  /// Whether `resolve_date` computed this date from the modification times of mounted files, because the
  /// scenario has date = "mounts".
  bool follows_mounts = false;
};

/// A TOML value with its location. It is a node of the tree, not of a cluster.
struct Node {
  Location where;
  NodeValue value;

  template <typename T>
  CheckedPointer<T> as() const {
    return std::get_if<T>(&value);
  }

  template <typename T>
  bool is() const {
    return std::holds_alternative<T>(value);
  }

  bool is_true() const { return is<bool>() && std::get<bool>(value); }
  bool is_false() const { return is<bool>() && !std::get<bool>(value); }

  // Each of these returns the value, or an empty one if the node has another type.
  const Table& table() const;
  const Array& array() const;
  const std::string& text() const;

  const Node& operator[](std::string_view key) const { return table()[key]; }

  /// Whether the node is a non-empty array whose elements all have the type `T`.
  template <typename T>
  bool is_array_of() const {
    return !array().empty() && std::ranges::all_of(array(), &Node::is<T>);
  }
};

/// A key of a table with its value.
struct Member {
  std::string key;
  Location where;  ///< The location of the key.
  Node node;
};

/// Merges the scenario `over` into `base`. A *section*, which is a top-level table or one such as
/// [nodes.env], is merged key by key. Any other value in `over` replaces that of `base`. This includes
/// arrays, and tables that form one value, such as a distribution. [nodes.actions] is merged key by key only
/// if it has `inherit = true`.
void merge(Table& base, Table&& over);

/// Like `merge`, for two tables that hold the keys of [nodes].
void merge_nodes(Table& base, Table&& over);

/// Whether the nested table `key`, such as "env" in [nodes], is merged key by key.
bool is_merged_by_key(std::string_view key);

/// Returns a value as errors show it: `3`, `0.5`, `"x"`, `an array`, `a table` or `a date`.
std::string describe(const Node& node);

}  // namespace hearsay::scenario
