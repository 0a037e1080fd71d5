#include "sim/theory/commit_chance.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "base/random_duration.hpp"
#include "sim/theory/push_law.hpp"

namespace hearsay::theory {
namespace {

using scenario::Fault;
using scenario::Scenario;
using scenario::Selector;

/// Whether the fault is open and unchanged from the first publish to the end of the run.
bool always(const Fault& fault, const Scenario& scenario) {
  return !fault.spread && fault.window.at <= scenario.publish.time_of(1) && fault.window.length == kNever &&
         !fault.limit && !fault.ramp;
}

bool among_all(const Fault& fault) {
  return fault.from.kind == Selector::Kind::all && fault.to.kind == Selector::Kind::all;
}

/// Returns the probability that the fault drops a message, which is 0 for a delay. Returns nothing if the
/// probability is not the same for all messages, or if the fault has some other effect.
std::optional<double> loss(const Fault& fault, const Scenario& scenario) {
  if (fault.delays_uniformly() && !fault.ramp) return 0;
  if (!fault.drops_uniformly() || fault.ramp) return {};
  const auto probability = fault.get<double>("probability");
  if (probability == 0) return 0;
  const bool takes_responses = fault.has("what") && !fault.is("what", "request");
  return always(fault, scenario) && among_all(fault) && !takes_responses ? std::optional(probability)
                                                                         : std::nullopt;
}

/// Returns the probability that any of the faults drops a message, or nothing if some fault is not supported.
std::optional<double> loss(const Scenario& scenario) {
  double through = 1;
  for (const Fault& fault : scenario.faults) {
    const std::optional<double> taken = loss(fault, scenario);
    if (!taken) return {};
    through *= 1 - *taken;
  }
  return 1 - through;
}

/// The duration that only one draw in a million exceeds.
Duration longest(const DurationModel& model) {
  constexpr std::uint32_t kOneInAMillion = 0xFFFFFFFF - (1U << 12);
  return RandomDuration(model).of(kOneInAMillion);
}

/// The longest time that a message is in flight, with latency and delays together.
Duration longest_path(const Scenario& scenario) {
  Duration latency = longest(scenario.network.latency.value_or(DurationModel{}));
  for (const scenario::LatencyGroup& group : scenario.network.groups)
    latency = std::max(latency, longest(group.latency));
  for (const Fault& fault : scenario.faults)
    if (fault.delays_uniformly()) latency += longest(fault.get<DurationModel>("delay"));
  return latency;
}

/// The parameters of `push`.
struct Push {
  explicit Push(const scenario::GossipConfig& gossip)
      : fanout(static_cast<std::uint32_t>(gossip.get<std::uint64_t>("fanout"))),
        rounds(static_cast<std::uint32_t>(gossip.get<std::uint64_t>("rounds"))),
        interval(gossip.get<Duration>("interval")) {}

  std::uint32_t fanout;
  std::uint32_t rounds;
  Duration interval;
};

/// Whether the deadline is so late that it practically never stops a version from spreading. In each
/// interval, the number of informed nodes grows by the factor 1 + fanout * (1 - loss). Three times the time
/// to reach all nodes at that rate, plus the rounds of the last node, is taken as enough.
bool in_time(const Push& push, const Scenario& scenario, double loss) {
  const double growth = std::log1p(push.fanout * (1 - loss));
  const double intervals = 3 * std::log(scenario.cluster.nodes) / growth + push.rounds;
  const auto interval = static_cast<double>(push.interval + longest_path(scenario));
  return intervals * interval <= static_cast<double>(scenario.publish.deadline);
}

/// Whether the cluster is small enough for `push_final_reach` to finish in about a second.
bool small(const Push& push, const Scenario& scenario) {
  constexpr double kMaxSteps = 2e8;
  const double nodes = scenario.cluster.nodes;
  const double fanout = std::max(push.fanout, scenario.publish.fanout);
  return nodes * nodes * (fanout + 1) * (push.rounds + 1) <= kMaxSteps &&
         nodes * fanout * fanout <= kMaxSteps;
}

}  // namespace

std::optional<double> commit_chance(const Scenario& scenario) {
  const bool is_program = !scenario.programs.command.empty();
  if (is_program || scenario.gossip.protocol != "push" || scenario.publish.entries > 0) return {};
  const Push push(scenario.gossip);
  const std::optional<double> lost = loss(scenario);
  if (!lost || *lost == 1 || !small(push, scenario) || !in_time(push, scenario, *lost)) return {};
  const std::vector<double> reach =
      push_final_reach(scenario.cluster.nodes, push.fanout, push.rounds, *lost, scenario.publish.fanout);
  if (!scenario.publish.retry) return reach.back();
  // With retries, condition on the version reaching at least one node. Rounding may push the ratio above 1.
  return std::min(1.0, reach.back() / (1 - reach.front()));
}

}  // namespace hearsay::theory
