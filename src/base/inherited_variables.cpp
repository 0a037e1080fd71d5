#include "base/inherited_variables.hpp"

#include <unistd.h>

#include <algorithm>
#include <set>

namespace hearsay {
namespace {

constexpr std::string_view kVariableCharacters =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_";

}  // namespace

bool is_name_of_variable(std::string_view text) {
  return !text.empty() && text.find_first_not_of(kVariableCharacters) == std::string_view::npos;
}

std::vector<std::string> inherited_variables(std::string_view script, const std::vector<std::string>& names) {
  std::set<std::string_view> named(names.begin(), names.end());
  for (std::size_t sign = script.find('$'); sign != std::string_view::npos; sign = script.find('$')) {
    script.remove_prefix(sign + (script.substr(sign).starts_with("${") ? 2 : 1));
    named.insert(script.substr(0, script.find_first_not_of(kVariableCharacters)));
  }
  for (const char* own : {"NODE_DIR", "PWD"}) named.erase(own);  // Hearsay sets these two for each node.
  std::vector<std::string> all;
  for (char** each = environ; *each != nullptr; ++each) {
    const std::string_view variable = *each;
    const std::string_view name = variable.substr(0, variable.find('='));
    const auto has_it = [name](std::string_view listed) {
      return listed.ends_with('*') ? name.starts_with(listed.substr(0, listed.size() - 1)) : name == listed;
    };
    if (named.contains(name) || std::ranges::any_of(kInheritedVariables, has_it)) all.emplace_back(variable);
  }
  std::ranges::sort(all);
  return all;
}

}  // namespace hearsay
