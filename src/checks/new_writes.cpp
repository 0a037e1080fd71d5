#include "checks/new_writes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/formatting.hpp"
#include "base/units.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/shortfall.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "checks/unobserved.hpp"

namespace hearsay::checks {
namespace {

/// Returns the symptoms of a new write that does not arrive. In a map, the write may also have lost a
/// conflict with an older one.
std::vector<metrics::Symptom> symptoms_of_a_miss(const scenario::Scenario& scenario) {
  if (scenario::is_map(scenario)) return {metrics::Symptom::missing_data, metrics::Symptom::order};
  return {metrics::Symptom::missing_data};
}

class NewWrites final : public Check {
 public:
  explicit NewWrites(const Context& context) : Check(context), arrivals_(history_.arrivals()) {}

  void observe(const history::HistoryEvent& record) override {
    if (const auto* fault_free = std::get_if<history::FaultFreeWrites>(&record)) fault_free_ = *fault_free;
    if (const auto* wait = std::get_if<history::ArrivalWait>(&record)) began_ = std::min(began_, wait->at);
    if (const auto* step = std::get_if<history::InstantEnd>(&record)) now_ = step->at;
  }

  void finish(metrics::ProgramResult& run_result) const override {
    if (run_result.cut_short) return run_result.cannot_evaluate(kUndelivered, why_cut_short(run_result));
    if (!scenario_.programs.server) return evaluate_versions(run_result);
    if (!arrivals_.wait())
      return run_result.cannot_evaluate(kUndelivered, "clients did not wait for new writes");
    const Shortfall shortfall = shortfall_of(scenario_, arrivals_, fault_free_);
    if (!shortfall.wrong.empty() && !scenario_.faults.empty() && !fault_free_)
      return run_result.cannot_evaluate(kUndelivered, "this run was not compared with one without faults");
    std::map<NodeId, std::vector<NodeId>> readers;
    for (const auto& [writer, reader] : shortfall.wrong) readers[writer].push_back(reader);
    for (const auto& [writer, its_readers] : readers)
      run_result.add(kUndelivered, finding_of(writer, its_readers));
    if (readers.empty() && shortfall.lower && fault_free_ && arrivals_.wait()->needs_all)
      run_result.add(kWarning, warning_of(*shortfall.lower));
    if (!readers.empty()) warn_beside_known_loss(run_result);
    for (const NodeId node : shortfall.cut_off)
      run_result.cannot_evaluate(
          kUndelivered,
          fmt::format("node {} is cut off from new writes, but few of them arrive even without faults",
                      node));
    note_gaps(run_result);
    if (readers.empty() && run_result.count_of(kMissing) == 0) flag_lossy_writes(run_result);
  }

 private:
  /// Makes the run inconclusive if new writes are missing, and some are also lost without faults. No fault
  /// caused that loss, and the writes may only be slow. But the scenario promises delivery, so the run must
  /// not pass silently. Maps are skipped, since another write may have overwritten the value.
  void flag_lossy_writes(metrics::ProgramResult& run_result) const {
    if (!fault_free_ || !fault_free_->loses_any || arrivals_.misses().empty() ||
        arrivals_.has_observation_gap() || scenario::is_map(scenario_) || !promises_delivery(scenario_))
      return;
    const auto [writer, reader] = *arrivals_.misses().begin();
    const std::string why = fmt::format(
        "node {} showed {} of {} of node {} after the faults, and some are also lost without faults", reader,
        arrivals_.shown(writer, reader), format_count(arrivals_.taken(writer), "new write"), writer);
    run_result.cannot_evaluate(kUndelivered, why);
    note_unobserved(
        run_result,
        why +
            R"(. If the server may lose writes, add { that = "missing == 0", severity = "warn" } to "expect")");
  }

