#include "runner/fit.hpp"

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
#include <limits>
#include <map>
#include <memory>
#include <mutex>
#include <new>
#include <string_view>
#include <thread>
#include <tuple>
#include <vector>

#include "base/errors.hpp"
#include "base/free_memory.hpp"
#include "runner/interrupt.hpp"
#include "runner/memory.hpp"
#include "sim/simulation.hpp"

namespace hearsay::runner {
namespace {

/// The estimate that is returned if even a *trial*, a scaled-down copy of the simulation that is run to
/// measure its memory, uses up the available memory.
constexpr double kNoSpace = std::numeric_limits<double>::infinity();

/// The size of a simulation. Its memory use is roughly proportional to `nodes` times `fanout`.
struct Size {
  NodeId nodes;
  std::uint64_t fanout;

  double product() const { return static_cast<double>(nodes) * static_cast<double>(fanout); }
};

Size size_of(const scenario::Scenario& scenario) {
  return {scenario.cluster.nodes,
          scenario.gossip.has("fanout") ? scenario.gossip.get<std::uint64_t>("fanout") : 1};
}

/// Returns a rough upper bound on the messages of one run. It assumes that each node sends each version in
/// every round.
double max_messages(const scenario::Scenario& scenario) {
  const auto number = [](const scenario::Parameters& of, std::string_view name, double otherwise) {
    return of.has(name) ? static_cast<double>(of.get<std::uint64_t>(name)) : otherwise;
  };
  double rounds = 1;
  for (const auto& [name, value] : scenario.gossip.parameters) {
    const auto* interval = std::get_if<Duration>(&value);
    if (interval == nullptr || *interval == 0) continue;
    const double in_time = static_cast<double>(last_deadline(scenario)) / static_cast<double>(*interval);
    rounds += name == "interval" ? std::min(in_time, number(scenario.gossip, "rounds", in_time)) : in_time;
  }
  double messages = size_of(scenario).product() * static_cast<double>(scenario.publish.versions) * rounds;
  for (const scenario::Fault& fault : scenario.faults) {
    messages *= 1 + number(fault, "copies", 0);
    if (fault.has("factor")) messages *= std::max(1.0, fault.get<double>("factor"));
  }
  return messages;
}

/// Returns the sizes of the trials, smallest first. Each is a quarter of the next. Vectors and hash tables
/// grow by doubling, so with this ratio they are equally full in each trial and in the real run.
std::vector<Size> trial_sizes(Size size) {
  // The usual minimum number of nodes in a trial. Smaller trials are used only if there would otherwise be
  // fewer than two.
  constexpr NodeId kTypical = 16;
  std::vector<Size> sizes;
  for (;;) {
    if (size.nodes / 4 >= size.fanout)
      size.nodes /= 4;
    else
      size = {size.nodes / 2, std::max<std::uint64_t>(size.fanout / 2, 1)};
    if (size.nodes < (sizes.size() < 2 ? 1 : kTypical)) return sizes;
    sizes.insert(sizes.begin(), size);
  }
}

/// Multiplies the cluster-wide quantities of a fault by `share`: its hit limit, and the rates and queue size
/// that all nodes share.
void scale_totals(scenario::Fault& fault, double share) {
  const auto scale = [share](std::uint64_t& count) {
    count = 1 + static_cast<std::uint64_t>(static_cast<double>(count) * share);
  };
  if (fault.limit) scale(*fault.limit);
  if (fault.has("scope") && !fault.is("scope", "all")) return;
  for (auto& [name, value] : fault.parameters) {
    if (name == "rate" || name == "bytes") std::get<double>(value) *= share;
    if (name == "queue") scale(std::get<std::uint64_t>(value));
  }
}

/// Returns the scenario scaled down to `size`. Each node selector still selects the same fraction of the
/// cluster.
scenario::Scenario shrunk_to(Size size, scenario::Scenario scenario) {
  const auto scaled = [size, all = scenario.cluster.nodes](std::uint64_t number) {
    return static_cast<NodeId>(number * size.nodes / all);
  };
  const auto scale_count = [&](std::uint32_t& count) {
    count = count == 0 ? 0 : std::max(scaled(count), 1U);
  };
  const auto scale = [&](scenario::Selector& selector) {
    for (scenario::NodeRange& range : selector.ranges) range = {scaled(range.first), scaled(range.last)};
    for (scenario::RandomGroup& group : selector.groups) scale_count(group.count);
    scale_count(selector.count);
  };
  for (scenario::Fault& fault : scenario.faults) {
    scale_totals(fault, size.product() / size_of(scenario).product());
    for (scenario::Selector* selector : scenario::selectors_in(fault)) scale(*selector);
  }
  for (scenario::LatencyGroup& group : scenario.network.groups) {
    scale(group.a);
    scale(group.b);
  }
  scale(scenario.publish.writers);
  scenario.publish.fanout = std::min(scenario.publish.fanout, size.nodes);
  if (scenario.gossip.has("fanout")) scenario.gossip.parameters["fanout"] = size.fanout;
  scenario.cluster.nodes = size.nodes;
  return scenario;
}

[[noreturn]] void simulate_and_exit(const scenario::Scenario& scenario, bool with_events,
                                    pid_t parent) noexcept {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);
  std::set_new_handler([] { _exit(1); });  // Fail silently. The real run will report the error.
  std::set_terminate([] { _exit(1); });
  engine::Observer observer;
  (with_events ? sim::run_event_by_event : sim::run)(scenario, observer);
  _exit(0);
}

/// Simulates the scenario in a child process, and returns the child's peak memory in bytes. Returns 0 if the
/// child fails, and `kNoSpace` if it uses up the available memory.
double peak_bytes(const scenario::Scenario& scenario, bool with_events) {
  malloc_trim(0);  // Otherwise the child would reuse freed memory, and seem to need less.
  const double limit = memory_available();
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child < 0) return 0;
  if (child == 0) simulate_and_exit(scenario, with_events, parent);
  int status = -1;
  rusage usage = {};
  bool at_limit = false;
  while (wait4(child, &status, WNOHANG, &usage) == 0) {
    at_limit = at_limit || memory_in_use(child) >= limit;
    if (at_limit || interrupted()) kill(child, SIGKILL);
    std::this_thread::sleep_for(std::chrono::microseconds(200));
  }
  if (interrupted()) throw Interrupted();
  if (at_limit) return kNoSpace;
  if (status != 0) return 0;
  return 1024 * static_cast<double>(usage.ru_maxrss);
}

