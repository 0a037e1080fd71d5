#include "checks/check.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "checks/flaws.hpp"

namespace hearsay::checks {

void warn(const Context& context, std::string_view figure, const measure::Finding& finding,
          measure::Programs& found) {
  found.add(figure, finding);
  found.measure(figure).add(1);
  const auto is_about_it = [figure](const scenario::Expectation& each) {
    return trimmed(each.that).starts_with(figure);
  };
  const auto is_alike = [&](const measure::Finding& each) {
    return each.figure == kWarning && each.flaw.kind == finding.flaw.kind;
  };
  if (std::ranges::none_of(context.scenario.expectations, is_about_it) &&
      std::ranges::none_of(found.findings, is_alike))
    found.add(kWarning, finding);
}

}  // namespace hearsay::checks