  void note_gaps(metrics::ProgramResult& run_result) const {
    for (NodeId node = 0; node < history_.nodes(); ++node)
      if (history_.is_up(node) && !arrivals_.wait().value().nodes.contains(node))
        run_result.cannot_evaluate(kUndelivered,
                                   fmt::format("node {} has a tolerated failure or another finding", node));
      else if (arrivals_.misses_from(node) && !arrivals_.has_share(node))
        run_result.cannot_evaluate(kUndelivered, fmt::format("node {} took too few new writes", node));
    if (arrivals_.shares().received.empty())
      run_result.cannot_evaluate(kUndelivered, "no node showed a new write of another one");
  }

  /// Adds a warning if a finding of this check is only the consequence of a lost write that [[known]]
  /// accepts. The finding then does not fail the run, but must stay visible.
  void warn_beside_known_loss(metrics::ProgramResult& run_result) const {
    const EvaluatedFindings evaluated_findings =
        evaluate(scenario_, run_result.findings, history_.tolerances().all());
    const auto hidden = std::ranges::find_if(evaluated_findings.all, [](const EvaluatedFinding& each) {
      return each.spec->name == kUndelivered && each.status == FindingStatus::follows && each.entry.empty();
    });
    if (hidden != evaluated_findings.all.end() && !evaluated_findings.has_new_failure())
      run_result.add(kWarning, hidden->finding);
  }

  /// Returns the nodes and the time that a finding of this check involves, which decide the tolerances that
  /// apply. Any node may have had to relay the writes, so the tolerance of any node applies.
  metrics::FindingScope scope() const {
    metrics::FindingScope made = {symptoms_of_a_miss(scenario_), {{kInitiator}}, began_, now_, true};
    // A node is down and the others are split, so it may have been their relay. With the symptom `refusal`,
    // the tolerance for a dead node applies.
    if (history_.is_any_down() && !history_.islands_since(began_).empty())
      made.symptoms.push_back(metrics::Symptom::refusal);
    return made;
  }

  metrics::Finding warning_of(const Shortfall::LowerShare& lower) const {
    const history::ArrivedShare& now = lower.now;
    const std::string share = rounded_share(now.value);
    return {
        .text = fmt::format(
            "fewer new writes arrive after the faults: from {} to {}, {}. Without faults, that is {}",
            format_time(began_), format_time(now_),
            lower.is_of_reader
                ? fmt::format("node {} showed {} of the writes of an average other node", now.node, share)
                : fmt::format("an average other node showed {} of the writes of node {}", share, now.node),
            rounded_share(lower.without_faults)),
        .kind = kFewerArrive,
        .node = now.node,
        .scope = scope()};
  }

  metrics::Finding finding_of(NodeId writer, const std::vector<NodeId>& readers) const {
    std::uint32_t max = 0;
    for (const NodeId reader : readers) max = std::max(max, arrivals_.shown(writer, reader));
    metrics::Finding finding = {
        .text = fmt::format(
            "new writes do not arrive: node {} acknowledged {} from {} to {}, while no fault acted, "
            "and {} showed {} of them{}",
            writer, format_count(arrivals_.taken(writer), "write"), format_time(began_), format_time(now_),
            nodes_in_words(readers),
            max == 0 ? "none" : fmt::format("{} {}", readers.size() == 1 ? "only" : "at most", max),
            !fault_free_             ? ""
            : fault_free_->loses_any ? ". Without faults, clearly more arrive"
                                     : ". Without faults, they arrive"),
        .kind = kNeverDelivers,
        .node = writer,
        .scope = scope()};
    // If the reader is already reported for missing writes, as a failure or a known bug, this finding is a
    // part of that one.
    finding.part_of.emplace(kMissing, readers.front());
    if (!fault_free_) finding.needs_a_fault = false;
    return finding;
  }

