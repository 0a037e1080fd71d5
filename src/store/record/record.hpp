#pragma once

// The record of a search (`hearsay try`): counts of what its runs tested and found. The record holds no
// conclusions, such as the verdict. summary.hpp derives those.
//
// A search consists of fixed tests and generated runs. Every shard repeats the fixed tests, so the record
// stores them by name, and each counts once. Every shard has different generated runs, so the record stores
// those by shard, as its "part". An unsharded search is shard 1 of 1.
//
// Records combine in two ways. `add` sums the counts of different runs. `join` merges two records that may
// cover the same runs, such as an earlier and a later save of a shard, and keeps the greater of each count.
// So `join` is commutative and idempotent. Texts are only carried along for display, and are never parsed.

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/build_files.hpp"
#include "base/time.hpp"

namespace hearsay::record {

/// The test name under which the generated runs are listed.
inline constexpr std::string_view kGenerated = "search";
inline constexpr std::string_view kOutOfTime = "not tested: the time of --for ran out";

/// The test name for failures that were found while shrinking another failure. It does not count as a test in
/// the totals.
inline constexpr std::string_view kShrinking = "shrinking";

/// The signatures for a cluster that did not start: a failure in a fixed test, and a warning in a generated
/// run.
inline constexpr std::string_view kNoCluster = "no-cluster";
inline constexpr std::string_view kCannotRun = "cannot-run";

/// The prefix of `CoverageItem::name` for a feature that must be tested: the search is inconclusive unless
/// some run has tested it.
inline constexpr std::string_view kPromise = "promise: ";

/// Something that a search counts runs for: a bug that runs showed, or a fault, check or feature that they
/// tested.
struct CoverageItem {
  enum class Category : std::uint8_t {
    failure,        ///< `name` is the signature of a new failure.
    known_failure,  ///< `name` is a signature that a `[[known]]` entry accepts.
    warning,        ///< `name` is the signature of a warning.
    fault,
    action,
    check,
    role,
    knob,
    feature,    ///< Anything else that a search may leave untested.
    entry,      ///< An entry of `[[known]]`.
    assertion,  ///< A "sometimes" assertion, which should hold in at least one run.
    survived,   ///< A kind of fault that hit in a run without a new failure.
    pair,       ///< A pair of step kinds that both took effect in one run. `name` is the pair's index.
    /// A further example run for a signature, with other kinds of faults or actions. Only files of release
    /// 0.13 and earlier have these.
    evidence,
    caveat,  ///< `name` is a sentence that is shown next to the verdict.
  };

  Category of = Category::failure;
  std::string name = {};

  friend auto operator<=>(const CoverageItem&, const CoverageItem&) = default;
};

/// How often a set of runs showed one signature, and when it first did.
struct Occurrences {
  std::uint64_t runs = 1;
  std::uint64_t at = 0;     ///< The 1-based number of the first run with the signature, within its shard.
  std::uint64_t place = 0;  ///< The rank among the signatures of that run; 0 is the most severe.
  /// Whether the signature is the main result of a fixed test. The output then shows it next to that test,
  /// even if an earlier run already had it.
  bool is_headline = false;
  std::string text = {};
  /// The number of runs that all shards together generated before the first run with the signature.
  std::uint64_t drawn_before = 0;
  /// A short form of `text` for the terminal, where the timeline of a new failure gives the details.
  std::string brief = {};
};

/// The extent of the generated runs that passed: how large the clusters and how long the faults were.
struct SearchReach {
  std::uint64_t min_nodes = 0;
  std::uint64_t max_nodes = 0;
  std::uint64_t max_writes = 0;
  std::uint64_t steps = 0;
  std::uint64_t steps_that_hit = 0;
  std::uint64_t runs_with_losses = 0;
  Duration longest_fault = 0;
  /// Bounds on the longest recovery in any run: that cluster was still incorrect `agreed_after` after its
  /// faults had ended, and was correct after `agreed_within`.
  Duration agreed_after = 0;
  Duration agreed_within = 0;
  /// The maximum of each time metric of the checks, keyed by the phrase that describes it in the summary.
  std::map<std::string, Duration> longest_waits = {};
};

/// The counts of one run, or their sums over many runs.
struct RunCounts {
  std::uint64_t runs = 0;
  std::uint64_t passed = 0;  ///< Runs that evaluated a working cluster to the end, and had no new failure.
  std::uint64_t clean = 0;   ///< Passed runs that had no known failure either.
  std::uint64_t unevaluated = 0;  ///< Generated runs that ended without evaluating the cluster.
  std::map<CoverageItem, Occurrences> bugs = {};
  /// The number of runs that actually tested or satisfied each item.
  std::map<CoverageItem, std::uint64_t> counts = {};
  std::optional<SearchReach> reach = {};
  std::uint64_t fallen = 0;  ///< Runs in which so many nodes crashed that no cluster was left to evaluate.
};

/// The result of one fixed test.
struct TestRecord {
  /// How the test ended. If two shards disagree, the value that is declared later wins.
  enum class End : std::uint8_t {
    not_run,
    /// The test does not apply, or its faults had nothing to hit. This does not affect the verdict.
    untested,
    undecided,  ///< The test should have reached a verdict, but did not.
    passed,
    flawed,  ///< The test found failures or warnings, which are in `counts.bugs`.
  };

