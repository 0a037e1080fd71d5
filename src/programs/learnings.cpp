#include "programs/learnings.hpp"

#include <utility>

namespace hearsay::programs {

void tell_learnings(const std::vector<workload::Learning>& learnings, Healing healing,
                    measure::Ledger& ledger, run::Observer& observer, EventLog& events) {
  using Kind = measure::Event::Kind;
  for (const auto& [at, slot, node, from, kept] : learnings) {
    const Version version = ledger.version(slot);
    events.add({.at = at, .kind = Kind::learn, .version = version, .from = from, .to = node, .left = at});
    if (!kept) continue;
    if (healing.at <= at) ledger.healed(std::exchange(healing.at, kNever), healing.before);
    const bool commits = ledger.learned(slot, node, at);
    observer.learned(version, at, ledger.holders(slot), commits);
    if (commits) events.add({.at = at, .kind = Kind::commit, .version = version});
  }
  if (healing.at <= healing.end) ledger.healed(healing.at, healing.before);
}

}  // namespace hearsay::programs
