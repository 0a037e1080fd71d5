// Checks that, at the end of a run, every running node has every acknowledged write that it is required to
// have.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/delivery_gaps.hpp"
#include "checks/evaluation/apply_tolerances.hpp"
#include "checks/evaluation/attribution.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "checks/unobserved.hpp"
#include "workload/kinds.hpp"

namespace hearsay::checks {
namespace {

class Delivery final : public Check {
 public:
  using Check::Check;

  /// Returns 0 once each node has shown all writes that it must have, and `kNever` until then.
  Tick settles() const override {
    if (observed_.acknowledged() == 0) return kNever;
    const Tick first = history_.awaits_earlier_writes() ? 0 : history_.lifecycles().last_gap();
    for (NodeId node = 0; node < history_.nodes(); ++node)
      if (history_.serves_versions(node) && (observed_.holder(node).unobserved_until == kNever ||
                                             history_.required_writes().is_missing_any(node, first)))
        return kNever;
    return 0;
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    // For a counter, sum.cpp reports the findings.
    const bool is_sum = workload::kind_of(context_.scenario).is_sum();
    const LossAttribution attribution(context_);
    const history::RequiredWrites required_writes = context_.history.required_writes();
    const std::vector<NodeId> readable_nodes = context_.history.readable_nodes();
    // By node that joined late or restarted: the missing writes that were made before it was a member.
    std::map<NodeId, std::vector<VersionIndex>> older;
    DeliveryGaps gaps(context_);
    bool has_evaluated = false;
    for (VersionIndex index = 0; index < observed_.versions(); ++index) {
      if (!observed_.is_acknowledged(index)) continue;
      const history::NodesMissingWrite missing_nodes = required_writes.of(index, readable_nodes);
      const std::vector<NodeId>& missing =
          missing_nodes.sure.empty() && !is_sum ? missing_nodes.to_refill : missing_nodes.sure;
      gaps.add(index, !missing.empty());
      has_evaluated |= (!missing.empty() && missing_nodes.is_counted) ||
                       (!missing_nodes.unsure && shows_delivery(index, missing_nodes, readable_nodes));
      has_evaluated |=
          !missing_nodes.is_counted && required_writes.bound_among(index, readable_nodes).size() > 1;
      if (!missing_nodes.behind.empty() && !is_sum) older[missing_nodes.joiner].push_back(index);
      if (missing.empty() || is_sum) continue;
      metrics::Finding finding =
          missing_nodes.is_held ? attribution.why_missing(index, missing) : attribution.why_gone(index);
      finding.scope = required_writes.scope_of(index, missing);
      finding.missing = missing.size();
      finding.killed_holders = killed_holders(index);
      run_result.add(missing_nodes.is_held ? kMissing : kGone, std::move(finding));
    }
    gaps.report(run_result);
    for (const auto& [node, indices] : older) add_behind(node, indices, run_result);
    if (!context_.history.ambiguity().empty()) return note_ambiguity(run_result);
    if (note_unshown(run_result) || has_evaluated) return;
    const char* const why = observed_.acknowledged() == 0 ? (scenario::generates_own_writes(context_.scenario)
                                                                 ? "the program made no message"
                                                                 : "no node acknowledged a write")
                                                          : "no node is required to keep any write";
    for (const std::string_view metric : {kGone, kMissing}) run_result.cannot_evaluate(metric, why);
  }

  /// Looks again for required writes that a node has not shown. Often only the new writes after the final
  /// read show that a node has rejoined, and therefore must have the older writes.
  void finish(metrics::ProgramResult& run_result) const override {
    if (history_.phase().phase > history::Phase::end && history_.ambiguity().empty())
      note_unshown(run_result);
  }

 private:
  /// Returns each node that had the write, with the time at which it was killed. The result is empty unless
  /// kills explain the loss of every copy.
  std::vector<std::pair<NodeId, Tick>> killed_holders(VersionIndex index) const {
    std::vector<std::pair<NodeId, Tick>> ends;
    for (NodeId node = 0; node < observed_.nodes(); ++node) {
      const history::ObservedVersions::Trail& own = observed_.trail(index, node);
      if (own.had == kNever) continue;
      if (own.killed == kNever || own.missing_at < own.killed ||
          (own.kept != kNever && own.kept > own.killed))
        return {};
      ends.emplace_back(node, own.killed);
    }
    return ends;
  }

  /// Whether a write without a finding is evidence that delivery works. That is so if all nodes had to get
  /// it, if all had to drop it because its owner lost it, or if writes expire and this one has reached all
  /// nodes.
  bool shows_delivery(VersionIndex index, const history::NodesMissingWrite& missing_nodes,
                      const std::vector<NodeId>& readable_nodes) const {
    const history::RequiredWrites required_writes = context_.history.required_writes();
    return missing_nodes.is_counted || required_writes.is_orphan(index) ||
           (context_.scenario.programs.expires && required_writes.has_reached(index, readable_nodes));
  }

