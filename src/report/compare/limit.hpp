#pragma once

// The result of `hearsay limit`, and its output formats. That command varies one key to find the value at
// which a condition stops holding.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "report/loss_words.hpp"
#include "report/report.hpp"
#include "verdict/demand.hpp"
#include "verdict/verdict.hpp"
#include "verdict/verdict_intervals.hpp"

namespace hearsay::report {

/// The results at one value of the key.
struct LimitRow {
  std::string value;
  std::uint64_t runs = 0;
  std::uint64_t versions = 0;   ///< The versions that were committed or lost.
  std::uint64_t committed = 0;  ///< The versions that committed within the condition's time limit.
  verdict::Verdict verdict = verdict::Verdict::inconclusive;  ///< `pass` if the condition holds.
  std::uint64_t never_entered = 0;                            ///< The versions that no node learned.
  bool sure = true;                                           ///< False if the verdict is only likely.

  // These two fields are set only if the condition applies to single runs.
  std::uint64_t held = 0;  ///< The number of runs in which the condition held.
  Duration watched = 0;    ///< The time during which faults could act, summed over the runs.

  metrics::Losses losses = {};  ///< The measured loss, excluding partitions.
  metrics::Losses total_losses = {};
  Notes notes = {};
  std::set<std::string> faults_that_hit = {};
  Duration clock_wait = 0;
};

/// A repetition of the search with the fanout increased by one.
struct NextFanout {
  std::uint64_t fanout = 0;
  std::vector<LimitRow> rows = {};
  double messages = 0;  ///< The messages per version, relative to those with the original fanout.
};

struct LimitResult {
  std::string scenario;
  std::string file;
  std::string world;
  std::uint64_t seed = 0;
  std::uint32_t nodes = 0;
  std::string key;
  std::string until;                     ///< The condition, as text.
  std::vector<std::string> beside = {};  ///< The faults that were not varied, and that hit.
  std::vector<LimitRow> rows = {};       ///< Sorted by value.
  std::optional<NextFanout> next = {};
  bool interrupted = false;
  /// Whether the versions of a run travel in the same messages, so that their outcomes are correlated,
  /// although the search treated them as independent samples.
  bool coupled = false;
  std::string unchecked = {};  ///< Why the simulated result may not hold for the real program, or empty.
  /// Whether the condition applies to single runs rather than to a rate. It then holds at a value if it held
  /// in every run.
  bool of_runs = false;
  bool varies_loss = false;  ///< Whether `key` is the probability of a fault that drops traffic.
  LossLegend loss = {};
  /// If the condition is on a rate: its bound and its time limit, independent of how the user wrote it.
  std::optional<verdict::RateGoal> goal = {};
  bool of_programs = false;
  std::string program = {};  ///< The short name of the nodes' program; empty for built-in nodes.
};

/// Returns the condition's time limit as a phrase, such as "within 150ms", or "" if it has none.
std::string time_limit_of(const LimitResult& limit);

Conclusion conclude(const LimitResult& limit);

verdict::Stretches verdict_intervals(const std::vector<LimitRow>& rows);

/// The two adjacent values between which the condition stops holding. The true breaking point lies between
/// them with 95% confidence.
struct BreakingPoint {
  std::string holds;
  std::string fails;
};

/// Returns the breaking point, or nothing if the condition holds everywhere, fails everywhere, or changes
/// more than once.
std::optional<BreakingPoint> breaking(const std::vector<LimitRow>& rows);

/// Returns a few sentences on where the condition holds and where it fails.
std::string answer(const LimitResult& limit);

/// Returns a sentence on what a greater fanout would gain and cost, or "" if none was tried.
std::string describe_next_fanout(const LimitResult& limit);

/// Returns the terminal output: a table of the rows, then the text of `answer`, and the notes.
std::string to_text(const LimitResult& limit, const WriteContext& context);

/// Returns one JSON object with the schema "hearsay/limit/1". Its less obvious keys are:
///
///  - `holds`, `fails`: the breaking point, or null if there is no single one. `at` equals `holds`.
///  - `steady`: whether the verdict changes at most once.
///  - `places`: the rows. `held` and `watched_ms` are null unless the condition applies to single runs.
///  - `confidence`: null if the condition applies to single runs.
///  - `other_dropping_faults`: the faults that drop traffic but were not varied.
std::string to_json(const LimitResult& limit);

/// A format that `hearsay limit --NAME FILE` writes.
using LimitFormat = FormatOf<LimitResult>;

/// Returns the formats json, svg and html, in this order.
const std::vector<LimitFormat>& limit_formats();

}  // namespace hearsay::report
