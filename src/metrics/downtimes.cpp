#include "metrics/downtimes.hpp"

namespace hearsay::metrics {

void Downtimes::down(NodeId node, Tick at, FaultId by) {
  all_.push_back({at, kNever, last_[node], by});
  last_.put(node, static_cast<std::uint32_t>(all_.size() - 1));
}

void Downtimes::up(NodeId node, Tick at) {
  all_[last_[node]].until = at;
  has_restarts_ = true;
}

void Downtimes::wiped(NodeId node) { all_[last_[node]].wipes = true; }

std::vector<FaultId> Downtimes::causes(NodeId node, Tick published, Tick last_learned, bool has_drops) const {
  std::vector<FaultId> faults;
  const Downtime* first = nullptr;
  for (const Downtime* each = &all_[last_[node]]; each->until > published; each = &all_[each->earlier]) {
    if (each->from <= last_learned || each->wipes || each->until == kNever) faults.push_back(each->by);
    first = each;
  }
  if (faults.empty() && first != nullptr && !has_drops) faults.push_back(first->by);
  return faults;
}

}  // namespace hearsay::metrics
