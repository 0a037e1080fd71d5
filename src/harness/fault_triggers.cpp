#include "harness/fault_triggers.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "scenario/fault_times.hpp"

namespace hearsay::harness {
namespace {

/// Returns `count` randomly chosen elements of `nodes`, in ascending order. A `count` of 0 selects all.
std::vector<NodeId> some_of(std::vector<NodeId> nodes, std::uint32_t count, const RandomKey& key) {
  if (count == 0 || count >= nodes.size()) return nodes;
  std::ranges::sort(nodes, {}, [&](NodeId node) { return key.block(node, 0, 0, 0); });
  nodes.resize(count);
  std::ranges::sort(nodes);
  return nodes;
}

/// Returns the last time at which a log line can trigger the fault, or kNever if there is no limit.
Tick last_chance_of(const scenario::Fault& rule) {
  return !rule.when || rule.when->within == kNever ? kNever : rule.window.at + rule.when->within;
}

}  // namespace

void FaultTriggers::replace(const std::vector<scenario::Fault>& faults) {
  triggers_.clear();
  busy_until_ = 0;
  for (const scenario::Fault& rule : faults) {
    if (!scenario::has_trigger(rule)) continue;
    const auto place =
        std::ranges::find(scenario_.faults, rule.name, &scenario::Fault::name) - scenario_.faults.begin();
    Trigger& trigger = triggers_.emplace_back(
        Trigger{rule, static_cast<FaultId>(place + 1), rule.when ? kNever : rule.window.at});
    if (!rule.when) continue;
    trigger.pattern.emplace(rule.when->log);
    trigger.on.emplace(rule.when->on, faults::context_of(rule, scenario_.seed, scenario_.cluster.nodes),
                       "on");
  }
}

void FaultTriggers::on_output(const history::LogLine& line) {
  for (Trigger& trigger : triggers_) {
    if (trigger.due != kNever || line.at < trigger.rule.window.at || line.at > last_chance_of(trigger.rule) ||
        !trigger.on.value().matches(line.node, 0))
      continue;
    const scenario::Pattern& pattern = trigger.pattern.value();
    if (!pattern.is_in(trigger.windows[line.node].add(pattern, line.text))) continue;
    trigger.due = line.at + trigger.rule.when.value().after;
    note_end(trigger.rule, trigger.due);
  }
}

void FaultTriggers::note_end(const scenario::Fault& rule, Tick opens) {
  busy_until_ = std::max(busy_until_, opens + scenario::time_until_done(rule, scenario_.cluster.nodes));
}

Tick FaultTriggers::next() const {
  Tick next = kNever;
  for (const Trigger& trigger : triggers_)
    if (!trigger.has_asked) next = std::min(next, trigger.due);
  return next;
}

bool FaultTriggers::may_open(Tick now, Tick end) const {
  return std::ranges::any_of(triggers_, [&](const Trigger& trigger) {
    return trigger.due == kNever ? now <= last_chance_of(trigger.rule) : trigger.due <= end;
  });
}

/// A repeating fault queries the roles again before each opening, since they may have moved to other nodes.
std::vector<FaultTriggers::Opening> FaultTriggers::take(Tick now, workload::Client& client) {
  std::vector<Opening> openings;
  std::erase_if(triggers_, [&](Trigger& trigger) {
    if (trigger.due > now) return false;
    const std::set<std::string> roles = scenario::roles_in(trigger.rule);
    if (!std::exchange(trigger.has_asked, true))
      for (const std::string& role : roles) client.ask_for(role);
    if (std::ranges::any_of(roles, [&](const std::string& role) { return client.holders(role) == nullptr; }))
      return false;
    if (std::optional<metrics::RunLog::Step> step = step_of(trigger, now, client))
      openings.push_back({*std::move(step), trigger.openings});
    if (trigger.openings++ == 0) note_end(trigger.rule, now);
    const Duration every = trigger.rule.window.every;
    if (roles.empty() || every == 0) return true;
    trigger.due += ((now - trigger.due) / every + 1) * every;
    trigger.has_asked = false;
    return false;
  });
  return openings;
}

/// Resolves the roles in a fault's selectors to nodes. Returns nothing if a selector matches no node.
std::optional<metrics::RunLog::Step> FaultTriggers::step_of(const Trigger& trigger, Tick now,
                                                            const workload::Client& client) const {
  using Kind = scenario::Selector::Kind;
  const scenario::Fault& rule = trigger.rule;
  const faults::Context context = faults::context_of(rule, scenario_.seed, scenario_.cluster.nodes);
  const std::vector<const scenario::Selector*> selectors = scenario::selectors_in(rule);
  metrics::RunLog::Step step = {trigger.fault, now};
  for (std::size_t index = 0; index < selectors.size(); ++index) {
    const scenario::Selector& selector = *selectors[index];
    const bool acts = !rule.role.empty() && &selector == rule.traits().nodes;
    if (selector.kind != Kind::role && !acts) continue;
    faults::NodeSelection written(selector, context, "nodes");
    std::vector<NodeId> nodes;
    for (const auto& [node, owner] :
         *client.holders(selector.kind == Kind::role ? selector.role : rule.role)) {
      const bool fits = selector.kind == Kind::role
                            ? !selector.of || selector.of == owner
                            : selector.kind == Kind::count || written.matches(node, trigger.openings);
      if (fits && (!acts || client.holders(rule.role)->contains(node))) nodes.push_back(node);
    }
    if (nodes.empty()) return {};
    step.chosen[index] =
        some_of(std::move(nodes), selector.count, context.key.with(index).with(trigger.openings));
  }
  return step;
}

}  // namespace hearsay::harness
