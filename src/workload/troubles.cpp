#include "workload/troubles.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/text.hpp"
#include "workload/shown.hpp"

namespace hearsay::workload {

void Troubles::lost(NodeId from, NodeId to, std::size_t fault, Tick now) {
  losses_[{to, Way::to, fault}].push_back(now);
  if (from != kInitiator) losses_[{from, Way::from, fault}].push_back(now);
}

void Troubles::came_back(NodeId node, bool from_pause, Tick now) {
  for (Absence& absence : absences_[node])
    if (absence.until == kNever && (absence.why == Absence::Why::paused) == from_pause) absence.until = now;
}

const Troubles::Absence* Troubles::absence(NodeId node, Tick since, bool or_pause) const {
  for (const Absence& absence : absences_[node])
    if (absence.until > since && (or_pause || absence.why != Absence::Why::paused)) return &absence;
  return nullptr;
}

/// The evidence tells when a fault acted, but not on which node. So two that acted at once are both named.
std::string Troubles::text_of(const Absence& absence, const std::string& whom) const {
  if (absence.why == Absence::Why::crashed)
    return fmt::format("{} crashed at {}", whom, shown_time(absence.from));
  const bool is_pause = absence.why == Absence::Why::paused;
  std::vector<std::string_view> names;
  for (const measure::Evidence& fault : faults_)
    if (fault.kind != "skew" && fault.kind != "slow" && (fault.kind == "pause") == is_pause &&
        std::ranges::binary_search(fault.times, absence.from))
      names.push_back(fault.name);
  return fmt::format("{} {} {} at {}{}", names.empty() ? "a fault" : listed(names, "or"),
                     is_pause ? "paused" : "killed", whom, shown_time(absence.from),
                     absence.why == Absence::Why::wiped ? " and wiped its folder" : "");
}

std::string Troubles::losses(NodeId node, Way way, Tick since, Tick until) const {
  std::span<const Tick> most;
  std::size_t by = 0;
  int faults = 0;
  for (std::size_t fault = 0; fault < faults_.size(); ++fault) {
    const auto found = losses_.find({node, way, fault});
    if (found == losses_.end()) continue;
    const std::span<const Tick> times(std::ranges::lower_bound(found->second, since),
                                      std::ranges::upper_bound(found->second, std::max(since, until)));
    faults += times.empty() ? 0 : 1;
    if (times.size() <= most.size()) continue;
    most = times;
    by = fault;
  }
  if (most.empty()) return "";
  const std::string first = shown_time(most.front());
  const std::string last = shown_time(most.back());
  return fmt::format("{} took {} {} node {} {}{}", quote(faults_[by].name),
                     shown_count(most.size(), "message"), way == Way::to ? "to" : "of", node,
                     first == last ? "at " + first : fmt::format("from {} to {}", first, last),
                     faults > 1 ? ", and other faults took more" : "");
}

}  // namespace hearsay::workload