/// Whether the fault keeps state per link. That state can grow with the square of the number of nodes.
bool remembers_links(const scenario::Fault& fault) {
  return (fault.has("scope") && fault.is("scope", "link")) ||
         (fault.has("correlation") && fault.get<double>("correlation") > 0);
}

/// Estimates the memory of one run in bytes, by extrapolating from increasingly large trials. Stops as soon
/// as it is clear that the run needs less than `enough`, or far more than `limit`. Returns 0 if a trial
/// fails, and `kNoSpace` if even a trial does not fit.
double bytes_needed(const scenario::Scenario& scenario, bool with_events, double enough, double limit) {
  // The smallest growth in memory between two trials that is trusted. Less may be noise, or a fixed cost.
  constexpr double kClearGrowth = 64 * kMebibyte;
  const bool has_links = std::ranges::any_of(scenario.faults, remembers_links);
  const Size all = size_of(scenario);
  int trials = 0;
  double need = 0;
  double last_share = 0;
  double last_bytes = 0;
  double last_growth = 0;
  for (const Size size : trial_sizes(all)) {
    const double share = size.product() / all.product();
    const double bytes = peak_bytes(shrunk_to(size, scenario), with_events);
    // This trial did not fit, as the earlier ones had predicted. Return their estimate, since an error
    // message with a number is more useful than `kNoSpace`.
    if (bytes == kNoSpace && trials >= 2 && need > limit) break;
    if (bytes == 0 || bytes == kNoSpace) return bytes;
    const double growth = std::max(bytes - last_bytes, kMebibyte);
    need = bytes + growth / (share - last_share) * (1 - share);
    if (bytes + growth / share * (has_links ? 1 / share : 4) <= enough) break;
    const bool is_clear = ++trials >= 2 && growth >= kClearGrowth;
    // Stop if the run clearly fits and memory grows about linearly with the size. With linear growth, each
    // trial adds four times as much memory as the one before.
    if (is_clear && growth <= 5 * last_growth && need < limit / 2) break;
    // Memory use can level off, for example if a version never reaches all nodes. So only a large trial is
    // enough evidence that the run does not fit.
    const bool has_doubled = bytes >= 2 * last_bytes;
    if (is_clear && has_doubled && bytes >= limit / 32 && need > 2 * limit) break;
    last_share = share;
    last_bytes = bytes;
    last_growth = growth;
  }
  return need;
}

