// Checks that an owner keeps its writes across a restart. With `owned = true`, a write belongs to the node
// that acknowledged it, and that node may normally lose it when it goes down. If a scenario expects
// `forgotten == 0`, as those of `try --crash` do, an owner that restarts with its data directory must serve
// its writes again.

#include <fmt/format.h>

#include <map>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

class DurableOwners final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    if (const auto* change = history::going_down(record);
        change != nullptr && change->what == history::NodeChange::Type::wiped)
      wiped_[change->node] = change->at;
  }

  Tick settles() const override {
    for (VersionIndex index = 0; index < observed_.versions(); ++index)
      if (must_survive(index) && is_forgotten(index)) return kNever;
    return 0;
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    bool has_evaluated = false;
    for (VersionIndex index = 0; index < observed_.versions(); ++index) {
      has_evaluated |= has_survived(index);
      if (!must_survive(index)) continue;
      has_evaluated = true;
      if (!is_forgotten(index)) continue;
      const history::ObservedVersions::Write& write = observed_.write(index);
      run_result.add(
          kForgotten,
          {.text = write.deletes
                       ? fmt::format("node {} deleted key {} at {}, and serves it after a restart",
                                     write.node, write.key, format_time(write.acknowledged))
                       : fmt::format("node {} acknowledged write {} at {}, and lacks it after a restart",
                                     write.node, index + 1, format_time(write.acknowledged)),
           .kind = {"forgets-its-own", kAnswersEarly.should},
           .version = Version{index} + 1,
           .node = write.node,
           .at = history_.lifecycles().last_end(write.node).at,
           .scope = {{metrics::Symptom::missing_data}}});
    }
    if (!has_evaluated) run_result.cannot_evaluate(kForgotten, "no owner of a write restarted with its data");
  }

 private:
  /// Whether the owner has shown the write after a restart. It may have overwritten the write since.
  bool has_survived(VersionIndex index) const {
    const history::ObservedVersions::Trail& own = observed_.trail(index, observed_.write(index).node);
    return own.kept != kNever && own.kept > own.killed && !wiped_.contains(observed_.write(index).node);
  }

  bool is_forgotten(VersionIndex index) const {
    const history::ObservedVersions::Write& write = observed_.write(index);
    return write.deletes
               ? !history::Entries::served(history_.entries().keys().at(write.key), write.node).empty()
               : history_.required_writes().is_orphan(index);
  }

  /// Whether the owner must serve the write now: it has been down since the write, has kept its data
  /// directory, and can be read. Only the last write of each key counts.
  bool must_survive(VersionIndex index) const {
    const history::ObservedVersions::Write& write = observed_.write(index);
    if (write.key != 0 && history_.entries().keys().at(write.key).writes.back() != index) return false;
    const history::NodeChange& end = history_.lifecycles().last_end(write.node);
    return observed_.is_acknowledged(index) && end.goes_down() && end.at >= write.asked &&
           write.asked >= history_.lifecycles().expired_before() &&
           (!wiped_.contains(write.node) || wiped_.at(write.node) < write.asked) &&
           history_.serves_versions(write.node) && observed_.holder(write.node).unobserved_until != kNever;
  }

  std::map<NodeId, Tick> wiped_;
};

}  // namespace

Kind durable_owners() {
  return {.name = "durable owners",
          .metrics = {{.name = kForgotten,
                       .meaning = "writes that their owner lacks after a restart; only an expectation or try "
                                  "--crash asks for this",
                       .plain = "owners keep writes across restarts",
                       .zero = MetricSpec::Zero::advisory,
                       .priority = 2,
                       .may_recover = true,
                       .timeline = MetricSpec::TimelineKind::version,
                       .title = "Node {node} forgets its write {version}",
                       .none = "this needs owned = true in [nodes], and writes"}},
          .applies =
              [](const scenario::Scenario& scenario) {
                return scenario.programs.owned && scenario.publish.versions > 0 &&
                       expectation_on(kForgotten, scenario) != nullptr;
              },
          .make = make<DurableOwners>,
          .subject = "versions that survive a kill of their owner",
          .request = "read"};
}

}  // namespace hearsay::checks
