#include "scenario/fault_kind.hpp"

#include <fmt/format.h>

#include "base/text.hpp"

namespace hearsay::scenario {

std::vector<ParameterConflict> exactly_one_of(const Fault& fault,
                                              const std::vector<std::string_view>& parameters) {
  const std::string either = "either " + listed(parameters, "or");
  std::string_view first;
  for (const std::string_view parameter : parameters) {
    if (!fault.has(parameter) && !fault.ramps(parameter)) continue;
    if (!first.empty())
      return {
          {parameter, fmt::format("cannot be combined with {}: remove one of them", quote(first)), either}};
    first = parameter;
  }
  if (!first.empty()) return {};
  return {{"", "needs " + either, either}};
}

}  // namespace hearsay::scenario
