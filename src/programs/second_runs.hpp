#pragma once

// Runs of the same seed with fewer faults. They show whether those faults are the cause of a finding.

#include "checks/excusing.hpp"
#include "run/observer.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::programs {

/// Observes a second run, of which the user sees nothing.
class Unseen final : public run::Observer {
 public:
  explicit Unseen(run::Observer& of_run) : outer_(&of_run) {}
  bool interrupted() override { return outer_->interrupted(); }

 private:
  run::Observer* outer_;
};

/// Makes such runs. Each lasts as long as the faults of the scenario would. The scenario and the observer
/// must outlive the result. See `run_once` for `open_until`.
checks::RunWithout runs_without(const scenario::Scenario& scenario, run::Observer& observer, bool is_virtual,
                                Tick open_until);

}  // namespace hearsay::programs
