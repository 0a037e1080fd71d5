// In the end, every node that is up must have every version that a node acknowledged.

#include <fmt/format.h>

#include <map>
#include <utility>
#include <vector>

#include "base/shown.hpp"
#include "checks/blame.hpp"
#include "checks/check.hpp"
#include "checks/flaws.hpp"
#include "workload/kinds.hpp"

namespace hearsay::checks {
namespace {

class Delivery final : public Check {
 public:
  explicit Delivery(const Context& context) : context_(context), holdings_(context.history.holdings()) {}

  /// While faults may act, a node may still show what it need not show.
  Tick settles() const override {
    const history::History& history = context_.history;
    if (holdings_.acknowledged() == 0) return kNever;
    for (NodeId node = 0; node < history.nodes(); ++node) {
      const Tick blind_until = holdings_.holder(node).blind_until;
      const Tick since = history.is_waiting() ? blind_until : 0;
      if (history.serves_versions(node) && (blind_until == kNever || history.debts().lacks_any(node, since)))
        return kNever;
    }
    return 0;
  }

  void conclude(metrics::Programs& found) const override {
    const bool is_sum = workload::kind_of(context_.scenario).is_sum();  // the check "sum" tells what is wrong
    const Blame blame(context_);
    const history::Debts debts = context_.history.debts();
    const std::vector<NodeId> witnesses = context_.history.witnesses();
    std::vector<NodeId> blind;                  // one for each version that is not judged
    std::map<NodeId, std::vector<Slot>> older;  // by the newcomer
    Slot judged = 0;
    for (Slot slot = 0; slot < holdings_.versions(); ++slot) {
      if (!holdings_.is_acknowledged(slot)) continue;
      const history::Debt lack = debts.of(slot, witnesses);
      if (lack.sure.empty() && lack.unsure) blind.push_back(*lack.unsure);
      const bool has_expired = context_.scenario.programs.expires && debts.has_reached(slot, witnesses);
      judged += !lack.sure.empty() || (!lack.unsure && (lack.is_owed || has_expired || debts.is_orphan(slot)))
                    ? 1U
                    : 0U;
      if (!lack.behind.empty() && !is_sum) older[lack.newcomer].push_back(slot);
      if (lack.sure.empty() || is_sum) continue;
      const bool is_held = lack.is_held || lack.unsure;
      metrics::Finding finding = is_held ? blame.why_missing(slot, lack.sure) : blame.why_gone(slot);
      finding.scope = debts.scope_of(slot, lack.sure);
      finding.lacking = lack.sure.size();
      if (lack.unnoticed == lack.sure)
        finding.set_former_signature(has_only_restarted(lack.sure.front()) ? "" : kNoCatchUp.kind);
      if (!lack.unnoticed.empty()) found.redefined.emplace(kMissing);
      found.add(is_held ? kMissing : kGone, std::move(finding));
    }
    if (!blind.empty()) found.add(kWarning, unseen(blind.front(), blind.size()));
    for (const auto& [node, slots] : older) add_behind(node, slots, found);
    if (judged > 0) return;
    const char* const why =
        holdings_.acknowledged() == 0 ? "no node acknowledged a write"
        : !blind.empty() ? "the read cannot show the writes of a node that restarted or lost its subscription"
                         : "no node is required to keep any write";
    for (const std::string_view figure : {kGone, kMissing}) found.cannot_judge(figure, why);
  }

 private:
  bool has_only_restarted(NodeId node) const {
    return !context_.scenario.programs.durable && !context_.history.lives().of(node).needs_join;
  }

  /// A restarted node need not have what was written while the writer believed it dead. Without `members`,
  /// nobody knows that time.
  void add_behind(NodeId node, const std::vector<Slot>& slots, metrics::Programs& found) const {
    if (has_only_restarted(node) && scenario::has_members(context_.scenario)) return;
    const history::Lives::Life& life = context_.history.lives().of(node);
    const history::Debt first = context_.history.debts().of(slots.front(), context_.history.witnesses());
    const std::string_view who = first.behind.back() == node ? "it does" : "others do";
    metrics::Finding finding = {
        .text = fmt::format("node {} {}, and at {} {} not show {} from {}", node, life.novelty,
                            shown_time(context_.history.phase().at), who,
                            shown_count(slots.size(), has_only_restarted(node) ? "write" : "older write"),
                            has_only_restarted(node) ? "soon after that" : "before it was a member"),
        .flaw = kNoCatchUp,
        .version = Version{slots.front()} + 1,
        .node = node,
        .at = life.started};
    if (has_only_restarted(node)) finding.set_former_signature("");
    found.add(kBehind, std::move(finding));
  }

  metrics::Finding unseen(NodeId node, std::size_t versions) const {
    const Tick since = holdings_.holder(node).blind_until;
    return {.text = fmt::format(
                "not checked: {} that node {} did not show; \"read\" follows it anew since {}, and cannot "
                "see what it had by then. A \"read\" with \"every\" can",
                shown_count(versions, "write"), node, shown_time(since)),
            .flaw = kUnseen,
            .node = node,
            .at = since};
  }

  Context context_;
  const history::Holdings& holdings_;
};

}  // namespace

Kind delivery() {
  return {
      .name = "delivery",
      .figures = {{.name = kGone,
                   .meaning =
                       "lost writes: a node acknowledged them, and no node has them at the end of the run",
                   .plain = "no acknowledged write is lost",
                   .gravity = 2,
                   .may_mend = true,
                   .is_loss = true,
                   .story = Figure::Story::version,
                   .title = "Version {version} is lost",
                   .is_symptom = true,
                   .state = Figure::State::seen},
                  {.name = kMissing,
                   .meaning = "unreplicated writes: at the end of the run, some nodes have them, and other "
                              "live nodes do not",
                   .plain = "every node has every write",
                   .gravity = 1,
                   .may_mend = true,
                   .is_loss = true,
                   .story = Figure::Story::version,
                   .title = "Node {node} lacks version {version}",
                   .is_symptom = true,
                   .state = Figure::State::seen}},
      .applies =
          [](const scenario::Scenario& scenario) {
            return scenario.publish.versions > 0 && !scenario::is_map(scenario);
          },
      .make = make<Delivery>,
      .subject = "lost versions",
      .request = "read"};
}

}  // namespace hearsay::checks
