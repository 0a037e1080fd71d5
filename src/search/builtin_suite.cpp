#include "search/builtin_suite.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/units.hpp"

namespace hearsay::search {
namespace {

/// Returns a selector for the nodes from `first` to `last`.
std::string node_range(NodeId first, NodeId last) {
  if (first == last) return fmt::to_string(first);
  return first + 1 == last ? fmt::format("[{}, {}]", first, last) : fmt::format("\"{}..{}\"", first, last);
}

/// Returns the TOML of the fault-free file. Its deadline leaves time for four full state exchanges. If nodes
/// write the versions instead of the initiator (`publish.entries` > 0), only the first half of the nodes do,
/// since no fault of the suite kills those.
std::string fault_free_keys(const scenario::Scenario& scenario, Duration round) {
  const Duration exchange = scenario.gossip.has("exchange") ? scenario.gossip.get<Duration>("exchange") : 0;
  const std::string writers =
      scenario.publish.entries == 0
          ? ""
          : ", writers = " + node_range(0, std::max<NodeId>(scenario.cluster.nodes / 2, 1) - 1);
  return fmt::format(
      "inherit_expect = false\nworld = \"sim\"\ncluster.commit = \"alive\"\n{}"
      "publish = {{ versions = 10, interval = \"{}\", deadline = \"{}\"{} }}\n{}",
      scenario.network.latency ? "" : "network.latency = \"1ms..5ms\"\n", format_duration(3 * round),
      format_duration(std::max(200 * round, 4 * exchange)), writers,
      scenario.faults.empty() ? "" : "fault = []\n");
}

}  // namespace

std::vector<SuiteFile> builtin_suite(const scenario::Scenario& scenario) {
  const NodeId nodes = scenario.cluster.nodes;
  // `round` is the unit of the suite's times, normally one gossip interval. Those times assume that a node
  // forwards a version for five intervals, so the unit grows if `gossip.rounds` is greater.
  const std::uint64_t pushes =
      scenario.gossip.has("rounds") ? scenario.gossip.get<std::uint64_t>("rounds") : 0;
  const Duration round = scenario.gossip.get<Duration>("interval") *
                         std::clamp<Duration>(static_cast<Duration>(pushes + 4) / 5, 1, 100);
  const auto rounds = [round](int count) { return format_duration(count * round); };
  const auto last_part = [nodes](NodeId divisor) {
    return node_range(nodes - std::max<NodeId>(nodes / divisor, 1), nodes - 1);
  };
  const NodeId neighbours = std::clamp<NodeId>(nodes / 2, 1, 3);

  std::vector<SuiteFile> files = {
      {kFaultFreeFile, "No faults. The other scenarios extend this one.", fault_free_keys(scenario, round)}};
  const auto add = [&](const char* file, const char* purpose, const char* name, const std::string& fault,
                       NodeId min_nodes = 1) {
    files.push_back({file, purpose, fmt::format("fault = [{{ name = \"{}\", {} }}]\n", name, fault),
                     nodes >= min_nodes ? "" : fmt::format("it needs {} nodes", min_nodes)});
  };
  add("loss.toml", "One message in five is lost. Nodes must send each version several times.", "loss",
      R"(kind = "drop", probability = "20%")");
  add("heavy-loss.toml", "Most messages are lost. Full exchanges must repair what the rounds have missed.",
      "loss", R"(kind = "drop", probability = "70%")");
  add("slow-links.toml", "Messages arrive late, and out of order.", "slow links",
      fmt::format(R"(kind = "delay", delay = "{}..{}")", format_duration(round / 2), rounds(3)));
  add("copies.toml", "Each message arrives twice. Nodes must not forward it twice.", "copies",
      R"(kind = "duplicate", probability = "100%")");
  add("damaged-news.toml", "One message in ten is corrupted, and must be rejected.", "damaged news",
      R"(kind = "corrupt", probability = "10%")");
  add("dead-links.toml", "One node reaches only a few others. Versions must take other paths.", "dead links",
      fmt::format(R"(kind = "partition", between = [{}, {}])", nodes - 1, node_range(neighbours, nodes - 2)),
      3);
  add("partition.toml",
      "The cluster is split for longer than a version is pushed. Both sides must catch up. "
      "The split holds up clearly fewer than half of the versions, so that p50 is stable.",
      "partition",
      fmt::format(R"(kind = "partition", between = [{}, "*"], at = "{}", for = "{}")",
                  node_range(0, std::max<NodeId>(nodes / 3, 1) - 1), rounds(5), rounds(15)),
      2);
  add("frozen-node.toml", "One node is paused. It must catch up afterwards.", "frozen node",
      fmt::format(R"(kind = "pause", nodes = {}, at = "{}", for = "{}")", nodes - 1, rounds(5), rounds(20)),
      2);
  add("dead-nodes.toml", "Some nodes die. The messages to them are wasted.", "dead nodes",
      fmt::format(R"(kind = "kill", nodes = {}, at = "{}")", last_part(4), rounds(5)), 2);
  add("restart.toml", "Some nodes restart with their state. They must fetch what they have missed.",
      "restart",
      fmt::format(R"(kind = "kill", nodes = {}, at = "{}", restart_after = "{}", state = "keep")",
                  last_part(6), rounds(5), rounds(20)),
      2);
  add("empty-restart.toml", "Some nodes restart empty. They must fetch all versions.", "empty restart",
      fmt::format(R"(kind = "kill", nodes = {}, at = "{}", restart_after = "{}", state = "wipe")",
                  last_part(6), rounds(15), rounds(5)),
      2);
  return files;
}

}  // namespace hearsay::search
