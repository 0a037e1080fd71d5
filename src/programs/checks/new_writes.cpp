#include "programs/checks/new_writes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/shown.hpp"
#include "programs/checks/flaws.hpp"

namespace hearsay::checks {
namespace {

/// In a map, a write may also lose against an older one.
std::vector<measure::Symptom> symptoms_of_a_miss(const scenario::Scenario& scenario) {
  if (scenario::is_map(scenario)) return {measure::Symptom::lack, measure::Symptom::order};
  return {measure::Symptom::lack};
}

class NewWrites final : public Check {
 public:
  explicit NewWrites(const Context& context)
      : scenario_(context.scenario), history_(context.history), arrivals_(history_.arrivals()) {}

  void observe(const history::Record& record) override {
    if (const auto* calm = std::get_if<history::CalmMisses>(&record)) calm_ = calm->misses;
    if (const auto* wait = std::get_if<history::ArrivalWait>(&record)) began_ = std::min(began_, wait->at);
    if (const auto* step = std::get_if<history::Step>(&record)) now_ = step->at;
  }

  void finish(measure::Programs& found) const override {
    if (found.cut_short) return found.cannot_judge(kUndelivered, "\"budget\" in [clients] cut a run short");
    if (!scenario_.programs.server) return judge_versions(found);
    if (!arrivals_.wait()) return found.cannot_judge(kUndelivered, "clients did not wait for new writes");
    std::map<NodeId, std::vector<NodeId>> readers;
    for (const auto& [writer, reader] : arrivals_.misses())
      if (arrivals_.taken(writer) < arrivals_.enough())
        found.cannot_judge(kUndelivered, fmt::format("node {} took too few new writes", writer));
      else if (!scenario_.faults.empty() && !calm_)
        found.cannot_judge(kUndelivered, "this run was not held against one without faults");
      else if (is_wrong(writer, reader))
        readers[writer].push_back(reader);
      else if (calm_ && !calm_->contains({writer, reader}) &&
               arrivals_.misses().size() > calm_misses_in_wait())
        found.cannot_judge(kUndelivered, fmt::format("new writes of node {} do not reach node {}, but one of "
                                                     "them may have taken the role of a node that is gone",
                                                     writer, reader));
      else if (calm_ && calm_->contains({writer, reader}) && is_cut_off(writer, reader))
        found.cannot_judge(
            kUndelivered,
            fmt::format("even without faults, new writes of node {} do not reach node {}", writer, reader));
    for (const auto& [writer, its_readers] : readers)
      found.add(kUndelivered, finding_of(writer, its_readers));
    note_gaps(found);
  }

 private:
  bool shows_any(NodeId reader) const {
    for (NodeId writer = 0; writer < history_.nodes(); ++writer)
      if (arrivals_.reached(writer).contains(reader)) return true;
    return false;
  }

  /// Counts the misses without faults among the nodes that this run awaits.
  std::size_t calm_misses_in_wait() const {
    const std::set<NodeId>& nodes = arrivals_.wait().value().nodes;
    return static_cast<std::size_t>(std::ranges::count_if(calm_.value(), [&](const auto& each) {
      return nodes.contains(each.first) && nodes.contains(each.second);
    }));
  }

  bool is_cut_off(NodeId writer, NodeId reader) const {
    return arrivals_.reached(writer).empty() || !shows_any(reader);
  }

  /// A program may keep some writes from some nodes by design, and faults may swap the roles of those nodes.
  bool is_wrong(NodeId writer, NodeId reader) const {
    if (!calm_) return is_cut_off(writer, reader);
    return !calm_->contains({writer, reader}) && arrivals_.misses().size() > calm_->size();
  }

  void note_gaps(measure::Programs& found) const {
    bool has_arrivals = false;
    for (NodeId node = 0; node < history_.nodes(); ++node) {
      has_arrivals |= !arrivals_.reached(node).empty();
      if (history_.is_up(node) && !arrivals_.wait().value().nodes.contains(node))
        found.cannot_judge(kUndelivered, fmt::format("node {} has an excuse or another finding", node));
    }
    if (!has_arrivals) found.cannot_judge(kUndelivered, "no node showed a new write of another one");
  }

