#include "checks/forgetting.hpp"

#include <set>

namespace hearsay::checks {

Forgetting forgetting_in(const scenario::Scenario& scenario, const history::History& history) {
  if (!history.has_any_gone_down()) return Forgetting::none;
  const history::ObservedVersions& observed = history.observed_versions();
  Forgetting most = Forgetting::none;
  std::set<std::uint32_t> later_keys;
  for (VersionIndex index = observed.versions(); index-- > 0;) {
    const history::ObservedVersions::Write& write = observed.write(index);
    const bool is_replaced =
        scenario::is_map(scenario) && (!later_keys.insert(write.key).second || write.deletes);
    for (NodeId node = 0; node < observed.nodes(); ++node) {
      const history::ObservedVersions::Trail& own = observed.trail(index, node);
      if (own.had == kNever || history.outages().absence(node, own.had) == nullptr) continue;
      most = Forgetting::possible;
      // If the node has shown the write since its restart, the restart did not lose it.
      const bool was_shown_again = own.kept != kNever && own.kept >= history.lifecycles().of(node).started;
      if (!own.held && !was_shown_again && !is_replaced && history.serves_versions(node) &&
          history.required_writes().requirement_of(index, node) != history::Requirement::none)
        return Forgetting::seen;
    }
  }
  return most;
}

}  // namespace hearsay::checks
