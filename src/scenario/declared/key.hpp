#pragma once

// Each key of a scenario is declared once, in this folder, or as a parameter of a fault, a protocol or a
// check. The readers accept only declared keys. `list keys`, the reference and the JSON schema show the same
// declarations.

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

/// What the values of some keys depend on. Both must outlive the types that are made from them.
struct KeyContext {
  const ClusterNames* members = nullptr;
  const Registry* known = nullptr;
};

/// What a declaration says besides the name and the type.
struct KeyDocumentation {
  std::string meaning = {};
  std::string fallback = {};  ///< It names the default. It is empty if the key is required.

  /// Only these kinds of request have the key. If this is empty, all have it.
  std::vector<std::string_view> only_in = {};

  std::string_view holds = {};    ///< The value has the keys of this table.
  std::string_view variant = {};  ///< The value is a request of this kind.
  bool is_by_name = false;        ///< The value is a table of such requests.
  bool is_of_servers = false;     ///< A table [nodes] with this key describes a server.
  bool may_differ = false;        ///< A [[nodes.group]] may have this key of [nodes].
};

struct DeclaredKey {
  std::string_view name;
  KeyDocumentation about;
  std::function<AllowedValues(const KeyContext&)> allowed;
  std::optional<KeyRole> role = {};  ///< Only the keys of a KeysWithRoles have one.

  bool is_in(std::string_view variant) const {
    return about.only_in.empty() || std::ranges::contains(about.only_in, variant);
  }
};

template <typename T>
struct TypedKey : DeclaredKey {
  std::function<ValueType<T>(const KeyContext&)> type;
};

/// The keys of one table. A subclass declares each as a member.
class KeysOfTable {
 public:
  std::string_view path;  ///< It is "cluster" or "network.group", and empty for the top of a file.
  bool repeats;           ///< It is an array of tables, such as [[fault]].
  std::vector<DeclaredKey> all = {};

  /// Returns null if the table has no such key.
  const DeclaredKey* find(std::string_view name) const {
    const auto found = std::ranges::find(all, name, &DeclaredKey::name);
    return found == all.end() ? nullptr : &*found;
  }

 protected:
  explicit KeysOfTable(std::string_view its_path, bool is_array = false)
      : path(its_path), repeats(is_array) {}

  /// Declares a key whose type depends on the context.
  template <typename T>
  TypedKey<T> add(std::string_view name, ValueType<T> (*type)(const KeyContext&), KeyDocumentation about) {
    return typed<T>(name, type, std::move(about));
  }

  template <typename T>
  TypedKey<T> add(std::string_view name, const ValueType<T>& type, KeyDocumentation about) {
    return typed<T>(name, [type](const KeyContext&) { return type; }, std::move(about));
  }

  /// Declares a key whose value is a table or a list with a reader of its own.
  DeclaredKey add(std::string_view name, const char* takes, KeyDocumentation about) {
    return all.emplace_back(
        DeclaredKey{name, std::move(about), [takes](const KeyContext&) { return AllowedValues{takes}; }});
  }

  /// Declares a key that is another table of the file.
  DeclaredKey add_table(std::string_view name, std::string_view table) {
    return add(name, "", {.holds = table});
  }

  /// The defaults come from a scenario that nothing has changed.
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

/// The keys of a table whose keys differ in their roles, so each must name its own. The keys of any other
/// table have the role of the key that holds it.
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

  /// Declares a key that is another KeysWithRoles.
  DeclaredKey add_section(std::string_view name) { return KeysOfTable::add_table(name, name); }
};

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
