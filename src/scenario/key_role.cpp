#include "scenario/key_role.hpp"

#include <algorithm>
#include <array>

#include "scenario/declared/nodes.hpp"
#include "scenario/declared/tables.hpp"

namespace hearsay::scenario {
namespace {

/// Returns the declaration that determines the role of `key`. Returns null for a whole section such as
/// "nodes", and for an unknown key.
const DeclaredKey* declaration_of(std::string_view key) {
  const auto first_part = [](std::string_view path) { return path.substr(0, path.find('.')); };
  const DeclaredKey* const top = declared<TopKeys>().find(first_part(key));
  if (top == nullptr || top->role) return top;
  if (key == top->name) return nullptr;
  const std::array<const KeysOfTable*, 4> sections = {&declared<ClusterKeys>(), &declared<PublishKeys>(),
                                                      &declared<RunKeys>(), &declared<NodesKeys>()};
  const auto* const section = std::ranges::find(sections, top->name, &KeysOfTable::path);
  HEARSAY_CHECK(section != sections.end(), "a section has no roles: " + std::string(key));
  return (*section)->find(first_part(key.substr(top->name.size() + 1)));
}

}  // namespace

/// A key of [nodes] without a declaration here is a parameter of a check, and so has the role `semantics`.
KeyRole role_of(std::string_view key) {
  if (const DeclaredKey* const own = declaration_of(key)) return own->role.value();
  return key.starts_with("nodes.") ? KeyRole::semantics : KeyRole::neutral;
}

bool is_of_program(std::string_view key) { return role_of(key) >= KeyRole::semantics; }

std::map<std::string, std::string> keys_with(std::initializer_list<KeyRole> roles,
                                             std::map<std::string, std::string> keys) {
  std::erase_if(keys, [&](const auto& key) {
    const DeclaredKey* const own = declaration_of(key.first);
    return !std::ranges::contains(roles, role_of(key.first)) ||
           (own != nullptr && !key.second.empty() && own->about.fallback == key.second);
  });
  return keys;
}

}  // namespace hearsay::scenario
