#pragma once

// Which faults a user's program survives.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/shard.hpp"
#include "base/time.hpp"
#include "questions/shrink/shrink.hpp"
#include "questions/try/test_case.hpp"
#include "runner/runner.hpp"

namespace hearsay::questions {

inline constexpr Duration kUsualTime = 10 * kSecond;

struct TryPlan {
  Subject subject;
  std::uint64_t seed = 1;
  Duration time = kUsualTime;                ///< to look for failures
  std::optional<std::uint64_t> rounds = {};  ///< the most runs of the search
  std::uint64_t least_rounds = 0;            ///< so many runs of the search are made even if the time is over

  /// The search makes only the runs of this shard. Without virtual time, it then throws CannotRun.
  std::optional<Shard> shard = {};
  std::uint64_t rounds_before = 0;  ///< so many runs of the search were made earlier
};

/// One result.
struct TryLine {
  enum class Kind { passed, failed, untested, warning };

  Kind kind;
  std::string name;  ///< of the scenario
  std::string text;
};

/// Hears each result as soon as it is known.
class TryListener : public runner::Listener {
 public:
  virtual void found(const TryLine& /*line*/) {}

  /// The program is slow. A sentence says what the other runs will cost.
  virtual void takes_long(const std::string& /*sentence*/) {}

  /// The search has come so far without a failure. `rounds` includes those before; `survived` does not.
  virtual void searched(std::uint64_t /*rounds*/, std::uint64_t /*survived*/) {}
};

/// The first failure, and how much it takes.
struct Counterexample {
  TestCase test;                             ///< as it ran, but without a budget
  std::vector<std::string> thresholds = {};  ///< "survives a partition of 9s, fails from 11s on"
  std::optional<std::string> beyond = {};    ///< what Maelstrom would not do; empty: it can do all of this
  std::optional<Duration> waited = {};  ///< the longest quiet time after which versions were still missing
  std::string also = {};                ///< a later row that fails, too, and that Maelstrom can do
  std::optional<Smallest> smallest = {};
  std::string kind = {};   ///< of the flaw
  std::uint64_t work = 0;  ///< of the run that failed
  bool has_run = true;     ///< false: the cluster did not form, so the scenario throws CannotRun
};

struct Trial {
  std::uint64_t runs = 0;         ///< that were judged
  bool has_virtual_time = false;  ///< else each run takes seconds, and there is no search
  std::vector<std::string> untested =
      {};  ///< rows without a verdict, whose faults the search did not test either
  std::vector<std::string> left_out = {};  ///< rows that would have taken too long
  std::set<std::string> faults = {};       ///< the kinds that hit in some run
  std::optional<Counterexample> failure = {};

  /// Without a failure: the first run in which a program that does not promise delivery lost versions.
  std::optional<Counterexample> loss = {};
};

/// Runs the program on each fixed test. Then searches until a run fails, or the time is over. After
/// an interruption, the result is incomplete, but it has the failure if one was told. Throws what the run of
/// a fixed test threw.
Trial try_program(runner::Runner& runner, const TryPlan& plan, TryListener& listener);

/// Gives a failure its story in a moment, if an interruption has kept `try_program` from that.
void examine_briefly(runner::Runner& runner, const Subject& subject, Counterexample& failure,
                     runner::Listener& listener);

}  // namespace hearsay::questions