  /// Evaluates a Maelstrom program, which gets no new writes because it is not read after the final read. So
  /// only a run without faults is checked, and the writes of the load are used instead.
  void evaluate_versions(metrics::ProgramResult& run_result) const {
    constexpr std::uint32_t kSeveral = 5;
    if (!scenario_.faults.empty() || history_.readable_nodes().size() < 2)
      return run_result.cannot_evaluate(kUndelivered,
                                        "for a Maelstrom program, this needs several nodes and no faults");
    std::map<NodeId, std::uint32_t> taken;
    std::set<NodeId> heard;
    for (VersionIndex index = 0; index < observed_.versions(); ++index) {
      const NodeId writer = observed_.write(index).node;
      taken[writer] += observed_.is_acknowledged(index) ? 1U : 0U;
      for (NodeId node = 0; node < observed_.nodes(); ++node)
        if (node != writer && observed_.trail(index, node).seen != kNever) heard.insert(writer);
    }
    for (const auto& [writer, count] : taken)
      if (count < kSeveral && !heard.contains(writer))
        run_result.cannot_evaluate(kUndelivered, fmt::format("node {} took too few writes", writer));
      else if (!heard.contains(writer))
        run_result.add(kUndelivered,
                       {.text = fmt::format("node {} acknowledged {}, and no other node shows any of them",
                                            writer, format_count(count, "write")),
                        .kind = kNeverDelivers,
                        .node = writer,
                        .needs_a_fault = false});
  }

  const history::Arrivals& arrivals_;
  std::optional<history::FaultFreeWrites> fault_free_;
  Tick began_ = kNever;
  Tick now_ = 0;
};

}  // namespace

std::set<NodeId> nodes_to_await(const Context& context) {
  const history::History& history = context.history;
  std::set<NodeId> nodes;
  for (NodeId node = 0; node < history.nodes(); ++node)
    if (history.is_up(node)) nodes.insert(node);
  for (const metrics::Finding& finding : context.run_result.findings) {
    const metrics::FindingScope& scope = finding.scope;
    if (scope.symptoms.front() == metrics::Symptom::peer_view || finding.kind.name == kReadUnanswered.name)
      nodes.erase(scope.sides.empty() ? finding.node : scope.sides.front().front());
  }
  // The loop below removes the nodes that an active tolerance covers. It skips the tolerance for a corrupt
  // datagram, since most programs survive one. If writes then do not arrive, a control run tests that
  // tolerance.
  using Cause = history::Tolerance::Cause;
  // The run still waits for a wiped node if only the new writes can show whether it has rejoined.
  const auto is_undecided = [&context](const history::Tolerance& tolerance) {
    return tolerance.cause == Cause::detached_node && !tolerance.has_rejoined &&
           std::ranges::any_of(context.run_result.findings, [&tolerance](const metrics::Finding& each) {
             return each.scope.predates == metrics::FindingScope::Predates::wipe &&
                    each.node == tolerance.node;
           });
  };
  for (const history::Tolerance& tolerance : history.tolerances().all())
    if (tolerance.until == kNever && tolerance.cause != Cause::damage && !is_undecided(tolerance) &&
        (tolerance.cause != Cause::lost_data || !promises_delivery(context.scenario)) &&
        tolerance.explains(symptoms_of_a_miss(context.scenario).back())) {
      if (!tolerance.node) return {};
      nodes.erase(*tolerance.node);
    }
  return nodes;
}

Kind new_writes() {
  return {.name = "new writes",
          .metrics = {{.name = kUndelivered,
                       .meaning = "nodes whose new writes do not arrive after the faults; for a server with "
                                  "faults, it must be 0 by default",
                       .plain = "new writes arrive after the faults",
                       .zero = MetricSpec::Zero::advisory,
                       .may_recover = true,
                       .title = "New writes of node {node} do not arrive",
                       .none = "this needs \"write\" and \"read\" in [nodes], and writes",
                       .is_optional = true}},
          .applies =
              [](const scenario::Scenario& scenario) {
                return scenario::has_last_writes(scenario) &&
                       (scenario.programs.server || expectation_on(kUndelivered, scenario) != nullptr);
              },
          .make = make<NewWrites>,
          .subject = "that new writes arrive",
          .request = "read"};
}

}  // namespace hearsay::checks
