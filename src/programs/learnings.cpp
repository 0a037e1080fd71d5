#include "programs/learnings.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::programs {

void tell_learnings(const workload::Spread& spread, Tick healed, Tick end, measure::Ledger& ledger,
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

Duration add_doubt(const workload::Spread& spread, Duration deadline,
                   std::vector<measure::VersionRecord>& versions) {
  std::vector<Tick> earliest(spread.entries.size());
  for (const workload::Learning& learning : spread.learnings)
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

}  // namespace hearsay::programs