/// Returns `bytes_needed`, cached so that copies of a scenario that differ only in their seeds are measured
/// once.
double measured_once(const scenario::Scenario& scenario, const MemoryFitOptions& how, double enough,
                     double limit) {
  using Identity = std::tuple<std::shared_ptr<const scenario::Table>, double, std::size_t, bool, double>;
  static std::mutex mutex;
  static std::map<Identity, double> known;
  const Identity identity = {scenario.written, size_of(scenario).product(), scenario.faults.size(),
                             how.with_events, enough};
  const std::lock_guard lock(mutex);
  if (const auto found = known.find(identity); found != known.end() && scenario.written) return found->second;
  ProgressLine line(*how.listener);
  line.say("measuring how much memory this needs");
  return known[identity] = bytes_needed(scenario, how.with_events, enough, limit);
}

/// Throws `CannotRun` because `what`, such as "1000 nodes", needs `need` bytes. `lower` names the settings
/// that the user can reduce.
[[noreturn]] void refuse(const std::string& what, double need, std::string_view lower) {
  const std::string amounts =
      need == kNoSpace
          ? fmt::format("more than the {} of memory that Hearsay may use", format_bytes(memory_available()))
          : fmt::format("about {} of memory, and Hearsay may use {}", format_bytes(need),
                        format_bytes(memory_limit()));
  throw CannotRun(
      fmt::format("{} need {}; lower {}, or set another limit with `ulimit -m`", what, amounts, lower));
}

}  // namespace

std::uint32_t runs_that_fit(const scenario::Scenario& scenario, std::uint32_t max, MemoryFitOptions how) {
  // Bytes per version, doubled for the spare capacity of a vector.
  constexpr double kPerResult = 2 * sizeof(metrics::VersionRecord);
  constexpr double kPerMessage = 256;  // An upper bound on the bytes per message.
  end_when_memory_runs_out();
  // Read only once, since a sweep calls this function for each row.
  static const double limit = memory_limit();
  // The budget for all parallel runs. It leaves a margin, in case the estimate is too low.
  static const double for_all = 0.75 * memory_available();
  const double results = kPerResult * how.runs * static_cast<double>(scenario.publish.versions);
  if (results > limit)
    refuse(fmt::format("the results of {} runs of {} versions", how.runs, scenario.publish.versions), results,
           "--repeat or publish.versions");
  if (max_messages(scenario) * kPerMessage * max <= for_all) return max;
  const double need = measured_once(scenario, how, for_all / max, limit);
  if (need > limit)
    refuse(fmt::format("{} nodes", scenario.cluster.nodes), need,
           "cluster.nodes, gossip.fanout or publish.versions");
  return need * max <= for_all ? max : std::max(1U, static_cast<std::uint32_t>(for_all / need));
}

}  // namespace hearsay::runner
