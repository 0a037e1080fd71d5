#pragma once

// A `Runner` that recognizes a known hang sooner. A node counts as hung only after `hangs_after` of processor
// time, which would otherwise be spent in every run of a program that hangs.

#include <set>
#include <string>
#include <vector>

#include "runner/runner.hpp"

namespace hearsay::cli {

/// Once a run has had a hang, later runs get the short limit of `RunLimits::has_short_hangs`. One that then
/// has a hang with a new signature is repeated with the full limit, since its node may only have been slow.
class HangRunner final : public runner::ForwardingRunner {
 public:
  using ForwardingRunner::ForwardingRunner;

  void run_each(const std::vector<scenario::Scenario>& scenarios, const runner::RunsCallback& take,
                runner::RunWatcher& watch) override;

 private:
  std::set<std::string> confirmed_;  // The signatures of the hangs that have reached the full limit.
};

/// Returns the signatures of the run's hangs.
std::set<std::string> hangs_in(const runner::Runs& run);

}  // namespace hearsay::cli
