#include "faults/heal.hpp"

#include <algorithm>
#include <memory>
#include <vector>

#include "base/bits.hpp"
#include "faults/kinds.hpp"
#include "faults/restarts.hpp"
#include "faults/wording.hpp"

namespace hearsay::faults {
namespace {

/// A stand-in for the cluster in `last_restart`. It only tracks which nodes are down.
class Nodes final : public NodeControl {
 public:
  explicit Nodes(NodeId nodes) : down_(nodes) {}

  bool is_up(NodeId node) const override { return !down_.test(node); }
  bool kill(NodeId node, bool) override {
    if (!is_up(node)) return false;
    down_.set(node);
    return true;
  }
  bool restart(NodeId node) override {
    down_.clear(node);
    return true;
  }
  void pause(NodeId) override {}
  void resume(NodeId) override {}
  void slow(NodeId, Slowdown&) override {}
  void unslow(NodeId, Slowdown&) override {}
  void skew(NodeId, double) override {}
  void unskew(NodeId, double) override {}

 private:
  BitSet down_;
};

bool restarts_nodes(const scenario::Fault& rule) { return rule.has(kRestart) || rule.ramps(kRestart); }

/// Returns when the fault's window closes, or nothing if the fault never heals.
std::optional<Tick> closing(const scenario::Fault& rule) {
  const bool lasting = is_lasting(rule);
  const bool closes = lasting ? rule.window.length != kNever : restarts_nodes(rule);
  if (!closes || rule.window.every != 0) return {};
  return rule.window.at + (lasting ? rule.window.length : 0);
}

/// Simulates the node faults, and returns when the last node is restarted by a fault that heals. If that is
/// after the end of the run, returns some time after that end. All node faults are simulated together, since
/// a fault cannot take down a node that another one keeps down.
Tick last_restart(const scenario::Scenario& scenario) {
  std::vector<std::unique_ptr<NodeFault>> all;
  std::vector<const NodeFault*> healing;
  for (const scenario::Fault& rule : scenario.faults) {
    // Skip faults that select nodes by role, since roles are only known during the run.
    if (kind_of(rule).on_nodes == nullptr || !scenario::roles_in(rule).empty()) continue;
    all.push_back(kind_of(rule).on_nodes(context_of(rule, scenario.seed, scenario.cluster.nodes)));
    if (all.back()->is_off())
      all.pop_back();
    else if (restarts_nodes(rule) && closing(rule))
      healing.push_back(all.back().get());
  }
  const auto next_of = [](const auto& faults) {
    Tick next = kNever;
    for (const auto& fault : faults) next = std::min(next, fault->next());
    return next;
  };
  Nodes nodes(scenario.cluster.nodes);
  Tick last = 0;
  while (next_of(healing) != kNever) {
    last = next_of(healing);
    if (last > scenario::last_deadline(scenario)) break;
    const Tick at = next_of(all);
    for (const auto& fault : all) fault->heal(at, nodes);
    for (const auto& fault : all) fault->act(at, nodes);
    for (const auto& fault : all) fault->observe_nodes(at, nodes);
  }
  return last;
}

}  // namespace

std::optional<Outage> outage(const scenario::Scenario& scenario) {
  std::optional<Outage> outage;
  for (const scenario::Fault& rule : scenario.faults) {
    const std::optional<Tick> closed = closing(rule);
    if (!closed) continue;
    if (!outage) outage = {rule.window.at, last_restart(scenario)};
    outage = {std::min(outage->begins, rule.window.at), std::max(outage->heals, *closed)};
  }
  return outage;
}

bool has_no_end(const scenario::Fault& fault) {
  return is_lasting(fault) && (fault.window.length == kNever || fault.window.every != 0);
}

namespace {

/// Whether the fault lets nothing through while it is open: it drops or corrupts 100% of the messages, or
/// `Kind::blocks` is set for its kind, as for a partition.
bool blocks_all(const scenario::Fault& fault) {
  const double probability = fault.has("probability")                   ? fault.get<double>("probability")
                             : fault.ramp && fault.ramps("probability") ? fault.ramp->to
                                                                        : 0;
  const bool destroys_all = probability >= 1 && !fault.limit && !fault.traits().is_selective &&
                            (fault.may_drop() || fault.effect == Effect::damages);
  return destroys_all || kind_of(fault).blocks;
}

bool is_endless_and_mild(const scenario::Fault& fault) {
  return is_lasting(fault) && fault.window.length == kNever && !blocks_all(fault);
}

}  // namespace

bool still_cuts_off(const scenario::Fault& fault, const scenario::Scenario& scenario, Tick at) {
  if (!is_lasting(fault) || (fault.window.every == 0 && !fault.window.open(at)) || !blocks_all(fault))
    return false;
  if (scenario.programs.server && scenario::names_initiator(fault)) return false;
  if (fault.effect == Effect::separates) return !cuts_without_splitting(fault, scenario);
  using Chosen = scenario::Selector::Kind;
  return !fault.spares_a_protocol() && (fault.from.kind == Chosen::all || fault.to.kind == Chosen::all);
}

bool is_steady(const scenario::Fault& fault, const scenario::Scenario& scenario) {
  Tick round_began = -1;
  Tick round_ends = kNever;
  for (const scenario::Fault& other : scenario.faults) {
    if (other.effect != Effect::settles) continue;
    if (other.window.at < fault.window.at)
      round_began = std::max(round_began, other.window.at);
    else
      round_ends = std::min(round_ends, other.window.at);
  }
  const auto starts_the_clock = [&](const scenario::Fault& other) {
    return other.effect != Effect::settles && other.window.at > round_began &&
           other.window.at <= round_ends && !is_endless_and_mild(other);
  };
  return is_endless_and_mild(fault) &&
         (round_ends == kNever || std::ranges::any_of(scenario.faults, starts_the_clock));
}

}  // namespace hearsay::faults