  /// Whether the run would fail if the nodes that have not shown the write really did not have it.
  bool must_be_shown(VersionIndex index, const history::NodesMissingWrite& missing_nodes) const {
    if (missing_nodes.unshown.empty()) return false;
    const metrics::Finding finding = {
        .at = history_.phase().at,
        .scope = history_.required_writes().scope_of(index, missing_nodes.unshown)};
    const MetricSpec& metric = *metric_named(finding.scope.is_repairable ? kMissing : kGone);
    std::vector<history::Tolerance> tolerances;
    std::ranges::remove_copy_if(
        history_.tolerances().all(), std::back_inserter(tolerances), [this](const history::Tolerance& each) {
          return each.has_rejoined ||
                 (each.cause == history::Tolerance::Cause::lost_data && !may_lose_unsynced_writes(scenario_));
        });
    return status_of_count(1, metric, context_.scenario) == FindingStatus::fails &&
           tolerances_for(finding, tolerances).empty();
  }

  /// Makes the run inconclusive if a node must have writes that its log or subscription has not shown.
  /// Returns whether there is such a node.
  bool note_unshown(metrics::ProgramResult& run_result) const {
    const std::vector<NodeId> readable_nodes = history_.readable_nodes();
    std::map<NodeId, std::size_t> unshown;  // By node: the number of required writes that it has not shown.
    for (VersionIndex index = 0; index < observed_.versions(); ++index) {
      if (!observed_.is_acknowledged(index)) continue;
      const history::NodesMissingWrite missing_nodes = history_.required_writes().of(index, readable_nodes);
      if (missing_nodes.sure.empty() && missing_nodes.to_refill.empty() &&
          must_be_shown(index, missing_nodes))
        for (const NodeId node : missing_nodes.unshown) ++unshown[node];
    }
    if (unshown.empty()) return false;
    const auto [node, versions] = *unshown.begin();
    const Tick started = context_.history.lifecycles().of(node).started;
    note_unobserved(
        run_result,
        fmt::format(
            R"(node {} {} at {}, and has not shown {} since. This "read" cannot tell whether the node has {}. Poll it with "every" in "read", or let the node log what it loads{})",
            node, started > 0 ? "restarted" : "lost its subscription",
            format_time(started > 0 ? started : observed_.holder(node).unobserved_until),
            format_count(versions, "older write"), versions == 1 ? "it" : "them",
            started > 0 ? ". If it keeps its data in memory, set durable = false in [nodes]" : ""));
    for (const std::string_view metric : {kGone, kMissing})
      run_result.cannot_evaluate(metric, "a node has not shown its older writes");
    return true;
  }

  void note_ambiguity(metrics::ProgramResult& run_result) const {
    note_unobserved(run_result, context_.history.ambiguity());
    for (const std::string_view metric : {kGone, kMissing})
      run_result.cannot_evaluate(metric, "the description may hide a lost write");
  }

  bool has_only_restarted(NodeId node) const {
    return !context_.scenario.programs.durable && !context_.history.lifecycles().of(node).needs_join;
  }

  /// Warns that the writes `indices` never passed between `node`, which joined late or restarted, and the
  /// other nodes. A node that has only restarted need not have what was written while the writer saw it as
  /// dead, so it gets no warning. But if the description has no `members` request, that interval is unknown,
  /// and the node does get one.
  void add_behind(NodeId node, const std::vector<VersionIndex>& indices,
                  metrics::ProgramResult& run_result) const {
    if (has_only_restarted(node) && scenario::has_members(context_.scenario)) return;
    const history::NodeLifecycles::Lifecycle& lifecycle = context_.history.lifecycles().of(node);
    const history::NodesMissingWrite first =
        context_.history.required_writes().of(indices.front(), context_.history.readable_nodes());
    const std::string_view who = first.behind.back() == node ? "it still lacks" : "others still lack";
    metrics::Finding finding = {
        .text =
            fmt::format("node {} {}, and at {} {} {} from {}", node, lifecycle.join_reason,
                        format_time(context_.history.phase().at), who, format_count(indices.size(), "write"),
                        has_only_restarted(node)       ? "soon after that"
                        : lifecycle.must_regain_writes ? "before that"
                                                       : "before it was a member"),
        .kind = kNoCatchUp,
        .version = Version{indices.front()} + 1,
        .node = node,
        .at = lifecycle.started};
    run_result.add(kBehind, std::move(finding));
  }
};

}  // namespace

Kind delivery() {
  return {
      .name = "delivery",
      .metrics = {{.name = kGone,
                   .meaning =
                       "lost writes: a node acknowledged them, and no node has them at the end of the run",
                   .plain = "no acknowledged write is lost",
                   .priority = 2,
                   .may_recover = true,
                   .is_loss = true,
                   .timeline = MetricSpec::TimelineKind::version,
                   .title = "Write {version} is lost",
                   .breach = "the cluster has lost",
                   .item = "write",
                   .is_symptom = true,
                   .state = MetricSpec::State::seen},
                  {.name = kMissing,
                   .meaning = "unreplicated writes: at the end of the run, some nodes have them, and other "
                              "live nodes do not",
                   .plain = "every node has every write",
                   .priority = 1,
                   .may_recover = true,
                   .is_loss = true,
                   .timeline = MetricSpec::TimelineKind::version,
                   .title = "Node {node} lacks write {version}",
                   .breach = "nodes lack",
                   .item = "write",
                   .is_symptom = true,
                   .state = MetricSpec::State::seen}},
      .applies =
          [](const scenario::Scenario& scenario) {
            return scenario.publish.versions > 0 && !scenario::is_map(scenario);
          },
      .make = make<Delivery>,
      .subject = "lost versions",
      .request = "read"};
}

}  // namespace hearsay::checks
