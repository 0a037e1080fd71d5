#pragma once

// A history that a test writes, and the checks that observe it.

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "checks/checks.hpp"
#include "checks/evaluation/apply_tolerances.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {

/// Three nodes of a program with this workload.
inline scenario::Scenario written_scenario(const std::string& workload = "broadcast") {
  scenario::Scenario scenario;
  scenario.cluster.nodes = 3;
  scenario.programs.command = "written";
  scenario.programs.workload = workload;
  return scenario;
}

/// The same for a server. `change` completes its description.
inline scenario::Scenario written_server(const std::string& workload, auto change) {
  scenario::Scenario scenario = written_scenario(workload);
  scenario::Server server = {.write = scenario::RequestSpec{.form = scenario::RequestSpec::Form::http},
                             .read = scenario::RequestSpec{}};
  change(server);
  scenario.programs.server = server;
  scenario.publish.has_planned_versions = true;
  return scenario;
}
inline scenario::Scenario written_server(const std::string& workload = "versions") {
  return written_server(workload, [](scenario::Server&) {});
}

class Written {
 public:
  /// All nodes are up at time 0.
  explicit Written(scenario::Scenario scenario = written_scenario()) : scenario_(std::move(scenario)) {
    for (NodeId node = 0; node < history_.nodes(); ++node) {
      add(history::NodeChange{0, node, history::NodeChange::Type::starts});
      add(history::NodeChange{0, node, history::NodeChange::Type::ready});
    }
    add(history::PhaseChange{0, history::Phase::load});
  }

  void add(const history::HistoryEvent& record) { history_.add(record); }

  /// The next version. Its answer comes at once.
  VersionIndex write(Tick at, NodeId node, std::uint32_t key = 0, bool deletes = false,
                     history::Operation::Result result = history::Operation::Result::ok) {
    const VersionIndex slot = history_.observed_versions().versions();
    history::Operation write = {.function = history::Operation::Function::write,
                                .node = node,
                                .number = slot + 1U,
                                .version = slot + 1,
                                .value = slot + 1,
                                .invoked = at,
                                .key = key,
                                .deletes = deletes};
    add(write);
    write.completed = at;
    write.result = result;
    add(write);
    return slot;
  }

  void read(Tick at, NodeId node, std::vector<VersionIndex> versions) {
    add(history::Sample{at, node, std::move(versions), true});
  }
  void read_all(Tick at, const std::vector<VersionIndex>& versions) {
    for (NodeId node = 0; node < history_.nodes(); ++node) read(at, node, versions);
  }

  Checks& checks() { return checks_; }
  metrics::ProgramResult& found() { return found_; }
  const history::History& history() const { return history_; }

  /// The end of the run. More records may follow before `finish`.
  void conclude(Tick at = 60 * kSecond) {
    add(history::PhaseChange{at, history::Phase::end});
    checks_.conclude();
  }

  /// `without` are the findings of the run without the excusing faults.
  metrics::ProgramResult finish(const std::string& why_broken_off = "",
                                const std::vector<metrics::Finding>& without = {}) {
    checks_.finish(why_broken_off.empty() ? std::nullopt : std::optional(why_broken_off));
    const ControlResult control = {.has_run = true, .findings = without};
    const ControlResult clean = {.has_run = true};
    apply_tolerances(
        scenario_, history_.tolerances().all(),
        [&](const auto& tolerances) -> const ControlResult& {
          ++second_runs;
          return true_cause && std::ranges::contains(tolerances, *true_cause, &history::Tolerance::cause)
                     ? clean
                     : control;
        },
        found_);
    checks_.count();
    return found_;
  }

  metrics::ProgramResult end(Tick at = 60 * kSecond) {
    conclude(at);
    return finish();
  }

  int second_runs = 0;
  std::optional<history::Tolerance::Cause> true_cause;  ///< A run without it has no findings.

 private:
  scenario::Scenario scenario_;
  history::History history_{scenario_, true};
  metrics::ProgramResult found_;
  Checks checks_{scenario_, history_, found_};
};

}  // namespace hearsay::checks