  End end = End::not_run;
  std::string text = {};
  std::string brief = {};  ///< One short line that says what held.
  /// The items that the test is meant to cover. If other runs have covered all of them, the search can pass
  /// even if this test is undecided.
  std::set<CoverageItem> stands_for = {};
  std::uint64_t at = 0;     ///< The number of runs that the shard had made when the test ended.
  std::uint64_t place = 0;  ///< The position of the test in the search's plan.
  RunCounts counts = {};
};

/// Something that the search should test. If no run does, the summary lists it as not tested.
struct SearchGoal {
  std::string what = {};
  std::string needs = {};  ///< What it would take to test the goal; empty if the goal is optional.
  std::uint64_t place = 0;

  /// Whether the goal was read from a part of release 0.6 or earlier. Those files list only what was not
  /// tested, so the meaning of the goal's entry in `RunCounts::counts` is inverted: it is the number of parts
  /// that did not test the goal.
  bool is_claim = false;
};

/// The example run that is reported for a signature, with what is needed to reproduce it.
struct Reproducer {
  /// The sort order of warnings, the most urgent first.
  enum class Urgency : std::uint8_t {
    broken,  ///< A bound or an invariant is violated.
    usual,
    expected,  ///< The injected fault explains the warning, or the description allows it.
  };

  std::string signature = {};
  std::string kind = {};  ///< The name of the `FindingKind`, or empty.
  std::string test = {};  ///< The name of the test that showed the signature.
  std::string text = {};
  /// The reason given in the `[[known]]` entry that accepts the failure; empty for a new failure.
  std::string why_known = {};
  std::vector<std::string> thresholds = {};
  std::vector<std::string> timeline = {};
  std::vector<std::string> log = {};  ///< The end of the log of a node that crashed.
  std::string directory = {};         ///< The directory with the failure's files; empty if none was written.
  std::string repeat = {};            ///< The command that reproduces the run.
  std::string scenario = {};          ///< The run's scenario, as TOML.
  std::uint64_t shard = 1;
  std::string check = {};   ///< The name of the check that found the failure, or empty.
  bool may_shrink = false;  ///< Whether shrinking is unfinished, so that a smaller run may also fail.
  /// If this failure is a further symptom of another failure, the signature of that one; otherwise empty.
  std::string same_as = {};
  Urgency urgency = Urgency::usual;
  /// Whether the signature names only a symptom, so that different bugs may share it.
  bool names_a_symptom = false;
};

/// The progress and the generated runs of one shard. Fixed tests are in `SearchRecord::tests`.
struct ShardRecord {
  bool is_finished = false;
  bool has_stopped = false;  ///< Whether the shard ended early because of a failure.
  std::uint64_t rounds = 0;  ///< The number of runs generated so far. A restarted shard resumes after them.
  std::uint64_t work = 0;    ///< The part of the work budget that the generated runs have used.
  Duration spent = 0;        ///< The wall-clock time spent, or 0 if it is unknown.
  RunCounts generated = {};

  /// `all_runs` is the number of the shard's runs, including fixed tests, and `found` the number of runs with
  /// each signature. Together they are a fingerprint, which tells whether a finished part is a copy of
  /// another, or comes from a second search with the same `SearchIdentity`.
  std::uint64_t all_runs = 0;
  std::map<std::string, std::uint64_t> found = {};
};

/// Identifies a search. Parts belong to the same search if their identities match.
struct SearchIdentity {
  std::string program = {};
  std::string options = {};  ///< The command-line options of `try`, as text.
  std::uint64_t seed = 1;
  std::string maker = {};  ///< Identifies the release of Hearsay and the description.
  std::uint32_t shards = 1;
  /// The files of the user's program that the runs used. In JSON, the list is appended to `maker`.
  BuildFiles build = {};

  /// Returns `maker`, followed by a checksum of the build.
  std::string maker_and_build() const;

  /// Describes how `other` differs from this identity, or returns nothing if it is the same search.
  std::optional<std::string> difference(const SearchIdentity& other) const;
};

struct SearchRecord {
  SearchIdentity identity = {};

  /// A checksum of everything that determines what a run can show, except for the seed and the build of the
  /// program. Empty if unknown.
  std::string conditions = {};

  std::map<std::string, TestRecord> tests = {};  ///< By name, including tests that never ran.
  std::map<std::uint32_t, ShardRecord> parts = {};
  std::map<CoverageItem, SearchGoal> wanted = {};
  std::map<CoverageItem, Reproducer> examples = {};
  std::uint64_t pairs = 0;  ///< The number of pairs of steps that the search could test.

  bool has_finished(std::uint32_t shard) const;

  /// Returns the shards that have not finished.
  std::vector<std::uint32_t> missing() const;

  /// Returns the summed counts of the generated runs of all shards.
  RunCounts generated() const;

  /// Returns the summed counts of all runs, including fixed tests.
  RunCounts total() const;

  /// Estimates the number of the first run that showed `bug`, counted over all shards. Pass the results of
  /// `generated()` and `total()`, which are parameters so that callers compute them only once.
  std::uint64_t first_run(const CoverageItem& bug, const RunCounts& generated, const RunCounts& total) const;

  /// Changes the signature of a failure. If the record already has the signature `to`, the counts are added,
  /// and the reproducer of `to` is kept.
  void rename_failure(const std::string& from, const std::string& to);

  /// Recomputes `all_runs` and `found` of the part. The record must have exactly one part.
  void count_own_runs();
};

void add(RunCounts& own, const RunCounts& other);
void join(TestRecord& own, const TestRecord& other);
void join(SearchGoal& own, const SearchGoal& other);

/// Merges `other` into `own`. Both records must have the same identity.
void join(SearchRecord& own, const SearchRecord& other);

}  // namespace hearsay::record
