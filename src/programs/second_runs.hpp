#pragma once

// The one place that runs a scenario again to judge its first run. Each question takes at most one run, since
// this remembers the answers. A second run asks only for yardsticks, so reruns do not nest.

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "engine/observer.hpp"
#include "measure/outcome.hpp"
#include "programs/history/excuses.hpp"
#include "programs/history/record.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::programs {

class SecondRuns {
 public:
  /// The scenario and the observer must outlive this object. See `run_once` for `open_until`.
  SecondRuns(const scenario::Scenario& scenario, engine::Observer& observer, bool is_virtual,
             Tick open_until);

  // ---- Yardsticks. The first two do not depend on the seed, so all runs of a process share them.

  /// What a cluster of this size does without faults, on the same links. It has either no writes, or the same
  /// ones and at least this age. Nothing if such a cluster does not run, or if the run is interrupted.
  std::optional<history::Calm> calm(NodeId nodes, bool has_writes, Duration age);

  /// How many nodes take a write without faults.
  NodeId writers();

  /// Returns which last writes do not arrive even without faults. It returns nothing if that run has no
  /// result.
  std::optional<history::CalmMisses> misses(Duration wait);

  /// Why clients see nothing even without faults; empty: they see something.
  std::string why_blind();

  // ---- Causes.

  /// The findings of the same seed without these excuses. The other faults stay, and a loss of power becomes
  /// a kill. Null: that run has no result.
  const std::vector<measure::Finding>* without(std::span<const history::Excuse> excuses);

  /// Makes the runs that checks::verify_causes asks for.
  void verify_causes(std::vector<measure::Finding>& findings);

  /// Gives each crash and each hang its stack. If its log names no frame, it gets the one of the stack.
  void add_stacks(std::vector<measure::Finding>& findings);

 private:
  /// The faults that a run lacks, and those that it has without their excuse.
  using Changes = std::pair<std::set<Fate>, std::set<Fate>>;

  /// Passes on nothing but an interruption, and what the search recalls.
  class Unseen final : public engine::Observer {
   public:
    explicit Unseen(engine::Observer& of_run) : outer_(&of_run) {}
    bool interrupted() override { return outer_->interrupted(); }
    std::optional<Duration> recall(const measure::Lesson& lesson) override { return outer_->recall(lesson); }

   private:
    engine::Observer* outer_;
  };

  std::optional<std::vector<measure::Finding>> findings_of(const scenario::Scenario& other);
  const std::vector<measure::Finding>* with(const Changes& changes);
  const scenario::Scenario& scenario_;
  Unseen unseen_;
  bool is_virtual_;
  Tick open_until_;

  std::map<Changes, std::optional<std::vector<measure::Finding>>> answers_;
};

}  // namespace hearsay::programs
