// The part of `Control` that handles disk faults, and restarts the servers that stop working under them.

#include <algorithm>

#include "checks/traces/crash_report.hpp"
#include "harness/control.hpp"

namespace hearsay::harness {

FaultId Control::fault_named(const std::string& name) const {
  return static_cast<FaultId>(std::ranges::find(scenario_.faults, name, &scenario::Fault::name) -
                              scenario_.faults.begin() + 1);
}

void Control::set_disk_fault(NodeId node, const DiskFault& fault, bool begins) {
  cluster_.set_disk_fault(node, fault, begins);
  const host::DiskFaults& disk = cluster_.disk_faults(node);
  if (begins || fault.error == DiskFault::Error::none || disk.returns_errors()) return;

  disk_errors_ended_[node] = now();
  if (scenario_.programs.needs_restart_after_disk_error && !disk.failed_by().empty() && cluster_.runs(node) &&
      !departures_.contains(node)) {
    go_down(node, {.takedown = {}, .by = fault_named(fault.name)});
    orchestrator_.defer_restart(node);
  }
  orchestrator_.release_restart(node);
}

FaultId Control::disk_fault_tolerating(NodeId node, const ProcessExit& exit) const {
  constexpr Duration kTimeToExit = 10 * kSecond;
  const host::DiskFaults& disk = cluster_.disk_faults(node);
  if (disk.failed_by().empty() || exit.by == ProcessExit::Cause::hang ||
      exit.by == ProcessExit::Cause::breach)
    return kNoFault;
  if (!disk.returns_errors() && now() > disk_errors_ended_.at(node) + kTimeToExit) return kNoFault;
  return checks::is_memory_error(exit, history_.last_lines(node).before(now()))
             ? kNoFault
             : fault_named(disk.failed_by());
}

void Control::restart_after_disk_errors(NodeId node, const ProcessExit& exit, FaultId fault) {
  const Log& log = cluster_.log(node);
  history_.add(history::NodeChange{.at = now(),
                                   .node = node,
                                   .what = history::NodeChange::Type::killed,
                                   .by = fault,
                                   .was_up = is_up(node),
                                   .exit = exit,
                                   .last_words = log.last_words(),
                                   .log = log.end(),
                                   .is_restarted = true,
                                   .words = "exits after a disk error",
                                   .has_files = cluster_.has_data_files(node),
                                   .comes_back = true});
  orchestrator_.defer_restart(node);
  if (!cluster_.disk_faults(node).returns_errors()) orchestrator_.release_restart(node);
}

}  // namespace hearsay::harness
