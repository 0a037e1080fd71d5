#pragma once

// A history that a test writes, and the checks that observe it.

#include <string>
#include <utility>

#include "checks/flaws.hpp"
#include "checks/kinds.hpp"

namespace hearsay::checks {

/// Three nodes of a program with this workload.
inline scenario::Scenario written_scenario(const std::string& workload = "broadcast") {
  scenario::Scenario scenario;
  scenario.cluster.nodes = 3;
  scenario.programs.command = "written";
  scenario.programs.workload = workload;
  return scenario;
}

class Written {
 public:
  /// All nodes are up at time 0.
  explicit Written(scenario::Scenario scenario = written_scenario()) : scenario_(std::move(scenario)) {
    for (NodeId node = 0; node < history_.nodes(); ++node) {
      add(history::NodeChange{0, node, history::NodeChange::What::starts});
      add(history::NodeChange{0, node, history::NodeChange::What::ready});
    }
    add(history::PhaseChange{0, history::Phase::load});
  }

  void add(const history::Record& record) { history_.add(record); }

  measure::Programs end(Tick at = 60 * kSecond) {
    add(history::PhaseChange{at, history::Phase::end});
    measure::Programs found;
    checks_.conclude(found);
    return found;
  }

 private:
  scenario::Scenario scenario_;
  history::History history_{scenario_, true};
  Checks checks_{scenario_, history_};
};

}  // namespace hearsay::checks
