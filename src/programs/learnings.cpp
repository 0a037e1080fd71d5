#include "programs/learnings.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "run/finish.hpp"
#include "workload/kinds.hpp"

namespace hearsay::programs {
namespace {

/// The faults healed at `healed`; kNever: not needed. The run ends at `end`.
void tell_learnings(const Spread& spread, Tick healed, Tick end, measure::Ledger& ledger,
                    run::Observer& observer, EventLog& events) {
  using Kind = measure::Event::Kind;
  const auto add_event = [&](Slot slot, NodeId from, NodeId node, Tick at) {
    events.add({.at = at,
                .kind = Kind::learn,
                .version = ledger.version(slot),
                .from = from,
                .to = node,
                .left = at});
  };
  Slot before_heal = 0;
  for (Slot slot = 0; slot < spread.entries.size(); ++slot) {
    const Tick published = ledger.record(slot).published;
    if (spread.acknowledged[slot]) add_event(slot, kInitiator, spread.entries[slot], published);
    if (published <= healed) ++before_heal;
    // Recovery does not wait for a version that is not judged: it counts as over before any fault began.
    if (!spread.acknowledged[slot] && healed != kNever) ledger.settle(slot, -1);
  }
  for (const auto& [at, slot, node, from, earliest] : spread.learnings) {
    if (from != kInitiator || !spread.acknowledged[slot]) add_event(slot, from, node, at);
    if (healed <= at) ledger.healed(std::exchange(healed, kNever), before_heal);
    const bool commits = ledger.learned(slot, node, at);
    observer.learned(ledger.version(slot), at, ledger.holders(slot), commits);
    if (commits) events.add({.at = at, .kind = Kind::commit, .version = ledger.version(slot)});
  }
  if (healed <= end) ledger.healed(healed, before_heal);
}

/// A read shows only that a node learned a version some time since its last read. So this gives each version
/// the earliest time at which it may have committed within `deadline`. Returns the most by which a latency
/// may be too long.
Duration add_doubt(const Spread& spread, Duration deadline, std::vector<measure::VersionRecord>& versions) {
  std::vector<Tick> earliest(spread.entries.size());
  for (const Learning& learning : spread.learnings)
    earliest[learning.slot] = std::max(earliest[learning.slot], learning.earliest);
  Duration precision = 0;
  for (measure::VersionRecord& version : versions) {
    const Tick least = earliest[static_cast<Slot>(version.version - 1)];
    const bool is_everywhere = version.required > 0 && version.holding == version.required;
    if (!is_everywhere || least >= version.last_learned || least > version.published + deadline) continue;
    version.earliest = least;
    precision = std::max(precision, version.last_learned - least);
  }
  return precision;
}

}  // namespace

Spread spread_of(const scenario::Scenario& scenario, const history::History& history) {
  const history::Holdings& holdings = history.holdings();
  const std::vector<NodeId> witnesses = history.witnesses();
  Spread spread = {.share_fate = workload::kind_of(scenario).is_sum() || holdings.share_messages() ||
                                 (history.nodes() > 1 && !holdings.hints_fit())};
  for (Slot slot = 0; slot < holdings.versions(); ++slot) {
    spread.acknowledged.push_back(holdings.is_acknowledged(slot) &&
                                  holdings.lack_of(slot, witnesses).is_judged());
    spread.entries.push_back(holdings.write(slot).node);
    for (const NodeId node : witnesses)
      if (const history::Holdings::Trail& own = holdings.trail(slot, node); own.held)
        spread.learnings.push_back({own.seen, slot, node, holdings.teller(slot, node), own.unseen});
  }
  std::ranges::sort(spread.learnings);
  return spread;
}

measure::Outcome outcome_of(const scenario::Scenario& scenario, const Spread& spread, const Books& books,
                            Tick end, bool interrupted, measure::Programs found) {
  tell_learnings(spread, run::heal_of(scenario), end, books.ledger, books.observer, books.events);
  measure::Outcome outcome = run::finish(scenario, books.network, books.ledger, end, interrupted);
  std::erase_if(outcome.versions, [&](const measure::VersionRecord& version) {
    return found.cut_short || !spread.acknowledged[static_cast<Slot>(version.version - 1)];
  });
  found.precision = add_doubt(spread, scenario.publish.deadline, outcome.versions);
  if (outcome.recovery) outcome.recovery->late = found.precision;
  if (spread.share_fate) outcome.unit = measure::Unit::run;
  for (measure::VersionRecord& version : outcome.versions) {
    if (version.never_entered()) version.learnings = 1;  // the node that acknowledged it has lost it
    version.unsure |= found.busy;
  }
  outcome.programs = std::move(found);
  books.events.tell();
  return outcome;
}

}  // namespace hearsay::programs
