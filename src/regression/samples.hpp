#pragma once

// One side of a comparison: what each run of a scenario has measured. A baseline stores exactly this.

#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::regression {

/// The margins: a smaller change is no regression.
inline constexpr double kShareThatMatters = 0.001;
inline constexpr double kLatencyThatMatters = 1.1;
inline constexpr double kMessagesThatMatter = 1.01;

inline constexpr std::pair<const char*, double> kPace[] = {{"p50", 0.5}, {"p90", 0.9}, {"p99", 0.99}};

/// The value of a metric in a run that has not judged it.
inline constexpr std::uint64_t kNotEvaluated = std::numeric_limits<std::uint64_t>::max();

inline constexpr std::uint64_t kFullRate = 1'000'000;

/// The metrics of a scenario, run by run. An empty row is not known, and is not compared.
struct Samples {
  using PerRun = std::vector<std::uint64_t>;  ///< a number for each run

  /// A quantile of the latency, and how many versions of each run committed within the time that is compared.
  struct Pace {
    Duration latency = kNever;
    PerRun committed = {};
    PerRun sooner = {};  ///< now: how many committed so much sooner than this quantile that it matters
    PerRun near =
        {};  ///< Only the newer side has it. It counts the commits that are not several times later.
  };

  std::uint64_t seed = 0;  ///< of the first run
  std::uint32_t nodes = 0;
  std::uint64_t versions = 0;              ///< of each run
  PerRun committed = {};                   ///< versions
  PerRun learned = {};                     ///< how often a node learned a version
  PerRun reached = {};                     ///< nodes, summed over the versions
  PerRun sent = {};                        ///< messages
  PerRun acknowledged = {};                ///< versions that a node acknowledged; empty without programs
  std::map<std::string, Pace> pace = {};   ///< "p50", "p90" and "p99", unless they fall on a lost version
  std::map<Duration, PerRun> within = {};  ///< versions committed by the times that expectations judge
  std::map<std::string, PerRun> held_bounds = {};  ///< by `text_of` the expectation: 1 if it held

  /// For each bound on a rate that the rows above do not tell, by `text_of`: the versions on its good side,
  /// in parts of kFullRate. A run without a version in the phase has kNotEvaluated.
  std::map<std::string, PerRun> rates = {};

  /// The metrics of checks, by name. A time is in microseconds, or kNever. A run may have kNotEvaluated.
  std::map<std::string, PerRun> named = {};

  /// In how many runs each crash, hang, detector's report, forbidden line and assertion came, by signature.
  /// Models have none.
  std::optional<std::map<std::string, std::uint64_t>> signatures = {};

  /// For the signature of each failure and warning: 1 for each run that has it. Models lack this.
  std::optional<std::map<std::string, PerRun>> findings = {};
  PerRun slowest = {};  ///< The longest latency of a commit. It comes with `findings`.

  /// For each time of the newer side: how many of its values are only lower bounds.
  std::map<std::string, std::size_t> lower_bounds = {};

  std::size_t runs() const { return committed.size(); }
};

/// Returns the older side. The outcome must not be interrupted.
Samples samples_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome);

/// Returns the newer side, whose commits are counted against the latencies of `before`. An expectation holds
/// in a run whose verdict is at least `held`. A difference within `slack` is left out.
Samples samples_after(const Samples& before, const scenario::Scenario& scenario,
                      const metrics::Outcome& outcome, verdict::Verdict held, Duration slack);

/// Whether the slack of a live clock is the only doubt about an outcome.
bool has_only_slack(const metrics::Outcome& outcome);

/// One run proves a crash, a hang, a detector's report, a forbidden line and a failed assertion.
bool needs_no_statistics(const metrics::Finding& finding);

/// Returns "lost == 0", or "lost == 0 during split".
std::string text_of(const std::string& that, const std::string& during);

/// Whether two expectations have the same text, apart from spaces.
bool same_expectation(const std::string& one, const std::string& other);

/// Returns null if no row belongs to that expectation.
const Samples::PerRun* row_of_expectation(const std::map<std::string, Samples::PerRun>& rows,
                                          const std::string& text);

}  // namespace hearsay::regression
