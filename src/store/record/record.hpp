#pragma once

// The record of a search: what its runs have shown, as facts. It holds no conclusion; summary.hpp draws them.
//
// A search has fixed tests and generated runs. Every shard repeats the fixed tests, so the record keeps them
// by name, and each counts once. Every shard has generated runs of its own, so the record keeps those by
// shard. A search on one machine is the only shard of one.
//
// Facts combine in two ways. `add` sums the facts of different runs. `join` takes two accounts of the same
// runs, such as an earlier and a later save of a shard, and keeps the greater of each count. So records join
// in any order, and a second join changes nothing. Sentences only travel along: no fact is read from them.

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

/// The generated runs have this name among the tests.
inline constexpr std::string_view kGenerated = "search";
inline constexpr std::string_view kOutOfTime = "not tested: the time of --for ran out";

/// It names the candidates of the minimizer that fail in another way. They are no test of their own.
inline constexpr std::string_view kShrinking = "shrinking";

/// The signatures of a failure and of a warning whose cluster did not start.
inline constexpr std::string_view kNoCluster = "no-cluster";
inline constexpr std::string_view kCannotRun = "cannot-run";

/// The name of a feature begins with this if the search cannot pass unless some run has tested it.
inline constexpr std::string_view kPromise = "promise: ";

/// Something that runs can show or test.
struct CoverageItem {
  enum class Category : std::uint8_t {
    failure,        ///< The name is a signature.
    known_failure,  ///< The name is a signature that an entry of [[known]] accepts.
    warning,        ///< The name is a signature.
    fault,
    action,
    check,
    role,
    knob,
    feature,    ///< It is any other thing that a search may leave untested.
    entry,      ///< It is an entry of [[known]].
    assertion,  ///< It is an assertion that should hold in some run.
    survived,   ///< It is a kind of fault that hit in a run without a new failure.
    pair,       ///< The name is the number of a pair of steps.
    evidence,   ///< Only parts of 0.13 and earlier have this: a further example of a signature, with other
                ///< kinds of step.
    caveat,     ///< The name is a sentence that stands beside the verdict.
  };

  Category of = Category::failure;
  std::string name = {};

  friend auto operator<=>(const CoverageItem&, const CoverageItem&) = default;
};

/// How often and when some runs showed a signature.
struct Occurrences {
  std::uint64_t runs = 1;
  std::uint64_t at = 0;      ///< The shard had made this many runs when it first came.
  std::uint64_t place = 0;   ///< It orders the signatures of that run. The gravest has 0.
  bool is_headline = false;  ///< It is the result of a fixed test, which shows it even if it has come before.
  std::string text = {};
  std::uint64_t drawn_before =
      0;                   ///< All shards together had drawn this many runs before the first one with it.
  std::string brief = {};  ///< The terminal shows this for a new failure, since its timeline tells the rest.
};

/// How far the generated runs went that passed.
struct SearchReach {
  std::uint64_t min_nodes = 0;
  std::uint64_t max_nodes = 0;
  std::uint64_t max_writes = 0;
  std::uint64_t steps = 0;
  std::uint64_t steps_that_hit = 0;
  std::uint64_t runs_with_losses = 0;
  Duration longest_fault = 0;
  Duration agreed_after = 0;  ///< The slowest cluster still failed after this time.
  Duration agreed_within = 0;
  std::map<std::string, Duration> longest_waits = {};  ///< The key says what the nodes waited for.
};

/// The facts of one run, or of many.
struct RunCounts {
  std::uint64_t runs = 0;
  std::uint64_t passed = 0;       ///< These judged a living cluster to the end, and had no new failure.
  std::uint64_t clean = 0;        ///< These passed, and had no known failure either.
  std::uint64_t unevaluated = 0;  ///< These generated runs should have judged a cluster, and did not.
  std::map<CoverageItem, Occurrences> bugs = {};
  std::map<CoverageItem, std::uint64_t> counts =
      {};  ///< It says how many runs really tested or met each item.
  std::optional<SearchReach> reach = {};
  std::uint64_t fallen = 0;  ///< In these runs, crashes left no cluster to judge.
};

/// A fixed test.
struct TestRecord {
  /// If two shards differ, the later value counts.
  enum class End : std::uint8_t {
    not_run,
    untested,   ///< It does not apply, or had nothing to break. That leaves the verdict alone.
    undecided,  ///< It should have come to a verdict, and did not.
    passed,
    flawed,  ///< Its bugs are its result.
  };

  End end = End::not_run;
  std::string text = {};
  std::string brief = {};                  ///< It says in one short line what held.
  std::set<CoverageItem> stands_for = {};  ///< If other runs have met all of these, it may stay undecided.
  std::uint64_t at = 0;                    ///< The shard had made this many runs when the test ended.
  std::uint64_t place = 0;                 ///< It is the place of the test in the plan.
  RunCounts counts = {};
};

