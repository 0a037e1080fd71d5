#pragma once

// Extracts the failures from an evaluated result. `try`, `shrink` and `explain` use these functions, so that
// they agree with `run` on what a failure is.

#include <string>
#include <vector>

#include "checks/kinds.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// An expectation that a run violated, with the finding that explains the violation.
struct Failure {
  scenario::Expectation expectation;
  /// The check's metric that the expectation bounds; null for other metrics.
  const checks::MetricSpec* spec = nullptr;
  bool is_loss = false;  ///< Whether the expectation is about lost versions.
  std::string why = {};  ///< The explanation from `ExpectationResult::why`.

  /// The first finding that the expectation counts, or the worst case of its metric. The finding's text may
  /// be empty.
  metrics::Finding finding = {};

  /// The signature of the `[[known]]` entry that accepts the failure; empty for a new failure.
  std::string entry = {};

  bool is_new() const { return entry.empty(); }
  bool warns() const { return expectation.severity == scenario::Severity::warn; }

  bool is_hang() const;

  /// Whether the cluster might recover from the failure in a longer recovery period.
  bool may_recover() const { return spec != nullptr && spec->may_recover; }

  /// Whether `finding` is a violation in itself, such as a crash, rather than a measurement that exceeds a
  /// bound.
  bool is_violation() const;

  /// Returns the name of the bug: see checks/evaluation/signature.hpp. If a measurement merely exceeds its
  /// bound, the name is the text of the expectation.
  std::string signature() const;

  /// Describes the failure in one sentence, without a full stop.
  std::string text() const;
};

/// Returns one `Failure` for each failed expectation of `evaluation`, the most severe first. Expectations
/// that only warn come last.
std::vector<Failure> failures_in(const ScenarioResult& evaluation, const scenario::Scenario& scenario,
                                 const metrics::Outcome& outcome);

/// Returns the distinct bugs behind `failures`, one for each signature. New bugs come before known ones, and
/// each group is ordered by severity. Warnings, and failures that follow from another failure, are omitted.
std::vector<Failure> bugs_among(const std::vector<Failure>& failures, const scenario::Scenario& scenario,
                                const metrics::Outcome& outcome);

/// Evaluates `outcome`, and returns its distinct bugs, as `bugs_among` does.
std::vector<Failure> bugs_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome);

/// Evaluates `outcome`, and returns its failures, as `failures_in` does.
std::vector<Failure> failures_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome);

/// Returns the failure or the warning with this signature, if the outcome has one.
std::optional<Failure> failure_with(const std::string& signature, const scenario::Scenario& scenario,
                                    const metrics::Outcome& outcome);

}  // namespace hearsay::verdict
