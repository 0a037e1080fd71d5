#pragma once

// Which faults a user's program survives.

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "base/time.hpp"
#include "questions/shrink.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::questions {

struct TryPlan {
  std::string command;  ///< for the shell
  std::string workload;
  bool crash = false;  ///< also kill nodes
  std::uint64_t seed = 1;
  Duration time = 10 * kSecond;  ///< to look for failures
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
};

struct Trial {
  std::uint64_t runs = 0;
  bool has_virtual_time = false;                  ///< else each run takes seconds, and there is no search
  std::set<std::string> untested = {};            ///< scenarios without a verdict
  std::optional<scenario::Scenario> failed = {};  ///< the first scenario that failed
  std::optional<Smallest> smallest = {};          ///< the smallest one that fails like it
};

/// Runs the program in each scenario of the ladder, and then under other seeds as long as there is time.
/// After an interruption, the result is incomplete.
Trial try_program(runner::Runner& runner, const TryPlan& plan, TryListener& listener);

}  // namespace hearsay::questions
