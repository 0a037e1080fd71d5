#include "search/maelstrom.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <span>

#include "base/errors.hpp"
#include "base/random.hpp"
#include "base/units.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"
#include "scenario/written.hpp"
#include "workload/kinds.hpp"

namespace hearsay::search {
namespace {

constexpr const char* kMaelstromScenario = R"(# A test like that of Maelstrom.
format = 2
name = "{workload}"
seed = {seed}

[cluster]
nodes = {nodes}
commit = "alive"

[nodes]
command = {command}
workload = "{workload}"
topology = "{topology}"

[network]
latency = {latency}

[publish]
versions = {writes}
interval = "{interval}"
deadline = "1s"

[clients]
count = {clients}
reads = {reads}
quiet = "10s"
timed = false
budget = {budget}
)";

constexpr const char* kMaelstromPartition = R"(
[[fault]]                      # {}
name = "partition {}"
kind = "partition"
between = {}
at = "{}"
for = "{}"
)";

Duration whole_milliseconds(double seconds) { return std::llround(seconds * 1000) * kMillisecond; }

/// A latency of 0 becomes a small one, since Maelstrom's messages still pass through pipes and queues.
/// Without that delay, no two requests would ever overlap.
std::string latency_in_toml(const MaelstromTest& test) {
  if (test.latency == 0) return "\"100us..1ms\"";
  if (test.distribution == "uniform") return fmt::format("\"0ms..{}ms\"", 2 * test.latency);
  if (test.distribution == "exponential")
    return fmt::format(R"({{ distribution = "exponential", mean = "{}ms" }})", test.latency);
  return fmt::format("\"{}ms\"", test.latency);
}

/// Returns the share of operations that are writes. Maelstrom generates as many writes as reads. For a
/// grow-only counter it discards the half of the writes that would subtract, so a third of the remaining
/// operations are writes.
double share_of_writes(const workload::Kind& kind) {
  return kind.deltas && kind.deltas->min >= 0 ? 1. / 3 : 1. / 2;
}

/// Returns the run's work limit. Computation takes no virtual time, so nodes that send ever more would never
/// reach the end of the test. The limit is about what a machine does in real time, and enough for 25 nodes
/// that each send every value to all others.
std::int64_t work_allowed(const MaelstromTest& test) {
  return std::llround(20'000 * (test.seconds + 10) + 1'000 * test.rate * test.seconds);
}

std::string pair_in_toml(std::span<const NodeId> one, std::span<const NodeId> other) {
  return fmt::format("[[{}], [{}]]", fmt::join(one, ", "), fmt::join(other, ", "));
}

/// Returns the cuts of a ring partition, in which each node reaches only the majority of nodes nearest to it.
std::string ring_of(const std::vector<NodeId>& nodes) {
  const std::size_t reach = (nodes.size() / 2 + 1) / 2;
  std::vector<std::string> pairs;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    std::vector<NodeId> far;
    for (std::size_t step = reach + 1; step + reach < nodes.size(); ++step)
      far.push_back(nodes[(i + step) % nodes.size()]);
    pairs.push_back(pair_in_toml({&nodes[i], 1}, far));
  }
  return fmt::format("[{}]", fmt::join(pairs, ", "));
}

/// Draws one of Maelstrom's four partition shapes. With fewer than four nodes, every shape isolates one node.
Partition shaped(Tick at, Duration lasts, NodeId count, const RandomKey& key) {
  std::vector<NodeId> nodes(count);
  std::iota(nodes.begin(), nodes.end(), 0);
  std::ranges::stable_sort(nodes, {}, [&key](NodeId node) { return key.block(node, 1, 0, 0)[0]; });
  const std::uint64_t shape = count < 4 ? 0 : scaled(4, key.block(0, 0, 0, 0)[2]);
  if (shape == 3) return {at, lasts, "a ring of majorities", ring_of(nodes)};
  const std::size_t apart = shape == 0 ? 1 : shape == 1 ? (count - 1) / 3 : count / 2;
  const std::span<const NodeId> all(nodes);
  return {at, lasts, apart == 1 ? "one node alone" : fmt::format("{} nodes apart", apart),
          fmt::format("[{}]", pair_in_toml(all.first(apart), all.subspan(apart)))};
}

}  // namespace

/// The first partition begins at time 0. Each partition, and each pause between two, lasts up to twice
/// `nemesis_interval`.
std::vector<Partition> partitions_of(const MaelstromTest& test) {
  std::vector<Partition> all;
  const Tick end = whole_milliseconds(test.seconds);
  for (Tick at = 0; test.partitions && test.nodes > 1 && at < end;) {
    if (all.size() == scenario::kMaxFaults)
      throw InputError(
          fmt::format("a test has at most {} partitions: raise --nemesis-interval, or lower "
                      "--time-limit",
                      scenario::kMaxFaults));
    const RandomKey key = RandomKey(test.seed, "nemesis").with(all.size());
    const auto span = [&](std::size_t word) {
      const double share = std::ldexp(key.block(0, 0, 0, 0)[word], -32);
      return std::max(whole_milliseconds(2 * test.nemesis_interval * share), kMillisecond);
    };
    all.push_back(shaped(at, std::min(span(0), end - at), test.nodes, key));
    at += span(0) + span(1);
  }
  return all;
}

std::string scenario_of(const MaelstromTest& test) {
  constexpr double kMaxOperations = 100'000;
  const double operations = std::round(test.rate * test.seconds);
  if (operations < 1 || operations > kMaxOperations)
    throw InputError(fmt::format("--rate times --time-limit must be from 1 to {} operations, not {}",
                                 kMaxOperations, operations));
  const double share = share_of_writes(workload::kind_named(test.workload));
  const std::int64_t writes = std::max<std::int64_t>(std::llround(operations * share), 1);
  std::string toml =
      fmt::format(kMaelstromScenario, fmt::arg("workload", test.workload), fmt::arg("seed", test.seed),
                  fmt::arg("nodes", test.nodes), fmt::arg("command", scenario::toml_string(test.command)),
                  fmt::arg("topology", test.topology == "tree" ? "tree2" : test.topology),
                  fmt::arg("latency", latency_in_toml(test)), fmt::arg("writes", writes),
                  fmt::arg("interval", format_duration(whole_milliseconds(test.seconds) / writes)),
                  fmt::arg("budget", work_allowed(test)), fmt::arg("clients", test.clients),
                  fmt::arg("reads", std::llround(operations) - writes));
  int number = 0;
  for (const Partition& partition : partitions_of(test))
    toml += fmt::format(kMaelstromPartition, partition.shape, ++number, partition.between,
                        format_duration(partition.at), format_duration(partition.lasts));
  return toml;
}

double ok_fraction(const metrics::MaelstromMetrics& metrics) {
  if (metrics.operations == 0) return 1;
  return static_cast<double>(metrics.answered) / static_cast<double>(metrics.operations);
}

std::vector<metrics::Finding> objections(const MaelstromTest& test,
                                         const metrics::ProgramResult& run_result) {
  std::vector<metrics::Finding> all = checks::violations_in(run_result);
  for (const metrics::Finding& warning : run_result.findings)
    if (warning.kind.name == checks::kMalformed.name) all.push_back(warning);
  const metrics::MaelstromMetrics& metrics = run_result.maelstrom;
  if (ok_fraction(metrics) < test.availability)
    all.push_back({.text = fmt::format("{} of {} operations did not succeed, but --availability asks for {}",
                                       metrics.operations - metrics.answered, metrics.operations,
                                       format_share(test.availability))});
  return all;
}

}  // namespace hearsay::search
