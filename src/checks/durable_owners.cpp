// With `owned`, an owner may lose its versions when it goes down. If a scenario expects `forgotten == 0`, as
// those of `try --crash` do, an owner that comes back with its folder must serve them again.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/shown.hpp"
#include "checks/check.hpp"
#include "checks/flaws.hpp"

namespace hearsay::checks {
namespace {

class DurableOwners final : public Check {
 public:
  explicit DurableOwners(const Context& context)
      : history_(context.history), holdings_(history_.holdings()) {}

  void observe(const history::Record& record) override {
    if (const auto* change = history::going_down(record);
        change != nullptr && change->what == history::NodeChange::What::wiped)
      wiped_[change->node] = change->at;
  }

  Tick settles() const override {
    for (Slot slot = 0; slot < holdings_.versions(); ++slot)
      if (must_survive(slot) && is_forgotten(slot)) return kNever;
    return 0;
  }

  void conclude(metrics::Programs& found) const override {
    bool has_judged = false;
    for (Slot slot = 0; slot < holdings_.versions(); ++slot) {
      has_judged |= has_survived(slot);
      if (!must_survive(slot)) continue;
      has_judged = true;
      if (!is_forgotten(slot)) continue;
      const history::Holdings::Write& write = holdings_.write(slot);
      found.add(
          kForgotten,
          {.text = write.deletes
                       ? fmt::format("node {} deleted key {} at {}, and serves it after a restart",
                                     write.node, write.key, shown_time(write.acknowledged))
                       : fmt::format("node {} acknowledged version {} at {}, and lacks it after a restart",
                                     write.node, slot + 1, shown_time(write.acknowledged)),
           .flaw = {"forgets-its-own", kAnswersEarly.should},
           .version = Version{slot} + 1,
           .node = write.node,
           .at = history_.lives().last_end(write.node).at,
           .scope = {{metrics::Symptom::lack}}});
    }
    if (!has_judged) found.cannot_judge(kForgotten, "no owner of a write restarted with its data");
  }

 private:
  /// Whether the owner has shown the version after a restart. It may have overwritten it since.
  bool has_survived(Slot slot) const {
    const history::Holdings::Trail& own = holdings_.trail(slot, holdings_.write(slot).node);
    return own.kept != kNever && own.kept > own.killed && !wiped_.contains(holdings_.write(slot).node);
  }

  bool is_forgotten(Slot slot) const {
    const history::Holdings::Write& write = holdings_.write(slot);
    return write.deletes
               ? !history::Entries::served(history_.entries().keys().at(write.key), write.node).empty()
               : history_.debts().is_orphan(slot);
  }

  /// Whether the owner of the version has been down since the write, and can show it now. Of a key, only the
  /// last write counts.
  bool must_survive(Slot slot) const {
    const history::Holdings::Write& write = holdings_.write(slot);
    if (write.key != 0 && history_.entries().keys().at(write.key).writes.back() != slot) return false;
    const history::NodeChange& end = history_.lives().last_end(write.node);
    return holdings_.is_acknowledged(slot) && end.goes_down() && end.at >= write.asked &&
           write.asked >= history_.lives().owed_from() &&
           (!wiped_.contains(write.node) || wiped_.at(write.node) < write.asked) &&
           history_.serves_versions(write.node) && holdings_.holder(write.node).blind_until != kNever;
  }

  const history::History& history_;
  const history::Holdings& holdings_;
  std::map<NodeId, Tick> wiped_;
};

}  // namespace

Kind durable_owners() {
  return {.name = "durable owners",
          .figures = {{.name = kForgotten,
                       .meaning = "writes that their owner lacks after a restart; only an expectation or try "
                                  "--crash asks for this",
                       .plain = "owners keep writes across restarts",
                       .zero = Figure::Zero::wished,
                       .gravity = 2,
                       .may_mend = true,
                       .story = Figure::Story::version,
                       .title = "Node {node} forgets its version {version}",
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
