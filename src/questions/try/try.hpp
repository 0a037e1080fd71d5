#pragma once

// Which faults a user's program survives.

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/shard.hpp"
#include "questions/shrink/shrink.hpp"
#include "questions/try/coverage.hpp"
#include "questions/try/row.hpp"
#include "runner/progress.hpp"
#include "runner/runner.hpp"

namespace hearsay::questions {

struct TryPlan {
  Subject subject;
  std::uint64_t seed = 1;

  // With neither of these, the search does the usual amount of work for the kind of program.
  std::optional<Duration> time = {};         ///< of the wall clock, to look for failures
  std::optional<std::uint64_t> rounds = {};  ///< the most runs of the search

  bool keeps_going = false;  ///< after a failure

  /// The search makes only the runs of this shard. Without virtual time, it then throws CannotRun.
  std::optional<Shard> shard = {};
  std::uint64_t rounds_before = 0;  ///< so many runs of the search were made earlier
  /// The signature of a warning. The trial then passes over failures, and ends as soon as that has come.
  std::string warning = {};
};

/// One result.
struct TryLine {
  enum class Kind { passed, failed, untested, warning };

  Kind kind;
  std::string name;  ///< of the scenario
  std::string text;
  std::string signature = {};  ///< of a failure or a warning
  std::string brief = {};      ///< of a pass: what fits into one short line
  std::string scenario = {};   ///< of a warning, as TOML; empty: no single run shows it
};

/// The first run with a signature, and how much it takes.
struct Counterexample {
  Row row;  ///< as it ran, but without a budget
  std::string signature = {};
  std::string kind = {};                ///< of the flaw
  std::string text = {};                ///< of its row
  std::string why_known = {};           ///< from [[known]]; empty: it is new
  std::uint64_t count = 1;              ///< of the runs that showed it
  std::string entry = {};               ///< the signature of that entry
  bool names_a_symptom = false;         ///< so other bugs may have its signature
  std::optional<Duration> waited = {};  ///< the longest quiet time after which it was still there
  std::string also = {};                ///< a later row that fails, too, and that Maelstrom can do
  std::uint64_t work = 0;               ///< of the run that failed
  std::shared_ptr<const measure::Outcome> outcome = {};  ///< of that run, until the failure is examined
  std::string stem = {};                                 ///< of the signature
  Duration to_show = kToShowAgain;                       ///< see ShrinkPlan
  bool can_shrink = true;
  bool has_run = true;  ///< false: the cluster did not form, so the scenario throws CannotRun

  bool is_examined = false;
  std::vector<std::string> thresholds = {};  ///< "survives a partition of 9s, fails from 11s on"
  std::optional<std::string> beyond = {};    ///< what Maelstrom would not do; empty: it can do all of this
  std::optional<Smallest> smallest = {};

  bool is_new() const { return why_known.empty(); }
};

struct Trial;

/// Hears each result as soon as it is known.
class TryListener : public runner::Listener {
 public:
  virtual void found(const TryLine& /*line*/) {}

  /// May add something to the run that plays the smallest scenario of a failure. `examined` comes next.
  virtual runner::Run playing(const runner::Run& world) { return world; }

  /// A new failure has got its thresholds and its smallest run, as far as there are any.
  virtual void examined(const Counterexample& /*failure*/) {}

  /// The program is slow. A sentence says what the other runs will cost.
  virtual void takes_long(const std::string& /*sentence*/) {}

  /// The last failure of the trial has a signature that no earlier one has. `found` tells of it next.
  virtual void failed(const Trial& /*trial*/) {}

  /// This share of the planned work is done.
  virtual void advanced(double /*share*/) {}

  /// The search has judged one more run.
  virtual void searched(const Trial& /*trial*/) {}
};

struct Trial {
  std::uint64_t runs = 0;         ///< that were judged
  bool has_virtual_time = false;  ///< else each run takes seconds, and there is no search
  std::vector<std::string> untested =
      {};                      ///< rows without a verdict, whose faults the search did not test either
  std::uint64_t rounds = 0;    ///< how many runs the search has made, with those before
  std::uint64_t survived = 0;  ///< how many of its own passed
  bool has_stopped = false;    ///< at a failure, so the other runs were not made
  bool had_marathon = false;   ///< one of them had a very long fault
  Reached reached = {};
  std::set<std::string> drawn_kinds = {};  ///< of fault, that the search may draw
  std::set<Build> builds = {};             ///< of the programs

  std::vector<Counterexample> failures = {};             ///< in the order in which they came
  std::map<std::string, std::uint64_t> warnings = {};    ///< how many runs showed each, by signature
  std::map<std::string, std::uint64_t> first_runs = {};  ///< after how many runs each signature had come

  /// Without a new failure: a run in which a program that does not promise delivery lost versions.
  std::optional<Counterexample> loss = {};

  /// The first failure that [[known]] does not accept; null: there is none.
  Counterexample* first_new();
};

/// Runs the program on each fixed row, and searches in between, until a new failure comes or the budget is
/// spent. After an interruption, the result is incomplete, but it has the failures that were told. Throws
/// what the run of a fixed row threw.
Trial try_program(runner::Runner& runner, const TryPlan& plan, TryListener& listener);

inline constexpr std::uint64_t kToExamine = 400'000;  // steps of work

/// Finds how much a failure takes, and its smallest run, and tells the listener. Without `work`, it only
/// finds the story of the run as it is.
void examine(runner::Runner& runner, const Subject& subject, Counterexample& failure, TryListener& listener,
             std::uint64_t work);

}  // namespace hearsay::questions
