#include "host/disk_faults.hpp"

#include <fnmatch.h>

#include <algorithm>

namespace hearsay::host {
namespace {

bool selects_call(const DiskFault& fault, const DiskFaults::Call& call) {
  if ((fault.calls == DiskFault::Calls::writes && !call.writes) ||
      (fault.calls == DiskFault::Calls::syncs && !call.syncs))
    return false;
  const std::string glob = fault.path.starts_with('/') ? fault.path : "*/" + fault.path;
  return fault.path.empty() || fnmatch(glob.c_str(), call.path.c_str(), 0) == 0;
}

/// A full local file system fails only the calls that need space. A network file system may report it only at
/// the sync, so a fault that selects just the syncs fails those.
bool can_fail_call(const DiskFault& fault, const DiskFaults::Call& call) {
  return fault.error == DiskFault::Error::io ||
         (fault.error == DiskFault::Error::full &&
          (call.needs_space || fault.calls == DiskFault::Calls::syncs));
}

}  // namespace

void DiskFaults::add(const DiskFault& fault) {
  active_.push_back(fault);
  hits_->try_emplace(fault.name);
  has_last_space_ |= fault.error == DiskFault::Error::full;
}

void DiskFaults::remove(const std::string& name) {
  active_.erase(std::ranges::find(active_, name, &DiskFault::name));
}

bool DiskFaults::returns_errors() const {
  return std::ranges::any_of(active_,
                             [](const DiskFault& each) { return each.error != DiskFault::Error::none; });
}

bool DiskFaults::is_full() const {
  return std::ranges::any_of(active_, [](const DiskFault& each) {
    return each.error == DiskFault::Error::full && each.path.empty() && each.calls != DiskFault::Calls::syncs;
  });
}

DiskFaults::Decision DiskFaults::decide(const Call& call) {
  Decision decision;
  for (const DiskFault& fault : active_) {
    const bool can_fail = can_fail_call(fault, call);
    if ((!can_fail && !fault.delay) || !selects_call(fault, call)) continue;
    HitCount& count = hits_->at(fault.name);
    const RandomBlock drawn = fault.key.with(count.eligible++).block(0, 0, 0, 0);
    if (!Chance(fault.probability).hits(drawn[0])) continue;
    ++count.hit;
    if (fault.delay) decision.delay += fault.delay->of(drawn[1]);
    if (!can_fail) continue;
    decision.error = fault.error;
    failed_by_ = fault.name;
    failed_path_ = call.path;
  }
  return decision;
}

}  // namespace hearsay::host
