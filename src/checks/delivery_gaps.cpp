#include "checks/delivery_gaps.hpp"

#include <fmt/format.h>

#include <optional>

#include "base/formatting.hpp"

namespace hearsay::checks {

void DeliveryGaps::add(VersionIndex index, bool has_finding) {
  const history::ObservedVersions& observed = history_.observed_versions();
  bool is_shown = false;
  std::optional<NodeId> missing;
  std::optional<NodeId> unseen;
  for (NodeId node = 0; node < history_.nodes(); ++node) {
    if (!history_.serves_versions(node)) continue;
    const Tick unobserved_until = observed.holder(node).unobserved_until;
    if (observed.is_shown_since_kill(index, node))
      is_shown = true;
    else if (observed.trail(index, node).held || observed.write(index).asked < unobserved_until)
      unseen = unseen.value_or(node);
    else
      missing = missing.value_or(node);
  }
  if (!is_shown && !unseen) {
    if (!has_finding) lost_.add([&] { return fmt::format("no running node has write {}", index + 1); });
    return maybe_missing_.add([&] { return fmt::format("write {} counts as gone", index + 1); });
  }
  if (!is_shown) maybe_lost_.add([&] { return why_unobserved(*unseen); });
  if (has_finding) return;
  if (missing)
    missing_.add([&] { return fmt::format("node {} lacks write {}", *missing, index + 1); });
  else if (unseen)
    maybe_missing_.add([&] { return why_unobserved(*unseen); });
}

std::string DeliveryGaps::why_unobserved(NodeId node) const {
  const history::ObservedVersions::Holder& holder = history_.observed_versions().holder(node);
  if (holder.unobserved_until == kNever) return fmt::format("node {} could not be read at the end", node);
  const Tick started = history_.lifecycles().of(node).started;
  return fmt::format("node {} {} at {}, and only a \"read\" with \"every\" shows what it had by then", node,
                     started > 0 ? "started" : "lost its subscription",
                     format_time(started > 0 ? started : holder.unobserved_until));
}

void DeliveryGaps::report(metrics::ProgramResult& run_result) const {
  for (const GapCount* each : {&lost_, &maybe_lost_, &missing_, &maybe_missing_}) each->report(run_result);
}

}  // namespace hearsay::checks