/// Something that the search should test or meet. If no run does, the summary lists it as not tested.
struct SearchGoal {
  std::string what = {};
  std::string needs = {};  ///< It says what would test it. It is empty if nobody need test it.
  std::uint64_t place = 0;

  /// A part of release 0.6 or earlier only says that it lacked this. Its count is that of the parts that say
  /// so.
  bool is_claim = false;
};

/// The run that explains a signature.
struct Reproducer {
  /// The order of warnings.
  enum class Urgency : std::uint8_t {
    broken,  ///< A bound is missed, or an invariant is broken.
    usual,
    expected,  ///< Its fault explains it, or the description allows it.
  };

  std::string signature = {};
  std::string kind = {};  ///< It is the name of the kind of finding, or empty.
  std::string test = {};  ///< It is the name of the test that showed it.
  std::string text = {};
  std::string why_known = {};
  std::vector<std::string> thresholds = {};
  std::vector<std::string> timeline = {};
  std::vector<std::string> log = {};  ///< It is the end of the log of a node that crashed.
  std::string directory = {};         ///< It is empty if no folder was written.
  std::string repeat = {};            ///< It is a command.
  std::string scenario = {};          ///< It is TOML.
  std::uint64_t shard = 1;
  std::string check = {};   ///< It names the check that found the failure. It may be empty.
  bool may_shrink = false;  ///< The minimizer has not come to its end, so a smaller run may fail, too.
  std::string same_as =
      {};  ///< The signature of the failure of which this is a further symptom. It may be empty.
  Urgency urgency = Urgency::usual;
  bool names_a_symptom = false;  ///< Other bugs may have the same signature.
};

/// What one shard has done besides the fixed tests.
struct ShardRecord {
  bool is_finished = false;
  bool has_stopped = false;  ///< It has left out runs because of a failure.
  std::uint64_t rounds = 0;  ///< It has drawn this many runs. The next start goes on after them.
  std::uint64_t work = 0;    ///< Those runs have used this much of its budget.
  Duration spent = 0;        ///< It is the time by the wall clock, or 0 if that is not known.
  RunCounts generated = {};

  /// These count the runs of the shard with its fixed tests, and those with each signature. They tell a copy
  /// of a finished part from a second search with the same identity.
  std::uint64_t all_runs = 0;
  std::map<std::string, std::uint64_t> found = {};
};

/// Parts belong to one search if they have the same identity.
struct SearchIdentity {
  std::string program = {};
  std::string options = {};  ///< These are the options of `try`, as text.
  std::uint64_t seed = 1;
  std::string maker = {};  ///< It names the release of Hearsay, and the description.
  std::uint32_t shards = 1;
  BuildFiles build = {};  ///< It has the files that the runs have used. In a file, it ends the maker.

  /// Returns the maker, with a checksum of the build.
  std::string maker_and_build() const;

  /// Returns how `other` differs, or nothing if it is the same search.
  std::optional<std::string> difference(const SearchIdentity& other) const;
};

struct SearchRecord {
  SearchIdentity identity = {};

  /// It is a checksum of all that decides what a run can show, except the seed and the build of the program.
  /// It is empty if that is not known.
  std::string conditions = {};

  std::map<std::string, TestRecord> tests = {};  ///< It also has those that never ran.
  std::map<std::uint32_t, ShardRecord> parts = {};
  std::map<CoverageItem, SearchGoal> wanted = {};
  std::map<CoverageItem, Reproducer> examples = {};
  std::uint64_t pairs = 0;  ///< The number of pairs of steps that the search could test.

  bool has_finished(std::uint32_t shard) const;

  /// Returns the shards that have not finished.
  std::vector<std::uint32_t> missing() const;

  /// Returns the sum of the generated runs of all shards.
  RunCounts generated() const;

  /// Returns the sum of all runs.
  RunCounts total() const;

  /// Returns the run in which a bug first showed, among those of all shards. The counts are those above.
  std::uint64_t first_run(const CoverageItem& bug, const RunCounts& generated, const RunCounts& total) const;

  /// Gives a failure another signature. If the record has that, too, it keeps the example of that one.
  void rename_failure(const std::string& from, const std::string& to);

  /// Sets `all_runs` and `found` of the only part.
  void count_own_runs();
};

void add(RunCounts& own, const RunCounts& other);
void join(TestRecord& own, const TestRecord& other);
void join(SearchGoal& own, const SearchGoal& other);

/// Both must have the same identity.
void join(SearchRecord& own, const SearchRecord& other);

}  // namespace hearsay::record
