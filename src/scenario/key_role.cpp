#include "scenario/key_role.hpp"

#include <algorithm>
#include <array>

#include "scenario/declared/nodes.hpp"
#include "scenario/declared/tables.hpp"

namespace hearsay::scenario {

KeyRole role_of(std::string_view key) {
  const auto first_part = [](std::string_view path) { return path.substr(0, path.find('.')); };
  const DeclaredKey* const top = declared<TopKeys>().find(first_part(key));
  if (top == nullptr) return KeyRole::neutral;
  if (top->role || key == top->name) return top->role.value_or(KeyRole::neutral);
  const std::array<const KeysOfTable*, 4> sections = {&declared<ClusterKeys>(), &declared<PublishKeys>(),
                                                      &declared<RunKeys>(), &declared<NodesKeys>()};
  const auto* const section = std::ranges::find(sections, top->name, &KeysOfTable::path);
  HEARSAY_CHECK(section != sections.end(), "a section has no roles: " + std::string(key));
  if (const DeclaredKey* const own = (*section)->find(first_part(key.substr(top->name.size() + 1))))
    return own->role.value();
  return *section == sections.back() ? KeyRole::question
                                     : KeyRole::neutral;  // The checks declare the other keys of [nodes].
}

bool is_of_program(std::string_view key) { return role_of(key) >= KeyRole::question; }

std::map<std::string, std::string> keys_with(std::initializer_list<KeyRole> roles,
                                             std::map<std::string, std::string> keys) {
  std::erase_if(keys, [&](const auto& key) { return std::ranges::count(roles, role_of(key.first)) == 0; });
  return keys;
}

}  // namespace hearsay::scenario
