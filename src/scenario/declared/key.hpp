#pragma once

// The types for declaring scenario keys. Each key is declared once: in this directory, or as a `Parameter` of
// a fault kind, a protocol or a check. The readers accept only declared keys. `hearsay list keys`, the
// reference manual and the JSON schema are generated from the same declarations.

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenario/key_role.hpp"
#include "scenario/reader.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

/// The context that determines the allowed values of some keys, such as the node count for a selector. Both
/// objects must outlive any `ValueType` that is built from them.
struct KeyContext {
  const ClusterNames* members = nullptr;
  const Registry* known = nullptr;
};

/// The documentation and attributes of a key, other than its name and type.
struct KeyDocumentation {
  std::string meaning = {};
  std::string fallback = {};  ///< A description of the default. Empty if the key is required.

  /// The kinds of request that accept the key, such as "read". Empty means all.
  std::vector<std::string_view> only_in = {};

  std::string_view holds = {};  ///< If the value is a table, the `KeysOfTable::path` that declares its keys.
  /// If the value is a request, the kind of that request, such as "read". See `only_in`.
  std::string_view variant = {};
  bool is_by_name = false;     ///< Whether the value is a table of named requests.
  bool is_of_servers = false;  ///< Whether this key in [nodes] marks the program as a server.
  bool may_differ = false;     ///< Whether a [[nodes.group]] may override this key of [nodes].
};

struct DeclaredKey {
  std::string_view name;
  KeyDocumentation about;
  std::function<AllowedValues(const KeyContext&)> allowed;
  std::optional<KeyRole> role = {};  ///< Set only for the keys of a `KeysWithRoles`.

  bool is_in(std::string_view variant) const {
    return about.only_in.empty() || std::ranges::contains(about.only_in, variant);
  }
};

/// A declared key with the type that parses its value.
template <typename T>
struct TypedKey : DeclaredKey {
  std::function<ValueType<T>(const KeyContext&)> type;
};

/// The declared keys of one TOML table. A subclass declares each key as a member that `add` initializes.
class KeysOfTable {
 public:
  std::string_view path;  ///< The table's name, such as "network.group". Empty for the top level.
  bool repeats;           ///< Whether this is an array of tables, such as [[fault]].
  std::vector<DeclaredKey> all = {};

  /// Returns null if the table has no such key.
  const DeclaredKey* find(std::string_view name) const {
    const auto found = std::ranges::find(all, name, &DeclaredKey::name);
    return found == all.end() ? nullptr : &*found;
  }

 protected:
  explicit KeysOfTable(std::string_view its_path, bool is_array = false)
      : path(its_path), repeats(is_array) {}

  /// Declares a key whose type depends on the `KeyContext`.
  template <typename T>
  TypedKey<T> add(std::string_view name, ValueType<T> (*type)(const KeyContext&), KeyDocumentation about) {
    return typed<T>(name, type, std::move(about));
  }

  template <typename T>
  TypedKey<T> add(std::string_view name, const ValueType<T>& type, KeyDocumentation about) {
    return typed<T>(name, [type](const KeyContext&) { return type; }, std::move(about));
  }

  /// Declares a key without a `ValueType`, whose value is parsed by separate code. `takes` describes the
  /// allowed values.
  DeclaredKey add(std::string_view name, const char* takes, KeyDocumentation about) {
    return all.emplace_back(
        DeclaredKey{name, std::move(about), [takes](const KeyContext&) { return AllowedValues{takes}; }});
  }

  /// Declares a key whose value is a nested table. `table` is that table's `path`.
  DeclaredKey add_table(std::string_view name, std::string_view table) {
    return add(name, "", {.holds = table});
  }

  /// Returns a default-constructed `Scenario`, from which the documented defaults are taken.
  static const Scenario& plain() {
    static const Scenario scenario;
    return scenario;
  }

 private:
  template <typename T>
  TypedKey<T> typed(std::string_view name, std::function<ValueType<T>(const KeyContext&)> type,
                    KeyDocumentation about) {
    const auto allowed = [type](const KeyContext& context) {
      ValueType<T> own = type(context);
      return AllowedValues{std::move(own.allowed), std::move(own.words)};
    };
    return {all.emplace_back(DeclaredKey{name, std::move(about), allowed}), std::move(type)};
  }
};

/// A table in which each key declares its own `KeyRole`, which says what the key affects, and so whether runs
/// that differ in it are comparable. In any other table, the keys inherit the role of the key that contains
/// the table.
class KeysWithRoles : public KeysOfTable {
 protected:
  using KeysOfTable::KeysOfTable;

  template <typename Type>
  auto add(std::string_view name, KeyRole role, Type&& type, KeyDocumentation about) {
    auto key = KeysOfTable::add(name, std::forward<Type>(type), std::move(about));
    key.role = all.back().role = role;
    return key;
  }

  DeclaredKey add_table(std::string_view name, KeyRole role, std::string_view table) {
    return add(name, role, "", {.holds = table});
  }

  /// Declares a nested table that is itself a `KeysWithRoles`, and so needs no role.
  DeclaredKey add_section(std::string_view name) { return KeysOfTable::add_table(name, name); }
};

/// Returns the only instance of a subclass of `KeysOfTable`.
template <typename Keys>
const Keys& declared() {
  static const Keys keys;
  return keys;
}

template <SelectorContext What>
ValueType<Selector> selector_in(const KeyContext& context) {
  return selector(What, *context.members);
}

}  // namespace hearsay::scenario
