#include "history/outages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>
#include <variant>

#include "base/shown.hpp"
#include "base/text.hpp"

namespace hearsay::history {

void Outages::observe(const Record& record) {
  using What = NodeChange::What;
  if (const auto* message = std::get_if<Message>(&record); message != nullptr && message->by != kGoesOn) {
    losses_[{message->to, Way::to, message->by - 1U}].push_back(message->at);
    if (message->from != kInitiator)
      losses_[{message->from, Way::from, message->by - 1U}].push_back(message->at);
  }
  if (enters(record, Phase::load))
    for (std::vector<Absence>& own : absences_)  // times begin anew
      std::erase_if(own, [](const Absence& each) { return each.has_exited; });
  const auto* change = std::get_if<NodeChange>(&record);
  if (change == nullptr) return;
  if (change->goes_down() || change->what == What::paused)
    return absences_[change->node].push_back(
        {change->what, change->by, change->at, change->way, kNever, change->is_supervised_exit()});
  if (change->what != What::ready && change->what != What::resumed) return;
  for (Absence& absence : absences_[change->node])
    if (absence.until == kNever && (absence.why == What::paused) == (change->what == What::resumed))
      absence.until = change->at;
}

std::string Outages::Absence::deed(const std::string& whom) const {
  if (why == NodeChange::What::paused) return "paused " + whom;
  if (way == NodeChange::Way::power_off) return "switched " + whom + " off";
  return (way == NodeChange::Way::stop ? "stopped " : "killed ") + whom;
}

const Outages::Absence* Outages::absence(NodeId node, Tick since, bool or_pause) const {
  for (const Absence& absence : absences_[node])
    if (absence.until > since && (or_pause || absence.why != NodeChange::What::paused)) return &absence;
  return nullptr;
}

std::vector<Fate> Outages::faults_that_took(NodeId node, Tick since, Tick until) const {
  std::set<Fate> faults;
  for (const auto& [key, times] : losses_)
    if (std::get<0>(key) == node && times.back() >= since && *std::ranges::lower_bound(times, since) <= until)
      faults.insert(static_cast<Fate>(std::get<2>(key) + 1));
  return {faults.begin(), faults.end()};
}

std::string Outages::name_of(Fate fault, std::set<Fate>& blamed) const {
  if (fault == kGoesOn) return "Hearsay";
  blamed.insert(fault);
  return quote(faults_.at(fault - 1U));
}

std::string Outages::text_of(const Absence& absence, const std::string& whom, std::set<Fate>& blamed) const {
  using What = NodeChange::What;
  if (absence.why == What::crashed || absence.why == What::hung)
    return fmt::format("{} crashed at {}", whom, shown_time(absence.from));
  if (absence.has_exited) return fmt::format("{} exited at {}", whom, shown_time(absence.from));
  return fmt::format("{} {} at {}{}", name_of(absence.by, blamed), absence.deed(whom),
                     shown_time(absence.from), absence.why == What::wiped ? " and wiped its data" : "");
}

std::string Outages::losses(NodeId node, Way way, Tick since, std::set<Fate>& blamed, Tick until) const {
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
  return fmt::format("{} dropped {} {} node {} {}{}", name_of(static_cast<Fate>(by + 1), blamed),
                     shown_count(most.size(), "message"), way == Way::to ? "to" : "of", node,
                     first == last ? "at " + first : fmt::format("from {} to {}", first, last),
                     faults > 1 ? ", and other faults dropped more" : "");
}

}  // namespace hearsay::history
