#include "harness/timeline.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "checks/evaluation/apply_tolerances.hpp"
#include "checks/finding_kinds.hpp"
#include "workload/kinds.hpp"

namespace hearsay::harness {

using Type = TimelineEvent::Type;

Timeline::Timeline(const scenario::Scenario& scenario, const history::History& history)
    : scenario_(scenario), history_(history), nodes_(history.nodes()) {}

void Timeline::observe(const history::HistoryEvent& record) {
  if (!history_.has_begun()) return;
  if (std::holds_alternative<history::EarlierWritesAwaited>(record)) {
    const std::vector<NodeId> readable_nodes = history_.readable_nodes();
    for (VersionIndex index = 0; index < history_.observed_versions().versions(); ++index)
      if (!history_.required_writes().of(index, readable_nodes).is_counted) uncounted_.insert(index);
  }
  if (const auto* sample = std::get_if<history::Sample>(&record);
      sample != nullptr && !sample->is_late && !scenario::is_map(scenario_))
    take(*sample);
  if (const auto* change = std::get_if<history::NodeChange>(&record);
      change != nullptr && history_.node_requirements(change->node).holds_versions)
    take(*change);
  if (history::enters(record, history::Phase::load))
    for (NodeId node = 0; node < history_.nodes(); ++node)
      if (!history_.serves_versions(node)) all_.push_back({0, Type::goes_down, node});
}

void Timeline::learn(NodeId node, VersionIndex index, Tick at, Tick earliest) {
  Node& own = nodes_[node];
  // The node had this version before its disk was wiped, and now reports it as a new delivery. So record
  // first that it lost the version in the wipe.
  if (index < own.was_wiped.size() && own.was_wiped[index]) {
    own.was_wiped[index] = false;
    forget(node, index, own.wiped);
  }
  if (own.holds[index]) return;
  own.holds[index] = true;
  const history::ObservedVersions& observed = history_.observed_versions();
  all_.push_back({at, Type::learns, node, index, observed.first_sender(index, node),
                  std::max(earliest, observed.write(index).asked)});
}

void Timeline::forget(NodeId node, VersionIndex index, Tick at) {
  if (!nodes_[node].holds[index]) return;
  nodes_[node].holds[index] = false;
  all_.push_back({at, Type::forgets, node, index});
}

void Timeline::take(const history::Sample& sample) {
  Node& own = nodes_[sample.node];
  own.holds.resize(history_.observed_versions().versions());
  if (!history_.is_up(sample.node)) {
    own.early.append_range(sample.versions);
    return;
  }
  if (sample.is_complete) {
    const Tick since = std::min(std::exchange(own.went_down, kNever), sample.at);
    for (VersionIndex index = 0; index < own.holds.size(); ++index)
      if (!history_.observed_versions().trail(index, sample.node).held) forget(sample.node, index, since);
  }
  for (const VersionIndex index : sample.versions)
    learn(sample.node, index, sample.at, sample.unchanged_until);
}

void Timeline::take(const history::NodeChange& change) {
  using Change = history::NodeChange::Type;
  Node& own = nodes_[change.node];
  if (change.what == Change::starts) all_.push_back({change.at, Type::starts, change.node});
  if (change.what == Change::ready) {
    all_.push_back({change.at, Type::is_ready, change.node});
    for (const VersionIndex index : std::exchange(own.early, {}))
      learn(change.node, index, change.at, change.at);
  }
  if (change.what == Change::paused || change.what == Change::resumed)
    all_.push_back({change.at, change.what == Change::paused ? Type::is_paused : Type::resumes, change.node});
  if (!change.goes_down()) return;
  all_.push_back({.at = change.at, .what = Type::goes_down, .node = change.node, .by = change.by});
  own.early.clear();
  own.went_down = std::min(own.went_down, change.at);
  if (change.what != Change::wiped) return;
  own.wiped = change.at;
  if (!history_.observed_versions().holder(change.node).reads_are_complete) {
    own.was_wiped = own.holds;
    return;
  }
  for (VersionIndex index = 0; index < own.holds.size(); ++index) forget(change.node, index, change.at);
}

/// Whether the commit rate counts a version. It does not if the version is missing only at nodes that need
/// not have it or cannot show it, or if a tolerance covers the loss.
bool Timeline::is_evaluated(VersionIndex index, const std::vector<NodeId>& readable_nodes) const {
  const history::NodesMissingWrite missing_nodes = history_.required_writes().of(index, readable_nodes);
  if (!missing_nodes.is_counted || uncounted_.contains(index)) return false;
  if (missing_nodes.sure.empty()) return !missing_nodes.unsure && missing_nodes.behind.empty();
  metrics::Finding finding = {.at = history_.phase().at,
                              .scope = history_.required_writes().scope_of(index, missing_nodes.sure)};
  // `finding` is made up, only to look up tolerances, so clear the two properties that restrict which
  // tolerances apply. If they matter, the check has reported a real finding, which `spread` takes into
  // account.
  finding.scope.is_repairable = false;
  finding.scope.predates = metrics::FindingScope::Predates::nothing;
  return checks::tolerances_for(finding, history_.tolerances().all()).empty();
}

VersionHistory Timeline::spread(std::span<const metrics::Finding> findings) const {
  const history::ObservedVersions& observed = history_.observed_versions();
  const workload::Kind& kind = workload::kind_of(scenario_);
  VersionHistory spread = {.events = all_,
                           .share_fate = kind.is_sum() || observed.share_messages() ||
                                         (history_.nodes() > 1 && !observed.hints_fit()),
                           .is_ambiguous = !history_.ambiguity().empty()};
  const std::vector<NodeId> readable_nodes = history_.readable_nodes();
  for (VersionIndex index = 0; index < observed.versions(); ++index) {
    spread.acknowledged.push_back(observed.is_acknowledged(index));
    spread.is_unobserved.push_back(scenario::is_map(scenario_) ? !history_.required_writes().is_counted(index)
                                                               : !is_evaluated(index, readable_nodes));
    spread.entries.push_back(observed.write(index).node);
  }
  for (const metrics::Finding& finding : findings)
    if (finding.scope.is_repairable && finding.metric == checks::kMissing && finding.version > 0)
      spread.is_unobserved.at(static_cast<VersionIndex>(finding.version - 1)) = false;
  if (scenario::is_map(scenario_)) add_map(history_, spread);
  std::ranges::stable_sort(spread.events, {}, &TimelineEvent::at);
  if (scenario::is_map(scenario_)) return spread;
  std::vector<bool> is_reported(std::size_t{observed.versions()} * history_.nodes());
  for (TimelineEvent& each : spread.events)
    if (const std::size_t position = std::size_t{each.index} * history_.nodes() + each.node;
        each.what == Type::learns && nodes_[each.node].holds[each.index] && !is_reported[position])
      is_reported[position] = each.is_reported = true;
  // In a counter workload, a read shows only a sum. Unless each delta is a different power of two, the sum
  // may be correct by chance, and is wrong whenever an add is in flight, so versions seem to come and go.
  // Therefore keep only the first delivery of each version that a node has at the end.
  if (kind.is_sum() && !workload::has_distinct_deltas(kind, scenario_))
    std::erase_if(spread.events, [](const TimelineEvent& each) {
      return each.what == Type::forgets || (each.what == Type::learns && !each.is_reported);
    });
  return spread;
}

}  // namespace hearsay::harness
