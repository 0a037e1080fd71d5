#pragma once

// The one place that says whether a finding fails a run. Rounds, second runs, the minimizer and `try` all ask
// it. It never reads the text of a finding.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "history/tolerances.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// The gravest comes first. `run` fails by the first three, and `try` only by the first.
enum class FindingStatus : std::uint8_t {
  fails,
  known,      ///< an entry of [[known]] accepts it, or its expectation is weakened
  follows,    ///< a finding that fails or is known has caused it
  tolerated,  ///< it lies in the scope of an excuse
  allowed,    ///< the bound of an expectation allows so many
  warns,
};

struct EvaluatedFinding {
  metrics::Finding finding;
  const scenario::MetricSpec* spec;  ///< that counts it
  FindingStatus status;
  std::string entry = {};  ///< the signature of the entry that accepts it
};

struct EvaluatedFindings {
  std::vector<EvaluatedFinding>
      all;  ///< by the gravity of their metrics, and then in the order in which they came

  /// When failures had ended so many nodes that the cluster could not go on, if they did. It is kNever if
  /// the time is not known, as that of a deadlock may be.
  std::optional<Tick> fell_at;

  /// The gravest status; `warns` if there is no judged finding.
  FindingStatus most_severe() const;

  bool has_new_failure() const { return most_severe() == FindingStatus::fails; }

  /// The findings by which `run` fails. Causes come before what follows from them.
  std::vector<metrics::Finding> failures() const;
};

/// Judges each finding that a metric counts. It takes the excused and the known ones out before it applies a
/// bound. A metric without an expectation gets its default. Findings of several runs are judged run by run.
EvaluatedFindings evaluate(const scenario::Scenario& scenario, std::span<const metrics::Finding> findings,
                           std::span<const history::Tolerance> tolerances = {});

/// What so many findings of a metric are, by the expectations of the scenario.
FindingStatus status_of_count(std::uint64_t count, const scenario::MetricSpec& metric,
                              const scenario::Scenario& scenario);

/// Judges all findings of an outcome; none if it is that of a model.
EvaluatedFindings evaluate(const scenario::Scenario& scenario, const metrics::Outcome& outcome);

/// The findings that are failures by default, whatever a scenario allows or accepts.
std::vector<metrics::Finding> violations_in(const metrics::ProgramResult& run_result);

/// The signature of the entry of [[known]] that accepts a finding; empty: none does.
/// An entry that names kinds of fault needs all of them among the `faults` of the run.
std::string entry_for(const metrics::Finding& finding, const scenario::SearchConfig& search,
                      std::span<const scenario::Fault> faults = {});

}  // namespace hearsay::checks