  /// Any node may have had to pass the writes on, so the excuse of any node applies.
  measure::Finding finding_of(NodeId writer, const std::vector<NodeId>& readers) const {
    measure::Finding finding = {
        .text = fmt::format(
            "new writes do not arrive: node {} acknowledged {} from {} to {}, while no fault acted, "
            "and {} showed none of them{}",
            writer, shown_count(arrivals_.taken(writer), "write"), shown_time(began_), shown_time(now_),
            nodes_in_words(readers), calm_ ? ". Without faults, they arrive" : ""),
        .flaw = kNeverDelivers,
        .node = writer,
        .scope = {symptoms_of_a_miss(scenario_), {{kInitiator}}, began_, now_}};
    if (history_.is_any_down() &&
        !history_.islands_since(began_).empty())  // The dead node may have been a relay.
      finding.scope.symptoms.push_back(measure::Symptom::refusal);
    // If lost versions fail, or are known, a node that lacks them has this failure already.
    finding.part_of = {kMissing, readers.front()};
    return calm_ ? finding : without_faults(finding);
  }

  /// Releases before 0.7 named this by a lost version.
  static measure::Finding without_faults(measure::Finding finding) {
    finding.old_signatures = {"lost-version", "lost-version, without faults"};
    finding.needs_a_fault = false;
    return finding;
  }

  /// Nobody reads a Maelstrom program after its last read. So only a run without faults is judged, by its
  /// versions.
  void judge_versions(measure::Programs& found) const {
    constexpr std::uint32_t kSeveral = 5;
    const history::Holdings& holdings = history_.holdings();
    if (!scenario_.faults.empty() || history_.witnesses().size() < 2)
      return found.cannot_judge(kUndelivered,
                                "for a Maelstrom program, this needs several nodes and no faults");
    std::map<NodeId, std::uint32_t> taken;
    std::set<NodeId> heard;
    for (Slot slot = 0; slot < holdings.versions(); ++slot) {
      const NodeId writer = holdings.write(slot).node;
      taken[writer] += holdings.is_acknowledged(slot) ? 1U : 0U;
      for (NodeId node = 0; node < holdings.nodes(); ++node)
        if (node != writer && holdings.trail(slot, node).seen != kNever) heard.insert(writer);
    }
    for (const auto& [writer, count] : taken)
      if (count < kSeveral && !heard.contains(writer))
        found.cannot_judge(kUndelivered, fmt::format("node {} took too few writes", writer));
      else if (!heard.contains(writer))
        found.add(kUndelivered,
                  without_faults(
                      {.text = fmt::format("node {} acknowledged {}, and no other node shows any of them",
                                           writer, shown_count(count, "write")),
                       .flaw = kNeverDelivers,
                       .node = writer}));
  }

  const scenario::Scenario& scenario_;
  const history::History& history_;
  const history::Arrivals& arrivals_;
  std::optional<history::Misses> calm_;
  Tick began_ = kNever;
  Tick now_ = 0;
};

}  // namespace

std::set<NodeId> nodes_to_await(const Context& context) {
  const history::History& history = context.history;
  std::set<NodeId> nodes;
  for (NodeId node = 0; node < history.nodes(); ++node)
    if (history.is_up(node)) nodes.insert(node);
  for (const measure::Finding& finding : context.found.findings) {
    const measure::Scope& scope = finding.scope;
    if (scope.symptoms.front() == measure::Symptom::belief || finding.flaw.kind == kReadUnanswered.kind)
      nodes.erase(scope.sides.empty() ? finding.node : scope.sides.front().front());
  }
  for (const history::Excuse& excuse : history.excuses().all())
    if (excuse.until == kNever && excuse.explains(symptoms_of_a_miss(context.scenario).back())) {
      if (!excuse.node) return {};
      nodes.erase(*excuse.node);
    }
  return nodes;
}

Kind new_writes() {
  return {.name = "new writes",
          .figures =
              {{.name = kUndelivered,
                .meaning =
                    "nodes whose new writes never reach some other node after the faults; try fails on them",
                .zero = Figure::Zero::wished,
                .may_mend = true,
                .title = "New writes of node {node} do not arrive",
                .none = "this needs \"write\" and \"read\" in [nodes], and versions",
                .is_optional = true}},
          .applies =
              [](const scenario::Scenario& scenario) {
                return scenario::has_last_writes(scenario) &&
                       (scenario.programs.server || expectation_on(kUndelivered, scenario) != nullptr);
              },
          .make = make<NewWrites>,
          .subject = "that new writes arrive"};
}

}  // namespace hearsay::checks
