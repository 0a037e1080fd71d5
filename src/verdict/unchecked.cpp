#include "verdict/unchecked.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/units.hpp"
#include "scenario/keys.hpp"

namespace hearsay::verdict {
namespace {

constexpr NodeId kMaxCheckedNodes = 30;
constexpr double kMaxCheckedLoss = 0.45;
constexpr double kMaxCheckedUdpLoss = 0.6;
constexpr Duration kMaxCheckedLatency = 100 * kMillisecond;
constexpr std::uint64_t kMaxCheckedSize = 400;

/// Returns the share of messages over `protocol` ("udp" or "tcp") that is lost if all faults that drop
/// uniformly are active at their highest probability.
double worst_loss(const scenario::Scenario& scenario, std::string_view protocol) {
  double arrives = 1;
  for (const scenario::Fault& fault : scenario.faults) {
    if (!fault.drops_uniformly() || (fault.spares_a_protocol() && fault.protocol != protocol)) continue;
    arrives *=
        1 - (fault.ramp ? std::max(fault.ramp->from, fault.ramp->to) : fault.traits().probability.value());
  }
  return 1 - arrives - 1e-9;  // Rounding errors must not push the loss over a limit.
}

/// Whether a partition splits all nodes into exactly two sides, and cuts both directions.
bool is_plain_partition(const scenario::Fault& fault, NodeId nodes) {
  const auto named = [](const scenario::Selector& side) {
    NodeId count = side.count;
    for (const scenario::NodeRange& range : side.ranges) count += range.last - range.first + 1;
    return count;
  };
  const auto pairs = fault.traits().sides;
  const auto& [a, b] = pairs.front();
  const bool covers_all = b.kind == scenario::Selector::Kind::all || named(a) + named(b) == nodes;
  return !fault.traits().is_one_way && pairs.size() == 1 && covers_all;
}

bool has_slow_links(const scenario::NetworkConfig& network) {
  const auto is_slow = [](const DurationModel& latency) {
    return RandomDuration(latency).of(std::uint32_t{1} << 31) > kMaxCheckedLatency;  // The median latency.
  };
  return (network.latency && is_slow(*network.latency)) ||
         std::ranges::any_of(network.groups, is_slow, &scenario::LatencyGroup::latency);
}

}  // namespace

void SimulationCaveats::add(const scenario::Scenario& scenario) {
  if (scenario.gossip.protocol != "memberlist" || !scenario.programs.command.empty()) return;
  const auto because = [this](bool holds, const std::string& reason) {
    if (holds && !std::ranges::contains(reasons, reason)) reasons.push_back(reason);
  };
  because(
      worst_loss(scenario, "tcp") > kMaxCheckedLoss,
      fmt::format("loss above {}, where real nodes declare each other dead", format_share(kMaxCheckedLoss)));
  because(worst_loss(scenario, "udp") > kMaxCheckedUdpLoss,
          fmt::format("loss of UDP above {}", format_share(kMaxCheckedUdpLoss)));
  for (const scenario::Fault& fault : scenario.faults)
    if (fault.effect == scenario::Effect::separates)
      because(!is_plain_partition(fault, scenario.cluster.nodes),
              "a partition that does not split all nodes in two");
    else if (fault.effect == scenario::Effect::stops && !fault.traits().strikes_at_random)
      because(fault.traits().downtime.has_value(), "nodes that start again");
    else
      because(!fault.drops_uniformly(), "faults of kind " + fault.kind);
  because(scenario.cluster.nodes > kMaxCheckedNodes, fmt::format("more than {} nodes", kMaxCheckedNodes));
  because(has_slow_links(scenario.network), "latency above " + format_duration(kMaxCheckedLatency));
  because(scenario.gossip.get<std::uint64_t>("size") > kMaxCheckedSize,
          fmt::format("versions above {} bytes", kMaxCheckedSize));
  command = "hearsay try serf";
  if (!scenario.written) return;
  for (const auto& [key, value] : scenario::keys_of(*scenario.written)) {
    if (key == "gossip.like") {
      because(value != "serf-lan", "the preset " + value);
      if (value == "consul") command = "hearsay try consul";
    } else {
      because(key.starts_with("gossip.") && key != "gossip.protocol" && key != "gossip.size",
              "your own " + key);
    }
  }
}

std::string SimulationCaveats::text() const {
  if (reasons.empty()) return "";
  return fmt::format(
      "This built-in protocol was not checked against the real program for: {}. To test the real one: {}",
      fmt::join(reasons, "; "), command);
}

SimulationCaveats unchecked(const scenario::Scenario& scenario) {
  SimulationCaveats found;
  found.add(scenario);
  return found;
}

}  // namespace hearsay::verdict
