#include "history/outages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "base/formatting.hpp"
#include "base/text.hpp"

namespace hearsay::history {

void Outages::observe(const HistoryEvent& record) {
  using Type = NodeChange::Type;
  if (const auto* message = std::get_if<Message>(&record); message != nullptr && message->by != kNoFault) {
    losses_[{message->to, Direction::to, message->by - 1U}].push_back(message->at);
    if (message->from != kInitiator)
      losses_[{message->from, Direction::from, message->by - 1U}].push_back(message->at);
  }
  if (const auto* windows = std::get_if<OpenFaults>(&record)) windows_.push_back(*windows);
  // Times restart at 0, so exits before the load are dropped.
  if (enters(record, Phase::load))
    for (std::vector<Absence>& own : absences_)
      std::erase_if(own, [](const Absence& each) { return each.has_exited; });
  const auto* change = std::get_if<NodeChange>(&record);
  if (change == nullptr) return;
  if (change->goes_down() || change->what == Type::paused)
    return absences_[change->node].push_back(
        {change->what, change->by, change->at, change->stop_mode, kNever, change->is_supervised_exit()});
  if (change->what != Type::ready && change->what != Type::resumed) return;
  for (Absence& absence : absences_[change->node])
    if (absence.until == kNever && (absence.why == Type::paused) == (change->what == Type::resumed))
      absence.until = change->at;
}

std::string Outages::Absence::deed(const std::string& whom) const {
  if (why == NodeChange::Type::paused) return "paused " + whom;
  if (stop_mode == NodeChange::StopMode::power_off) return "switched " + whom + " off";
  return (stop_mode == NodeChange::StopMode::stop ? "stopped " : "killed ") + whom;
}

const Outages::Absence* Outages::absence(NodeId node, Tick since, bool or_pause) const {
  for (const Absence& absence : absences_[node])
    if (absence.until > since && (or_pause || absence.why != NodeChange::Type::paused)) return &absence;
  return nullptr;
}

std::vector<FaultId> Outages::faults_that_dropped(NodeId node, Tick since) const {
  std::set<FaultId> faults;
  for (const auto& [key, times] : losses_)
    if (std::get<0>(key) == node && times.back() >= since)
      faults.insert(static_cast<FaultId>(std::get<2>(key) + 1));
  return {faults.begin(), faults.end()};
}

std::string Outages::name_of(FaultId fault, std::set<FaultId>& attributed_faults) const {
  if (fault == kNoFault) return "Hearsay";
  attributed_faults.insert(fault);
  return quote(faults_.at(fault - 1U));
}

std::string Outages::text_of(const Absence& absence, const std::string& whom,
                             std::set<FaultId>& attributed_faults) const {
  using Type = NodeChange::Type;
  if (absence.why == Type::crashed || absence.why == Type::hung)
    return fmt::format("{} crashed at {}", whom, format_time(absence.from));
  if (absence.has_exited) return fmt::format("{} exited at {}", whom, format_time(absence.from));
  return fmt::format("{} {} at {}{}", name_of(absence.by, attributed_faults), absence.deed(whom),
                     format_time(absence.from),
                     absence.why == Type::wiped && absence.until != kNever ? " and wiped its data" : "");
}

std::span<const Tick> Outages::lost_within(NodeId node, Direction direction, std::size_t fault, Tick since,
                                           Tick until) const {
  const auto found = losses_.find({node, direction, fault});
  if (found == losses_.end()) return {};
  return {std::ranges::lower_bound(found->second, since),
          std::ranges::upper_bound(found->second, std::max(since, until))};
}

std::string Outages::text_of(std::span<const Tick> losses, NodeId node, Direction direction,
                             std::size_t fault, std::set<FaultId>& attributed_faults) const {
  const std::string first = format_time(losses.front());
  const std::string last = format_time(losses.back());
  return fmt::format("{} dropped {} {} node {} {}",
                     name_of(static_cast<FaultId>(fault + 1), attributed_faults),
                     format_count(losses.size(), "message"), direction == Direction::to ? "to" : "from", node,
                     first == last ? "at " + first : fmt::format("between {} and {}", first, last));
}

std::string Outages::losses(NodeId node, Direction direction, Tick since,
                            std::set<FaultId>& attributed_faults, Tick until) const {
  std::span<const Tick> most;
  std::size_t by = 0;
  int faults = 0;
  for (std::size_t fault = 0; fault < faults_.size(); ++fault) {
    const std::span<const Tick> times = lost_within(node, direction, fault, since, until);
    faults += times.empty() ? 0 : 1;
    if (times.size() <= most.size()) continue;
    most = times;
    by = fault;
  }
  if (most.empty()) return "";
  return text_of(most, node, direction, by, attributed_faults) +
         (faults > 1 ? ", and other faults dropped more" : "");
}

std::vector<std::string> Outages::all_that_hit(NodeId sender, NodeId receiver, Tick since, Tick until,
                                               std::set<FaultId>& attributed_faults) const {
  std::vector<std::string> clauses;
  for (const NodeId node : std::set{sender, receiver}) {
    std::set<FaultId> of_node;
    for (const Absence& absence : absences_[node])
      if (absence.until > since && absence.from < until && of_node.insert(absence.by).second)
        clauses.push_back(text_of(absence, fmt::format("node {}", node), attributed_faults));
  }
  for (std::size_t fault = 0; fault < faults_.size(); ++fault)
    for (const auto& [node, direction] : {std::pair(receiver, Direction::to),
                                          {sender, Direction::from},
                                          {receiver, Direction::from},
                                          {sender, Direction::to}})
      if (const std::span<const Tick> times = lost_within(node, direction, fault, since, until);
          !times.empty() && !attributed_faults.contains(static_cast<FaultId>(fault + 1)))
        clauses.push_back(text_of(times, node, direction, fault, attributed_faults));
  return clauses;
}

std::set<FaultId> Outages::open_within(Tick since, Tick until) const {
  std::set<FaultId> open;
  for (const OpenFaults& each : windows_) {
    if (each.at <= since) open.clear();
    if (each.at < until) open.insert_range(each.faults);
  }
  return open;
}

}  // namespace hearsay::history
