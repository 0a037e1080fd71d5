#pragma once

// The one place that applies excuses. An excused finding becomes a warning that names its excuse.

#include <functional>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "history/excuses.hpp"
#include "measure/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// The excuses that explain a finding together. Empty if it lies outside of their scopes.
std::vector<const history::Excuse*> excuses_for(const measure::Finding& finding,
                                                std::span<const history::Excuse> excuses);

/// Whether some finding breaks an expectation that fails the scenario, and lies outside of all excuses.
bool would_fail(const scenario::Scenario& scenario, std::span<const history::Excuse> excuses,
                const std::vector<measure::Finding>& findings);

/// The signatures of the gravest of those findings.
std::set<std::string> gravest_signatures(const scenario::Scenario& scenario,
                                         std::span<const history::Excuse> excuses,
                                         const std::vector<measure::Finding>& findings);

/// Whether two findings, perhaps of different runs, show the same kind of trouble.
bool are_alike(const measure::Finding& one, const measure::Finding& other);

/// Returns the findings of the same seed without some faults. Nothing: that run has no result.
using RunWithout = std::function<std::optional<std::vector<measure::Finding>>(const std::set<Fate>& faults)>;

/// Excuses each finding that lies in the scope of the excuses, unless a run without their faults has one
/// like it. It asks for that run only if the verdict depends on it.
void apply_excuses(const scenario::Scenario& scenario, std::span<const history::Excuse> excuses,
                   const RunWithout& run_without, measure::Programs& found);

/// Looks whether the faults that findings name are their cause. If a run without those faults has a finding
/// like it, a finding gets the kind, the advice and the words of that one.
void verify_causes(const scenario::Scenario& scenario, const RunWithout& run_without,
                   measure::Programs& found);

}  // namespace hearsay::checks
