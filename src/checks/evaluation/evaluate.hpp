#pragma once

// The only place that decides whether a finding fails a run. Rounds, follow-up runs, the minimizer and `try`
// all call it. It never reads the text of a finding.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "history/tolerances.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// The result for one finding, with the most severe first. The command `run` fails on the first three, and
/// `try` only on the first.
enum class FindingStatus : std::uint8_t {
  fails,
  /// A [[known]] entry accepts it, or its expectation was lowered to a warning (`Expectation::is_weakened`).
  known,
  follows,    ///< The finding is a consequence of another one that fails or is known.
  tolerated,  ///< A tolerance explains the finding.
  allowed,    ///< An expectation allows this many findings of the metric.
  warns,
};

struct EvaluatedFinding {
  metrics::Finding finding;
  const scenario::MetricSpec* spec;  ///< The metric that counts the finding.
  FindingStatus status;
  std::string entry = {};  ///< The signature of the [[known]] entry that accepts the finding, if any.
};

struct EvaluatedFindings {
  /// Sorted by descending priority of the metric, and then in the order of reporting.
  std::vector<EvaluatedFinding> all;

  /// Set if failures took down so many nodes that the cluster could not continue: the time at which that
  /// happened. The value is `kNever` if the time is unknown, as it may be for a deadlock.
  std::optional<Tick> collapsed_at;

  /// Returns the most severe status, or `warns` if there are no findings.
  FindingStatus most_severe() const;

  bool has_new_failure() const { return most_severe() == FindingStatus::fails; }

  /// Returns the findings that fail the command `run`. Causes come before their consequences.
  std::vector<metrics::Finding> failures() const;
};

/// Assigns a status to each finding that a metric counts. Tolerated and known findings are taken out before
/// the bound of an expectation is applied. If a metric has no expectation, `MetricSpec::zero` says whether
/// its findings fail or warn. If `findings` come from several runs, each run is evaluated separately.
EvaluatedFindings evaluate(const scenario::Scenario& scenario, std::span<const metrics::Finding> findings,
                           std::span<const history::Tolerance> tolerances = {});

/// Returns the status that `count` findings of `metric` get under the expectations of `scenario`.
FindingStatus status_of_count(std::uint64_t count, const scenario::MetricSpec& metric,
                              const scenario::Scenario& scenario);

/// Evaluates all findings of `outcome`. An outcome of the built-in nodes has none.
EvaluatedFindings evaluate(const scenario::Scenario& scenario, const metrics::Outcome& outcome);

/// Returns the findings that are failures by default, regardless of what a scenario allows or lists as known.
std::vector<metrics::Finding> violations_in(const metrics::ProgramResult& run_result);

/// Returns the signature of the [[known]] entry that accepts `finding`, or "" if none does. An entry that
/// names kinds of fault matches only if all these kinds are among the run's `faults`.
std::string entry_for(const metrics::Finding& finding, const scenario::SearchConfig& search,
                      std::span<const scenario::Fault> faults = {});

}  // namespace hearsay::checks
