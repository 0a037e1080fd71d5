// In the end, every node that is up must have every version that a node acknowledged.

#include <fmt/format.h>

#include <map>
#include <utility>
#include <vector>

#include "base/shown.hpp"
#include "checks/blame.hpp"
#include "checks/changes.hpp"
#include "checks/check.hpp"
#include "checks/flaws.hpp"
#include "workload/kinds.hpp"

namespace hearsay::checks {
namespace {

class Delivery final : public Check {
 public:
  explicit Delivery(const Context& context) : context_(context), holdings_(context.history.holdings()) {}

  void observe(const history::Record&) override {}

  /// While faults may act, a node may still show what it need not show.
  Tick settles() const override {
    const history::History& history = context_.history;
    if (holdings_.acknowledged() == 0) return kNever;
    for (NodeId node = 0; node < history.nodes(); ++node) {
      const Tick blind_until = holdings_.holder(node).blind_until;
      const Tick since = history.phase().phase < history::Phase::wait ? 0 : blind_until;
      if (history.is_up(node) && (blind_until == kNever || history.debts().lacks_any(node, since)))
        return kNever;
    }
    return 0;
  }

  void conclude(measure::Programs& found) const override {
    if (!context_.history.phase().is_whole) return;
    const bool is_sum = workload::kind_of(context_.scenario).is_sum();  // the check "sum" tells what is wrong
    const Blame blame(context_);
    const std::vector<NodeId> witnesses = context_.history.witnesses();
    std::vector<NodeId> blind;  // one for each version that is not judged
    std::map<std::pair<Excuse, NodeId>, std::vector<Slot>> excused;  // by the node whose life is why
    Slot unjudged = 0;
    for (Slot slot = 0; slot < holdings_.versions(); ++slot) {
      if (!holdings_.is_acknowledged(slot)) continue;
      const history::Debt lack = context_.history.debts().of(slot, witnesses);
      if (lack.sure.empty() && lack.unsure) blind.push_back(*lack.unsure);
      unjudged += lack.sure.empty() && (lack.unsure || lack.excuse == Excuse::not_owed) ? 1U : 0U;
      if (lack.excuse > Excuse::not_owed && !is_sum) excused[{lack.excuse, lack.cause}].push_back(slot);
      if (lack.sure.empty() || is_sum) continue;
      found.lacking += lack.sure.size();
      if (lack.is_held || lack.unsure)
        found.add(kMissing, blame.why_missing(slot, lack.sure));
      else
        found.add(kGone, blame.why_gone(slot));
    }
    if (!blind.empty()) found.add(kWarning, unseen(blind.front(), blind.size()));
    for (const auto& [why, slots] : excused) warn_of(why.first, why.second, slots, blame, found);
    if (holdings_.acknowledged() == unjudged) return;
    found.measure(kGone);
    found.measure(kMissing);
  }

 private:
  using Excuse = history::Debt::Excuse;

  void warn_of(Excuse excuse, NodeId node, const std::vector<Slot>& slots, const Blame& blame,
               measure::Programs& found) const {
    const history::Debt first = context_.history.debts().of(slots.front(), context_.history.witnesses());
    if (excuse == Excuse::older) {
      const history::Lives::Life& life = context_.history.lives().of(node);
      if (!context_.scenario.programs.durable && !life.needs_join) return;
      const std::string_view who = first.excused.back() == node ? "it does" : "others do";
      return warn(context_, kBehind,
                  {.text = fmt::format("node {} {}, and at {} {} not show {} from before it was a member",
                                       node, life.novelty, shown_time(context_.history.phase().at), who,
                                       shown_count(slots.size(), "older version")),
                   .flaw = kNoCatchUp,
                   .version = Version{slots.front()} + 1,
                   .node = node,
                   .at = life.started},
                  found);
    }
    measure::Finding finding =
        first.is_held ? blame.why_missing(slots.front(), first.excused) : blame.why_gone(slots.front());
    if (excuse == Excuse::outside)
      finding.text =
          fmt::format("node {} lacks version {} in the end, which node {} acknowledged at {}",
                      first.excused.front(), slots.front() + 1, holdings_.write(slots.front()).node,
                      shown_time(holdings_.write(slots.front()).acknowledged));
    if (slots.size() > 1) finding.text += fmt::format(". In all, that goes for {} versions", slots.size());
    (excuse == Excuse::power ? warn_of_power : warn_of_outsider)(context_, node, std::move(finding), found);
  }

  measure::Finding unseen(NodeId node, std::size_t versions) const {
    const Tick since = holdings_.holder(node).blind_until;
    return {.text = fmt::format(
                "not judged: {} that node {} did not show; \"read\" follows it anew since {}, and cannot "
                "see what it had by then. A \"read\" with \"every\" can",
                shown_count(versions, "version"), node, shown_time(since)),
            .flaw = kUnseen,
            .node = node,
            .at = since};
  }

  Context context_;
  const history::Holdings& holdings_;
};

}  // namespace

Kind delivery() {
  return {.name = "delivery",
          .figures = {{.name = kGone,
                       .meaning = "versions that a node acknowledged, and that no node has in the end",
                       .gravity = 2,
                       .may_mend = true,
                       .is_loss = true,
                       .story = Figure::Story::version,
                       .title = "Version {version} is gone"},
                      {.name = kMissing,
                       .meaning = "versions that some nodes have in the end, and others that are up lack",
                       .gravity = 1,
                       .may_mend = true,
                       .is_loss = true,
                       .story = Figure::Story::version,
                       .title = "Node {node} lacks version {version}"}},
          .applies =
              [](const scenario::Scenario& scenario) {
                return scenario.publish.versions > 0 && !scenario::is_map(scenario);
              },
          .make = make<Delivery>};
}

}  // namespace hearsay::checks
