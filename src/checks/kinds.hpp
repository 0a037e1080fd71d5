#pragma once

// The table of checks: one file each, and one row in kinds.cpp.

#include <memory>
#include <string_view>
#include <vector>

#include "checks/check.hpp"

namespace hearsay::checks {

const std::vector<Kind>& kinds();

bool applies(const Kind& kind, const scenario::Scenario& scenario);

/// The figures that expectations may name, in the order of the table.
const std::vector<const Figure*>& figures();

/// Null if there is none.
const Figure* figure_named(std::string_view name);

/// Why the scenario cannot have an expectation on this figure. Empty: it can.
std::string_view why_not(const Figure& figure, const scenario::Scenario& scenario);

/// The names of the figures of a scenario that must be 0 in this case.
std::vector<std::string_view> figures_that_are(Figure::Zero zero, const scenario::Scenario& scenario);

/// The findings that are failures unless the scenario expects something else, the gravest first.
std::vector<measure::Finding> failures_in(const measure::Programs& found);

/// How many findings tell of a version that did not arrive.
std::uint64_t losses_in(const measure::Programs& found);

/// The expectation of a scenario on a figure; null: it has none.
const scenario::Expectation* expectation_on(std::string_view figure, const scenario::Scenario& scenario);

}  // namespace hearsay::checks
