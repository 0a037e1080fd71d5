#include "discovery/compose_draft.hpp"

#include <fmt/format.h>

#include "discovery/drafted_requests.hpp"
#include "discovery/drafting/observed.hpp"
#include "discovery/fault_free_run.hpp"
#include "discovery/services.hpp"
#include "runner/interrupt.hpp"
#include "scenario/groups.hpp"
#include "scenario/toml.hpp"
#include "scenario/written.hpp"

namespace hearsay::discovery {
namespace {

constexpr std::string_view kOfCompose =
    R"(# A description for Hearsay. Each service of the compose file is a group of nodes.
#     {0} run {1}
#     {0} try {1}
extends = {2}

# services.grafana = false                 # leaves a service out
# services.web = {{ member = false }}        # gives one service its own keys of [nodes]

[nodes]
{3}
# [[fault]]                                # `try` generates its own faults
# kind = "kill"
# nodes = {4}
# at = "5s"
# restart_after = "20s"
)";

/// Finds working requests for the services of a compose file, by observing a short run. That run starts only
/// the first three nodes, so if any of them is not a cluster member, the requests are only guessed.
DraftedRequests requests_of_services(runner::Runner& runner, const scenario::Scenario& scenario) {
  bool can_probe = scenario.cluster.nodes >= drafting::kNodes;
  for (NodeId node = 0; can_probe && node < drafting::kNodes; ++node)
    can_probe = scenario::server_of(scenario.programs, node).is_member;
  const drafting::InitialProbe seen =
      can_probe ? drafting::second_probe(scenario.programs, runner::interrupted) : drafting::InitialProbe();
  const auto why_not = [&](const DraftedRequests& requests, std::string_view faults) {
    scenario::Table tree = *scenario.written;
    scenario::merge_nodes(
        tree.table_at("nodes"),
        scenario::parse_toml(requests.headers + requests.versions + requests.members, "the draft"));
    return try_description(runner, without_faults(tree).append(faults), {"nodes.start_within=2m"});
  };
  if (seen.talks) return tried_requests(scenario.programs, seen, 0, why_not, true);
  DraftedRequests guessed = guessed_requests(seen, 0);
  return {.members = guessed.members,
          .remarks =
              "to find requests, the first three containers must be members that talk to each other; write "
              "\"members\" yourself\n"};
}

}  // namespace

DescriptionDraft draft_for_compose(runner::Runner& runner, const scenario::Scenario& scenario,
                                   const std::filesystem::path& base, const DraftNames& names) {
  const DraftedRequests requests =
      scenario.programs.server.value().members
          ? DraftedRequests{.members =
                                "# Hearsay knows this server, and how to ask it. Requests that you write "
                                "here replace all of its own.\n"}
          : requests_of_services(runner, scenario);
  return {fmt::format(kOfCompose, names.hearsay, names.file, scenario::toml_string(base.string()),
                      requests.headers + requests.members + requests.versions,
                      scenario::toml_string(scenario.programs.groups.front().name)),
          requests.remarks};
}

}  // namespace hearsay::discovery
