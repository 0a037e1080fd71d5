#include "programs/checks/bounds.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "programs/checks/flaws.hpp"

namespace hearsay::checks {

std::string bound_of_action(std::string_view name) { return "the time of the action " + quote(name); }
std::string bound_of_invariant(std::string_view name) { return "the time of the invariant " + quote(name); }

void JudgedBounds::miss(const std::string& bound, const std::string& why) {
  if (std::string& own = why_not_.try_emplace(bound, why).first->second; !own.empty()) own = why;
}

void JudgedBounds::report(std::string_view figure, const scenario::Scenario& scenario,
                          measure::Programs& found) const {
  found.bounds.insert(why_not_.begin(), why_not_.end());
  const bool has_judged = std::ranges::any_of(why_not_, [](const auto& each) { return each.second.empty(); });
  const bool is_shown = expectation_on(figure, scenario) != nullptr && !scenario.programs.haste.is_in_search;
  for (const auto& [bound, why] : why_not_)
    if (!has_judged)
      found.cannot_judge(figure, why);
    else if (is_shown && !why.empty())
      found.add(kWarning, {.text = fmt::format("not judged: {}: {}", bound, why),
                           .flaw = {"unjudged-bound", "a scenario should give each bound a calm moment"}});
}

}  // namespace hearsay::checks
