#pragma once

// What a TOML text says, each key and value with its place. Files that extend each other and settings are
// merged in this form, so that every error still names the very place it is about.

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

/// Points to a value that a file may lack, or have with another type. Only a variable of this type can be
/// read, so `*node.as<Table>()` does not compile. Reading a variable that is null throws Bug.
template <typename T>
class IfWritten {
 public:
  IfWritten(const T* value = nullptr) : value_(value) {}  // NOLINT(google-explicit-constructor)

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

/// Members sorted by key, each key once.
struct Table {
  std::vector<Member> members;

  const Member* find(std::string_view key) const;
  Member* find(std::string_view key);

  /// The text that `key` holds; null if it is not written or is not text.
  IfWritten<Text> find_text(std::string_view key) const;

  /// Returns the value of a key, or an empty table if the key is not written.
  const Node& operator[](std::string_view key) const;

  /// Adds `member`, or replaces the one with the same key.
  void put(Member member);
  void erase(std::string_view key);

  /// Each sets a key. An error about that key names the place `where`.
  Table& set(std::string key, NodeValue value, const Location& where = {});
  Table& set_text(std::string key, std::string text, const Location& where = {});

  /// Sets a key only if the table lacks it.
  void set_missing(std::string key, NodeValue value);

  /// Returns the table at this key, and adds it if it is missing. A value of another type is replaced.
  Table& table_at(const std::string& key);

  /// Returns the tables of a list such as [[expect]].
  std::vector<Table*> entries_of(std::string_view key);
};

struct Text {
  std::string text;
  Location first;  ///< of its first character, after the quotes

  /// The text is not UTF-8, so it is written as { latin1 = "…" }. Only a file or a value of [nodes] may be.
  bool is_latin1 = false;
  /// The text with references in the place of its secrets. If it is not empty, all that is saved has it
  /// instead.
  std::string concealed = {};
};

/// A date, a time of day, or both.
struct Date {
  std::string text = {};  ///< as TOML
  std::optional<std::int64_t> seconds =
      {};  ///< since 1970, in UTC unless it has an offset; nothing: it is only a time of day
  bool follows_mounts = false;  ///< See mount_date.hpp.
};

struct Node {
  Location where;
  NodeValue value;

  template <typename T>
  IfWritten<T> as() const {
    return std::get_if<T>(&value);
  }

  template <typename T>
  bool is() const {
    return std::holds_alternative<T>(value);
  }

  bool is_true() const { return is<bool>() && std::get<bool>(value); }
  bool is_false() const { return is<bool>() && !std::get<bool>(value); }

  // Each returns the value, or an empty one if the node has another type.
  const Table& table() const;
  const Array& array() const;
  const std::string& text() const;

  const Node& operator[](std::string_view key) const { return table()[key]; }

  /// Whether it is an array that is not empty, and has only values of type T.
  template <typename T>
  bool is_array_of() const {
    return !array().empty() && std::ranges::all_of(array(), &Node::is<T>);
  }
};

struct Member {
  std::string key;
  Location where;  ///< of the key
  Node node;
};

/// Lays one scenario over another. Sections, such as [gossip] and [nodes.env], are merged key by key.
/// Anything else in `over` replaces what `base` has, even a table: that is one value, such as a distribution.
/// [nodes.actions] is merged key by key only if it has `inherit = true`.
void merge(Table& base, Table&& over);

/// Does the same for two tables with the keys of [nodes].
void merge_nodes(Table& base, Table&& over);

/// Whether a table within a section is a section, too.
bool is_merged_by_key(std::string_view key);

/// A value as an error shows it: `3`, `0.5`, `"x"`, `an array`, `a table`, `a date`.
std::string describe(const Node& node);

}  // namespace hearsay::scenario
