#pragma once

// Judges what was measured: pass, fail or inconclusive.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/errors.hpp"
#include "base/time.hpp"
#include "checks/figure.hpp"
#include "measure/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/intervals.hpp"

namespace hearsay::verdict {

/// In order of rank: the worst of several verdicts is the smallest.
enum class Verdict { fail, inconclusive, pass };

std::string_view to_string(Verdict verdict);

enum class Metric {
  commit_rate,     ///< share of versions that commit (`within` a time, if given): a rate
  commit_latency,  ///< its pNN <= T is judged as the rate "at least NN % commit within T", its pNN >= T as
                   ///< "at most NN % commit in less than T"; min and max are facts
  lost,
  coverage,
  messages,  ///< messages.sent, .delivered, … .per_version, .redundancy
  fault,     ///< fault.NAME.hit, fault.NAME.eligible
  recovery,  ///< from when the faults healed until every node that is up holds every version published before
  converged,  ///< all nodes that are up serve the same values at the end; the figure counts the keys in which
              ///< they differ
  staleness,  ///< how long nodes went on serving values after newer ones were written: p50, p99 or max
  figure,     ///< of a check of programs
};

enum class Comparison { at_least, at_most, above, below, equal };

/// A condition on the outcome, read from a text such as `commit_rate(within = "5s") >= 99%`.
struct Condition {
  Metric metric = Metric::lost;
  std::string field;  ///< "p99", "min", "max" of times; "sent" … of messages; "hit" of faults
  std::string fault;  ///< the name, for Metric::fault
  const checks::Figure* figure = nullptr;  ///< for Metric::figure
  double quantile = 0;                     ///< 0.99 for p99; 0: no quantile
  std::optional<Duration> within;
  Comparison comparison = Comparison::at_least;
  double bound = 0;  ///< shares as 0..1, durations in microseconds, counts as they are

  /// Whether the figure is a duration.
  bool is_time() const {
    return metric == Metric::commit_latency || metric == Metric::recovery || metric == Metric::staleness ||
           (figure != nullptr && figure->unit == checks::Figure::Unit::time);
  }
  bool is_share() const {
    return metric == Metric::commit_rate || metric == Metric::coverage ||
           (figure != nullptr && figure->unit == checks::Figure::Unit::share);
  }
  /// Whether it is judged statistically, as a rate. All other conditions are judged as observed.
  bool is_rate() const { return metric == Metric::commit_rate || quantile > 0; }
};

/// The conditions of all expectations of a scenario, in order. Throws InputError.
std::vector<Condition> conditions(const scenario::Scenario& scenario);

/// Reads the text of an expectation. `where` is the place of its first character. Throws an InputError that
/// has the place of the wrong character, and says what is allowed there. Rates take only >= and <=. `faults`
/// are the names allowed in fault.NAME.
Condition parse_condition(std::string_view text, const Location& where,
                          const std::vector<std::string>& faults);

/// One expectation, judged.
struct Judged {
  std::string that;
  std::optional<double> observed;  ///< in the unit of the JSON (rates 0..1, latencies in ms); nothing if not
                                   ///< observed, or infinite
  std::optional<Interval> interval;  ///< of commit_rate
  Verdict verdict = Verdict::inconclusive;
  std::string why;          ///< one sentence for people; if inconclusive, it says what would decide it
  std::string during = {};  ///< the phase it is about; empty: all of the run
  scenario::Severity severity = scenario::Severity::fail;  ///< a warning does not affect the verdict
  bool is_waived = false;  ///< it was not judged, but nobody asked for it, so it lets the run pass
};

/// The verdict on one result.
struct Judgement {
  Verdict verdict = Verdict::pass;
  std::vector<Judged> expectations;
  std::vector<std::string> reasons;  ///< why the verdict is at best inconclusive, whatever the expectations
                                     ///< say: an interruption, no version to judge, faults without a hit
  std::vector<std::string> bugs;     ///< findings that only a bug in Hearsay explains; then the verdict is at
                                     ///< best inconclusive, and the exit code says "bug"
};

/// The probability that a command fails although all rates are good.
inline constexpr double kWrongFail = 1.0 / 1'000;

/// How many of the expectations are on rates. Throws InputError for one that cannot be read.
std::size_t count_rates(const scenario::Scenario& scenario);

/// Whether `outcome` decides every expectation of `scenario` on a rate: pass or fail. `rates`: how many rates
/// the command judges in all.
bool rates_decided(const scenario::Scenario& scenario, const measure::Outcome& outcome, std::size_t rates);

/// What one run shows for each expectation that is not on a rate. Call it for each run before runs are
/// merged.
std::vector<measure::Fact> facts_of(const scenario::Scenario& scenario, const measure::Outcome& run);

/// For each run, 1 if the expectation held, else 0. Nothing if the expectation is on a rate, or if the
/// outcome has no facts of single runs. `least` is the lowest verdict that counts as held.
std::optional<std::vector<std::uint64_t>> runs_that_hold(const scenario::Scenario& scenario,
                                                         std::size_t expectation,
                                                         const measure::Outcome& outcome,
                                                         Verdict least = Verdict::pass);

/// Judges `outcome` by the expectations of `scenario` and its faults' evidence. `rates`: how many rates the
/// command judges in all. Throws InputError for an expectation that cannot be read.
Judgement judge(const scenario::Scenario& scenario, const measure::Outcome& outcome, std::size_t rates = 1);

}  // namespace hearsay::verdict
