#pragma once

// What `try`, `shrink` and `explain` take for a failure: the same as `run`.

#include <string>
#include <vector>

#include "checks/kinds.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// An expectation that a run broke, and what went wrong.
struct Failure {
  scenario::Expectation expectation;
  const checks::MetricSpec* spec = nullptr;  ///< that the expectation is about; null: it is about none
  bool is_loss = false;                      ///< it is about versions that did not arrive
  std::string why = {};                      ///< as the judgement says

  /// The first finding that the expectation counts, or the worst case of its metric. It may have no text.
  metrics::Finding finding = {};

  std::string entry = {};  ///< the signature of the entry of [[known]] that accepts it; empty: it is new

  bool is_new() const { return entry.empty(); }
  bool warns() const { return expectation.severity == scenario::Severity::warn; }

  bool is_hang() const;

  /// Whether more time might mend it.
  bool may_recover() const { return spec != nullptr && spec->may_recover; }

  /// Whether the finding is a mistake by itself, and not only a metric beyond a bound.
  bool is_violation() const;

  /// Names the bug: see checks/evaluation/signature.hpp. A metric beyond its bound has the expectation as its
  /// name.
  std::string signature() const;

  /// One sentence, without a full stop.
  std::string text() const;
};

/// The failures in a judgement, the gravest first. Those that only warn come last.
std::vector<Failure> failures_in(const ScenarioResult& evaluation, const scenario::Scenario& scenario,
                                 const metrics::Outcome& outcome);

/// The bugs that these failures show, once for each signature. New ones come first, and the gravest of them
/// first of all. What only warns, or follows from another failure, is left out.
std::vector<Failure> bugs_among(const std::vector<Failure>& failures, const scenario::Scenario& scenario,
                                const metrics::Outcome& outcome);

/// Judges the outcome, and returns its bugs.
std::vector<Failure> bugs_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome);

/// Judges the outcome, and returns its failures.
std::vector<Failure> failures_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome);

/// Returns the failure or the warning with this signature, if the outcome has one.
std::optional<Failure> failure_with(const std::string& signature, const scenario::Scenario& scenario,
                                    const metrics::Outcome& outcome);

}  // namespace hearsay::verdict
