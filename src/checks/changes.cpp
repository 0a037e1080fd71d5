#include "checks/changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <string_view>
#include <variant>
#include <vector>

#include "base/shown.hpp"
#include "checks/flaws.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kOverdue = "overdue";

class Changes final : public Check {
 public:
  explicit Changes(const Context& context) : context_(context) {}

  void observe(const history::Record& record) override {
    const auto* change = std::get_if<history::NodeChange>(&record);
    if (change != nullptr && change->what == history::NodeChange::What::leaves)
      asked_[change->node] = change->at;
    if (change == nullptr || !change->is_overdue) return;
    const Tick asked = asked_.at(change->node);
    overdue_.push_back(
        {.text = fmt::format("node {} was asked to leave at {}, and still ran {} later, so it was killed{}",
                             change->node, shown_time(asked), shown_time(change->at - asked),
                             context_.history.logged(change->node, asked, change->at)),
         .flaw = {"overdue", "a node should exit when it is asked to leave"},
         .node = change->node,
         .at = asked});
  }

  void conclude(measure::Programs& found) const override {
    for (const measure::Finding& finding : overdue_) warn(context_, kOverdue, finding, found);
    for (const std::string_view figure : {kOverdue, kBehind, kOutsiders, kUnsynced})
      found.measure(figure).add(0);
  }

 private:
  Context context_;
  std::map<NodeId, Tick> asked_;
  std::vector<measure::Finding> overdue_;
};

/// A plain kill changes nothing that this check knows.
bool changes_cluster(const scenario::Scenario& scenario) {
  return !scenario.programs.durable ||
         std::ranges::any_of(scenario.faults, &scenario::Fault::changes_cluster);
}

}  // namespace

void warn_of_outsider(const Context& context, NodeId node, measure::Finding finding,
                      measure::Programs& found) {
  finding.text = fmt::format("node {} {}, and stays outside: {}", node,
                             context.history.lives().of(node).novelty, finding.text);
  finding.flaw = kStaysOutside;
  warn(context, kOutsiders, finding, found);
}

void warn_of_power(const Context& context, NodeId node, measure::Finding finding, measure::Programs& found) {
  const auto& losses = context.history.lives().of(node).losses;
  // A version is taken by the first loss after its write, and a start by the last one before it.
  auto loss = finding.version == 0
                  ? losses.end()
                  : losses.lower_bound(
                        context.history.holdings().write(static_cast<Slot>(finding.version - 1)).asked);
  if (loss == losses.end()) loss = std::prev(losses.upper_bound(std::max(finding.at, losses.begin()->first)));
  finding.text = fmt::format("node {} lost power at {}, and with it {}. {}", node, shown_time(loss->first),
                             loss->second, capitalized(finding.text));
  finding.flaw = kNotSynced;
  warn(context, kUnsynced, finding, found);
}

bool warn_if_excused(const Context& context, const measure::Finding& finding, measure::Programs& found) {
  for (NodeId node = 0; node < context.history.nodes(); ++node) {
    const history::Lives::Life& life = context.history.lives().of(node);
    if (life.losses.empty() && !life.may_stay_outside) continue;
    (!life.losses.empty() ? warn_of_power : warn_of_outsider)(context, node, finding, found);
    return true;
  }
  return false;
}

Kind changes() {
  static constexpr std::string_view kNoChange = "no fault changes the cluster";
  const auto mends = [](Figure figure) {
    figure.may_mend = true;
    figure.none = kNoChange;
    return figure;
  };
  return {
      .name = "changes",
      .figures =
          {wished(kOverdue, "nodes that were asked to leave, and outlasted the grace",
                  "Node {node} does not leave", kNoChange),
           mends(wished(kBehind,
                        "new or emptied nodes that never exchange the versions from before they were members",
                        "Node {node} lacks older versions")),
           mends(wished(kOutsiders,
                        "what goes wrong since a node stays outside after a new address or an empty folder",
                        "A node stays outside")),
           mends(wished(kUnsynced, "versions and starts that only a loss of power takes",
                        "A loss of power takes too much"))},
      .applies = changes_cluster,
      .make = make<Changes>};
}

}  // namespace hearsay::checks
