#pragma once

// Warnings that need two runs: the cluster ends up right in both, but far later in one of them.

#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "search/tester.hpp"

namespace hearsay::search {

class SlowMembership {
 public:
  explicit SlowMembership(Tester& tester) : tester_(tester) {}

  /// Takes all tests, also those that the user has not chosen.
  void plan(const std::vector<Test>& tests);

  /// Looks at a fixed test that has passed. If that is suspicious, it makes the second run. If that one
  /// fails, it takes the place of `run`.
  void inspect(Confirmation& run);

 private:
  void compare_with_dead_machine(const Confirmation& frozen);
  void try_longer_uptime(Confirmation& restart);
  void check_for_damage(Confirmation& healed);
  void warn_of_slow_detection(const Confirmation& run);
  void note_dead_machine(const Confirmation& run);
  std::optional<Confirmation> run_test(Test test);

  Tester& tester_;
  std::optional<Test> dead_machine_;            // It has not run yet.
  std::optional<Duration> detection_;           // of a dead machine
  std::map<std::string_view, Duration> usual_;  // how quick that run was, by what was timed
};

}  // namespace hearsay::search
