#pragma once

// What `try`, `shrink` and `explain` take for a failure: the same as `run`.

#include <string>
#include <vector>

#include "checks/kinds.hpp"
#include "measure/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// An expectation that a run broke, and what went wrong.
struct Failure {
  scenario::Expectation expectation;
  const checks::Figure* figure = nullptr;  ///< that the expectation is about; null: it is about none
  bool is_loss = false;                    ///< it is about versions that did not arrive
  std::string why = {};                    ///< as the judgement says

  /// The first finding that the expectation counts, or the worst case of its figure. It may have no text.
  measure::Finding finding = {};

  bool warns() const { return expectation.severity == scenario::Severity::warn; }

  /// Whether the finding is a mistake by itself, and not only a figure beyond a bound.
  bool is_mistake() const;

  /// Names the bug: see checks/signature.hpp. A figure beyond its bound has the expectation as its name.
  std::string signature() const;

  /// One sentence, without a full stop.
  std::string text() const;
};

/// The failures in a judgement, the gravest first. Those that only warn come last.
std::vector<Failure> failures_in(const Judgement& judgement, const scenario::Scenario& scenario,
                                 const measure::Outcome& outcome);

/// The gravest of these failures, once for each signature among its findings. Lesser ones may only follow
/// from it. Empty if all only warn.
std::vector<Failure> bugs_among(const std::vector<Failure>& failures, const measure::Outcome& outcome);

/// Judges the outcome, and returns its failures.
std::vector<Failure> failures_of(const scenario::Scenario& scenario, const measure::Outcome& outcome);

}  // namespace hearsay::verdict
