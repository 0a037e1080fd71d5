#include "cli/fit.hpp"

#include <fmt/format.h>
#include <malloc.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <exception>
#include <fstream>
#include <limits>
#include <new>
#include <optional>
#include <string_view>
#include <thread>

#include "base/errors.hpp"
#include "base/memory.hpp"
#include "cli/interrupt.hpp"
#include "cli/progress.hpp"
#include "sim/simulation.hpp"

namespace hearsay::cli {
namespace {

constexpr double kGibibyte = 1024.0 * 1024 * 1024;
constexpr double kTooMuch = std::numeric_limits<double>::max();

std::uint64_t fanout_or_one(const scenario::Scenario& scenario) {
  return scenario.gossip.has("fanout") ? scenario.gossip.get<std::uint64_t>("fanout") : 1;
}

/// Returns the scenario with fewer nodes. Each selector keeps its share of the cluster.
scenario::Scenario with_fewer_nodes(scenario::Scenario scenario, NodeId nodes) {
  const auto scaled = [nodes, all = scenario.cluster.nodes](std::uint64_t number) {
    return static_cast<NodeId>(number * nodes / all);
  };
  const auto scale_count = [&](std::uint32_t& count) {
    count = count == 0 ? 0 : std::max(scaled(count), 1U);
  };
  const auto scale = [&](scenario::Selector& selector) {
    for (scenario::NodeRange& range : selector.ranges) range = {scaled(range.first), scaled(range.last)};
    for (scenario::RandomGroup& group : selector.groups) scale_count(group.count);
    scale_count(selector.count);
  };
  const auto scale_sides = [&](auto& pairs) {
    for (auto& pair : pairs) {
      scale(pair.a);
      scale(pair.b);
    }
  };
  for (scenario::Fault& fault : scenario.faults) {
    scale(fault.from);
    scale(fault.to);
    for (auto& [name, value] : fault.parameters) {
      if (auto* selector = std::get_if<scenario::Selector>(&value)) scale(*selector);
      if (auto* sides = std::get_if<std::vector<scenario::Sides>>(&value)) scale_sides(*sides);
    }
  }
  scale_sides(scenario.network.groups);
  scale(scenario.publish.writers);
  scenario.publish.fanout = std::min(scenario.publish.fanout, nodes);
  scenario.cluster.nodes = nodes;
  return scenario;
}

[[noreturn]] void simulate_and_exit(const scenario::Scenario& scenario, bool with_events,
                                    pid_t parent) noexcept {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);
  std::set_new_handler([] { _exit(1); });  // the real run reports any error
  std::set_terminate([] { _exit(1); });
  run::Observer observer;
  (with_events ? sim::run_event_by_event : sim::run)(scenario, observer);
  _exit(0);
}

double resident_bytes(pid_t process) {
  double mapped = 0;
  double resident = 0;
  std::ifstream(fmt::format("/proc/{}/statm", process)) >> mapped >> resident;
  return resident * static_cast<double>(sysconf(_SC_PAGESIZE));
}

/// Simulates the scenario in a child process, and returns its peak memory in bytes. Above `limit`, the child
/// may go on only for some seconds; then the result is kTooMuch. Returns nothing if the child fails, or if
/// the user interrupts.
std::optional<double> peak_bytes(const scenario::Scenario& scenario, bool with_events, double limit) {
  malloc_trim(0);  // else the child reuses free memory, and seems to need less
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child < 0) return {};
  if (child == 0) simulate_and_exit(scenario, with_events, parent);
  const auto patience_ends = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  int status = -1;
  rusage usage = {};
  bool too_large = false;
  while (wait4(child, &status, WNOHANG, &usage) == 0) {
    const double grace = std::chrono::steady_clock::now() < patience_ends ? kGibibyte : 0;
    too_large = too_large || resident_bytes(child) >= limit + grace;
    if (too_large || interrupted()) kill(child, SIGKILL);
    std::this_thread::sleep_for(std::chrono::microseconds(500));
  }
  if (too_large) return kTooMuch;
  if (status != 0) return {};
  return 1024 * static_cast<double>(usage.ru_maxrss);
}

[[noreturn]] void refuse(NodeId nodes, std::string_view about, double bytes) {
  throw CannotRun(
      fmt::format("{} nodes need {} {:.0f} GiB of memory, and this machine has {:.1f} GiB; "
                  "lower cluster.nodes or gossip.fanout, or publish fewer versions at the same time",
                  nodes, about, bytes / kGibibyte, memory_in_bytes() / kGibibyte));
}

/// Estimates the memory of one run from trials with more and more nodes. Stops early, with an estimate that
/// is too high, once that is below `enough`. Returns 0 if there is no estimate. Throws CannotRun if even a
/// trial is too large.
double bytes_needed(const scenario::Scenario& scenario, bool with_events, double enough) {
  constexpr double kClearGrowth = kGibibyte / 16;  // far more than the noise of a measurement
  constexpr double kPerVersion = 2048;             // at most, however many nodes there are
  constexpr NodeId kFewestNodes = 16;
  const double fixed =
      resident_bytes(getpid()) + kPerVersion * static_cast<double>(scenario.publish.versions);
  const double there_is = memory_in_bytes();
  const NodeId all = scenario.cluster.nodes;
  double estimate = 0;
  double last_bytes = 0;
  NodeId last_nodes = 0;
  // Tables grow by doubling. With scales that are powers of two, they are as full as in the real run.
  for (NodeId scale = 1 << 24; scale > 1; scale /= 4) {
    const NodeId nodes = all / scale;
    if (nodes < std::max<std::uint64_t>(fanout_or_one(scenario), kFewestNodes)) continue;
    const double share = std::max(kClearGrowth, 2 * there_is / scale);
    const std::optional<double> bytes =
        peak_bytes(with_fewer_nodes(scenario, nodes), with_events, fixed + share);
    if (!bytes) break;
    if (*bytes == kTooMuch) refuse(all, "more than", share * scale);
    if (*bytes * scale <= enough) return *bytes * scale;
    const double growth = *bytes - last_bytes;
    if (last_nodes > 0) estimate = *bytes + growth / (nodes - last_nodes) * (all - nodes);
    const bool is_close = estimate > there_is / 2 && estimate < there_is * 2;  // then a larger trial decides
    if (last_nodes > 0 && growth >= (is_close ? kGibibyte / 2 : kClearGrowth)) break;
    last_bytes = *bytes;
    last_nodes = nodes;
  }
  return estimate;
}

}  // namespace

std::uint32_t runs_that_fit(const scenario::Scenario& scenario, std::uint32_t most, Fit how) {
  constexpr double kFewMessages = 1e6;  // if each node sends each version once
  const NodeId nodes = scenario.cluster.nodes;
  if (nodes * static_cast<double>(scenario.publish.versions * fanout_or_one(scenario)) < kFewMessages)
    return most;
  ProgressLine line(!how.quiet);
  line.say("measuring how much memory this needs");
  const double there_is = memory_in_bytes();
  const double needed = bytes_needed(scenario, how.with_events, there_is / most);
  if (interrupted()) throw Interrupted();
  if (needed > there_is) refuse(nodes, "about", needed);
  return needed * most <= there_is ? most : static_cast<std::uint32_t>(there_is / needed);
}

}  // namespace hearsay::cli
