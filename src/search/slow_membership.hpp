#pragma once

// Warnings that compare two runs: the cluster becomes correct in both, but far later in one of them.

#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "search/tester.hpp"

namespace hearsay::search {

class SlowMembership {
 public:
  explicit SlowMembership(Tester& tester) : tester_(tester) {}

  /// Finds the test `dead machine`, whose times serve as the reference for the others. `tests` must include
  /// those that `--only` excludes.
  void plan(const std::vector<Test>& tests);

  /// Inspects a fixed test that has passed, and makes a second run if its times are suspicious. If that run
  /// fails, it replaces `run`.
  void inspect(Confirmation& run);

 private:
  void compare_with_dead_machine(const Confirmation& frozen);
  void try_longer_uptime(Confirmation& restart);
  void check_for_damage(Confirmation& healed);
  void warn_of_slow_detection(const Confirmation& run);
  void note_dead_machine(const Confirmation& run);
  std::optional<Confirmation> run_test(Test test);

  Tester& tester_;
  std::optional<Test> dead_machine_;   // The reference test, until it has run.
  std::optional<Duration> detection_;  // The time to detect a dead machine.
  // The p90 of the detection time and of the delivery time in the reference test, keyed by `Speed::name`
  // (slow_membership.cpp).
  std::map<std::string_view, Duration> usual_;
};

}  // namespace hearsay::search
