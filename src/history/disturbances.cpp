#include "history/disturbances.hpp"

#include <algorithm>

namespace hearsay::history {

void Disturbances::observe(const HistoryEvent& record) {
  has_begun_ |= enters(record, Phase::load);
  if (const auto* change = std::get_if<NodeChange>(&record); change != nullptr && has_begun_) take(*change);
  if (const auto* windows = std::get_if<OpenFaults>(&record)) {
    steady_.insert_range(windows->steady);
    for (const FaultId step : open_) note(step, windows->at);
    open_ = windows->faults;
    for (const FaultId step : open_) note(step, windows->at);
  }
  if (!enters(record, Phase::wait)) return;
  for (const NodeId node : down_)  // The faults have ended, so none will restart a node that is down.
    if (away_.erase(node) > 0) note(causes_[node], std::get<PhaseChange>(record).at);
}

/// Records a change of a node. Pauses are skipped, since `OpenFaults` reports their windows. A change that no
/// step has caused, such as becoming ready, is attributed to the step that last changed the node.
void Disturbances::take(const NodeChange& change) {
  using Type = NodeChange::Type;
  if (change.what == Type::paused || change.what == Type::resumed) return;
  if (change.by != kNoFault || change.exit) causes_[change.node] = change.by;
  note(causes_[change.node], change.at);
  if (change.goes_down()) down_.insert(change.node);
  if (change.what == Type::starts) down_.erase(change.node);
  if (change.what == Type::starts || change.what == Type::leaves || change.comes_back || change.is_restarted)
    away_.insert(change.node);
  else if (change.what == Type::ready || change.goes_down())
    away_.erase(change.node);
}

void Disturbances::note(FaultId step, Tick at) {
  changed_[step] = at;
  if (!steady_.contains(step)) last_ = at;
}

Tick Disturbances::fault_free_since() const {
  return last_ != kBeforeAllTime && away_.empty() && std::ranges::includes(steady_, open_) ? last_ : kNever;
}

bool Disturbances::is_acting(const Which& which) const {
  const auto is_its_doing = [&](NodeId node) { return which(causes_.at(node)); };
  return std::ranges::any_of(open_, which) || std::ranges::any_of(away_, is_its_doing) ||
         std::ranges::any_of(down_, is_its_doing);
}

Tick Disturbances::last_change(const Which& which) const {
  Tick last = kBeforeAllTime;
  for (const auto& [step, at] : changed_)
    if (at > last && which(step)) last = at;
  return last;
}

}  // namespace hearsay::history
