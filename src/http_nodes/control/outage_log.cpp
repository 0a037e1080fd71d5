#include "http_nodes/control/outage_log.hpp"

#include <algorithm>

#include "scenario/scenario.hpp"

namespace hearsay::control {

void OutageLog::begin(NodeId node, Tick now, bool wipes) {
  Period& latest = latest_.try_emplace(node, Period{0, 0}).first->second;
  if (latest.until == kNever) return;
  latest = {.from = std::max(now, latest.until), .wipes = wipes};
  last_change_ = now;
}

void OutageLog::end(NodeId node, Tick now) {
  const auto found = latest_.find(node);
  if (found == latest_.end() || found->second.until != kNever) return;
  Period& latest = found->second;
  latest.until = std::max(now, latest.from + 1);
  last_change_ = now;
  if (ended_.size() <= scenario::kMaxFaults) ended_[latest].push_back(node);
}

std::map<OutageLog::Period, std::vector<NodeId>> OutageLog::outages() const {
  std::map<Period, std::vector<NodeId>> all = ended_;
  for (const auto& [node, latest] : latest_)
    if (latest.until == kNever) all[latest].push_back(node);
  for (auto& [outage, nodes] : all) std::ranges::sort(nodes);
  return all;
}

}  // namespace hearsay::control
