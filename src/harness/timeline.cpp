#include "harness/timeline.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "checks/excusing.hpp"
#include "checks/flaws.hpp"
#include "workload/kinds.hpp"

namespace hearsay::harness {

using What = Happening::What;

Timeline::Timeline(const scenario::Scenario& scenario, const history::History& history)
    : scenario_(scenario), history_(history), nodes_(history.nodes()) {}

void Timeline::observe(const history::Record& record) {
  if (!history_.has_begun()) return;
  if (const auto* sample = std::get_if<history::Sample>(&record);
      sample != nullptr && !sample->is_late && !scenario::is_map(scenario_))
    take(*sample);
  if (const auto* change = std::get_if<history::NodeChange>(&record);
      change != nullptr && history_.duties(change->node).holds_versions)
    take(*change);
  if (const auto* change = std::get_if<history::PhaseChange>(&record);
      change != nullptr && change->phase == history::Phase::load)
    for (NodeId node = 0; node < history_.nodes(); ++node)
      if (!history_.serves_versions(node)) all_.push_back({0, What::goes_down, node});
}

void Timeline::learn(NodeId node, Slot slot, Tick at, Tick earliest) {
  Node& own = nodes_[node];
  if (slot < own.was_wiped.size() && own.was_wiped[slot]) {  // it has got the version anew
    own.was_wiped[slot] = false;
    forget(node, slot, own.wiped);
  }
  if (own.holds[slot]) return;
  own.holds[slot] = true;
  const history::Holdings& holdings = history_.holdings();
  all_.push_back({at, What::learns, node, slot, holdings.teller(slot, node),
                  std::max(earliest, holdings.write(slot).asked)});
}

void Timeline::forget(NodeId node, Slot slot, Tick at) {
  if (!nodes_[node].holds[slot]) return;
  nodes_[node].holds[slot] = false;
  all_.push_back({at, What::forgets, node, slot});
}

void Timeline::take(const history::Sample& sample) {
  Node& own = nodes_[sample.node];
  own.holds.resize(history_.holdings().versions());
  if (!history_.is_up(sample.node)) {
    own.early.insert(own.early.end(), sample.versions.begin(), sample.versions.end());
    return;
  }
  if (sample.is_whole) {
    const Tick since = std::min(std::exchange(own.went_down, kNever), sample.at);
    for (Slot slot = 0; slot < own.holds.size(); ++slot)
      if (!history_.holdings().trail(slot, sample.node).held) forget(sample.node, slot, since);
  }
  for (const Slot slot : sample.versions) learn(sample.node, slot, sample.at, sample.unchanged_until);
}

void Timeline::take(const history::NodeChange& change) {
  using Change = history::NodeChange::What;
  Node& own = nodes_[change.node];
  if (change.what == Change::starts) all_.push_back({change.at, What::starts, change.node});
  if (change.what == Change::ready) {
    all_.push_back({change.at, What::is_ready, change.node});
    for (const Slot slot : std::exchange(own.early, {})) learn(change.node, slot, change.at, change.at);
  }
  if (change.what == Change::paused || change.what == Change::resumed)
    all_.push_back({change.at, change.what == Change::paused ? What::is_paused : What::resumes, change.node});
  if (!change.goes_down()) return;
  all_.push_back({.at = change.at, .what = What::goes_down, .node = change.node, .by = change.by});
  own.early.clear();
  own.went_down = std::min(own.went_down, change.at);
  if (change.what != Change::wiped) return;
  own.wiped = change.at;
  if (!history_.holdings().holder(change.node).shows_all) {
    own.was_wiped = own.holds;
    return;
  }
  for (Slot slot = 0; slot < own.holds.size(); ++slot) forget(change.node, slot, change.at);
}

/// The commit rate leaves out a version that no node lacks without a reason.
bool Timeline::is_judged(Slot slot, const std::vector<NodeId>& witnesses) const {
  const history::Debt debt = history_.debts().of(slot, witnesses);
  if (debt.sure.empty()) return !debt.unsure && debt.is_owed && debt.behind.empty();
  metrics::Finding lack = {.at = history_.phase().at, .scope = history_.debts().scope_of(slot, debt.sure)};
  lack.scope.is_repairable = false;  // The finding tells that.
  return checks::excuses_for(lack, history_.excuses().all()).empty();
}

Spread Timeline::spread(std::span<const metrics::Finding> findings) const {
  const history::Holdings& holdings = history_.holdings();
  const workload::Kind& kind = workload::kind_of(scenario_);
  Spread spread = {.happenings = all_,
                   .share_fate = kind.is_sum() || holdings.share_messages() ||
                                 (history_.nodes() > 1 && !holdings.hints_fit())};
  const std::vector<NodeId> witnesses = history_.witnesses();
  for (Slot slot = 0; slot < holdings.versions(); ++slot) {
    spread.acknowledged.push_back(holdings.is_acknowledged(slot));
    spread.is_unseen.push_back(scenario::is_map(scenario_) ? !history_.debts().is_owed(slot)
                                                           : !is_judged(slot, witnesses));
    spread.entries.push_back(holdings.write(slot).node);
  }
  for (const metrics::Finding& finding : findings)
    if (finding.scope.is_repairable && finding.figure == checks::kMissing && finding.version > 0)
      spread.is_unseen.at(static_cast<Slot>(finding.version - 1)) = false;
  if (scenario::is_map(scenario_)) add_map(history_, spread);
  std::ranges::stable_sort(spread.happenings, {}, &Happening::at);
  if (scenario::is_map(scenario_)) return spread;
  std::vector<bool> is_told(std::size_t{holdings.versions()} * history_.nodes());
  for (Happening& each : spread.happenings)
    if (const std::size_t place = std::size_t{each.slot} * history_.nodes() + each.node;
        each.what == What::learns && nodes_[each.node].holds[each.slot] && !is_told[place])
      is_told[place] = each.is_told = true;
  // A sum of small deltas may be right by chance, and is wrong whenever an add is on its way.
  if (kind.is_sum() && !workload::has_distinct_deltas(kind, scenario_))
    std::erase_if(spread.happenings, [](const Happening& each) {
      return each.what == What::forgets || (each.what == What::learns && !each.is_told);
    });
  return spread;
}

}  // namespace hearsay::harness
