#pragma once

// The result of `hearsay limit`: where a condition ceases to hold as one key changes. And its formats.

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

/// One value that was tried.
struct LimitRow {
  std::string value;
  std::uint64_t runs = 0;
  std::uint64_t versions = 0;   ///< versions that settled
  std::uint64_t committed = 0;  ///< versions that committed within the condition's time limit
  verdict::Verdict verdict = verdict::Verdict::inconclusive;  ///< pass: the condition holds there
  std::uint64_t never_entered = 0;                            ///< versions that no node learned
  bool sure = true;                                           ///< false: the verdict is only likely

  // Only if the condition is about single runs:
  std::uint64_t held = 0;  ///< in how many of them
  Duration watched = 0;    ///< how long faults could act in all of them

  metrics::Losses losses = {};  ///< Without partitions.
  metrics::Losses total_losses = {};
  Notes notes = {};
  std::set<std::string> faults_that_hit = {};
  Duration clock_wait = 0;
};

/// The same search with a greater fanout.
struct NextFanout {
  std::uint64_t fanout = 0;
  std::vector<LimitRow> rows = {};
  double messages = 0;  ///< messages a version, as a multiple of those with the present fanout
};

struct LimitResult {
  std::string scenario;
  std::string file;
  std::string world;
  std::uint64_t seed = 0;
  std::uint32_t nodes = 0;
  std::string key;
  std::string until;                     ///< the condition
  std::vector<std::string> beside = {};  ///< faults that stay as they are, and have hit
  std::vector<LimitRow> rows = {};       ///< in the order of their values
  std::optional<NextFanout> next = {};
  bool interrupted = false;
  bool coupled = false;        ///< versions share messages, but the search counted them as independent
  std::string unchecked = {};  ///< why the answer of a model may not hold for the real program
  bool of_runs = false;        ///< the condition is about single runs: it holds at a value if it held in each
  bool varies_loss = false;    ///< `key` is the probability of a fault that drops.
  LossLegend loss = {};
  std::optional<verdict::RateGoal> goal = {};  ///< What a condition on a rate demands.
  bool of_programs = false;
  std::string program = {};  ///< The short name of what the nodes run. It is empty for built-in nodes.
};

/// Returns "within 150ms", if only the commits within a time count. Otherwise it is empty.
std::string time_limit_of(const LimitResult& limit);

Conclusion conclude(const LimitResult& limit);

verdict::Stretches verdict_intervals(const std::vector<LimitRow>& rows);

/// The two values between which a condition breaks. The true breaking point lies there in 19 of 20 searches.
struct BreakingPoint {
  std::string holds;
  std::string fails;
};

/// Nothing if the condition holds everywhere, fails everywhere, or changes more than once.
std::optional<BreakingPoint> breaking(const std::vector<LimitRow>& rows);

/// The answer in a sentence or two.
std::string answer(const LimitResult& limit);

/// What a greater fanout would gain and cost, in a sentence. Empty if none was tried.
std::string describe_next_fanout(const LimitResult& limit);

/// One line for each row, then the answer in a sentence, and the notes.
std::string to_text(const LimitResult& limit, const WriteContext& context);

/// One object: schema "hearsay/limit/1", scenario, file, world, seed, key, until, confidence, at, holds,
/// fails (null: there is no single breaking point; at is the same as holds), steady, interrupted,
/// next_fanout, and "places", the rows, with value, runs, versions, committed, verdict and sure
/// (false: the verdict is only likely). For a condition on single runs, confidence is null, and rows have
/// held and watched_ms. Each row has its measured_loss, and other_dropping_faults names the faults that do
/// not vary.
std::string to_json(const LimitResult& limit);

/// A format that `hearsay limit --NAME FILE` writes.
using LimitFormat = FormatOf<LimitResult>;

/// json, svg and html, in this order.
const std::vector<LimitFormat>& limit_formats();

}  // namespace hearsay::report
