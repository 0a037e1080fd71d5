#include "checks/bounds.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace hearsay::checks {

std::string bound_of_action(std::string_view name) { return "the time of the action " + quote(name); }
std::string bound_of_invariant(std::string_view name) { return "the time of the invariant " + quote(name); }

void EvaluatedBounds::miss(const std::string& bound, const std::string& why) {
  if (std::string& own = why_not_.try_emplace(bound, why).first->second; !own.empty()) own = why;
}

void EvaluatedBounds::report(std::string_view metric, metrics::ProgramResult& run_result) const {
  run_result.bounds.insert_range(why_not_);
  if (std::ranges::none_of(why_not_, [](const auto& each) { return each.second.empty(); }))
    for (const auto& [bound, why] : why_not_) run_result.cannot_evaluate(metric, why);
}

}  // namespace hearsay::checks
