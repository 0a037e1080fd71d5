#include "checks/judging/in_memory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

std::optional<NodeId> node_without_files(const history::History& history, const metrics::Finding& finding) {
  const history::ObservedVersions& observed = history.observed_versions();
  const auto index = static_cast<VersionIndex>(finding.version - 1);
  for (NodeId node = 0; node < history.nodes(); ++node) {
    const history::ObservedVersions::Trail& trail = observed.trail(index, node);
    const bool has_lost_it =
        trail.killed != kNever && !(history.is_up(node) && observed.is_shown_since_kill(index, node));
    if (has_lost_it && !history.lifecycles().last_end(node).has_files) return node;
  }
  return {};
}

}  // namespace

void advise_on_memory(const Context& context, std::span<metrics::Finding> findings) {
  const scenario::ProgramConfig& programs = context.scenario.programs;
  if (!programs.durable || programs.owned) return;
  for (metrics::Finding& finding : findings) {
    const bool is_about_write =
        std::ranges::count(std::array{kGone, kMissing, kDiverged, kUndone}, finding.metric) > 0;
    const std::optional<NodeId> node =
        is_about_write && finding.version > 0 ? node_without_files(context.history, finding) : std::nullopt;
    if (node)
      finding.text += fmt::format(
          ". Node {} had written nothing to its data directory. If the program keeps its data in memory, set "
          "durable = false in [nodes]; {}",
          *node, scenario::kOtherKindsOfProgram);
  }
}

}  // namespace hearsay::checks
