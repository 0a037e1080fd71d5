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
#include <new>
#include <optional>
#include <string_view>
#include <thread>
#include <vector>

#include "base/errors.hpp"
#include "cli/interrupt.hpp"
#include "cli/memory_limit.hpp"
#include "cli/progress.hpp"
#include "sim/simulation.hpp"

namespace hearsay::cli {
namespace {

/// The size of a simulation. Its memory grows about as the product of the two.
struct Size {
  NodeId nodes;
  std::uint64_t fanout;

  double product() const { return static_cast<double>(nodes) * static_cast<double>(fanout); }
};

Size size_of(const scenario::Scenario& scenario) {
  return {scenario.cluster.nodes,
          scenario.gossip.has("fanout") ? scenario.gossip.get<std::uint64_t>("fanout") : 1};
}

/// About the most messages that a run can send: each node sends each version in each of its rounds.
double most_messages(const scenario::Scenario& scenario) {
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

/// The sizes of the trials, the smallest first. Each is a quarter of the next. Tables grow by doubling, so
/// they are as full in each trial as in the real run.
std::vector<Size> trial_sizes(Size size) {
  constexpr NodeId kTypical = 16;  // fewer nodes behave differently, so they are the last resort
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

/// Returns the scenario at a smaller size. Each selector keeps its share of the cluster.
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
  scenario.publish.fanout = std::min(scenario.publish.fanout, size.nodes);
  if (scenario.gossip.has("fanout")) scenario.gossip.parameters["fanout"] = size.fanout;
  scenario.cluster.nodes = size.nodes;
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

/// Simulates the scenario in a child process, and returns its peak memory in bytes. Kills the child when it
/// reaches `limit`. Returns nothing if the child fails.
std::optional<double> peak_bytes(const scenario::Scenario& scenario, bool with_events, double limit) {
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child < 0) return {};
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
  if (at_limit) return limit;
  if (status != 0) return {};
  return 1024 * static_cast<double>(usage.ru_maxrss);
}

/// Such a fault needs memory by the square of the nodes, until the cluster is so large that most links stay
/// unused.
bool remembers_links(const scenario::Fault& fault) {
  return (fault.has("scope") && fault.is("scope", "link")) ||
         (fault.has("correlation") && fault.get<double>("correlation") > 0);
}

struct Need {
  double bytes = 0;         ///< 0: unknown
  bool is_cut_off = false;  ///< a trial was stopped early, so the estimate is too low
};

/// Estimates the memory of one run from larger and larger trials. Stops as soon as it is clear that the run
/// needs less than `enough`, or more than the limit.
Need need_of(const scenario::Scenario& scenario, bool with_events, double enough) {
  constexpr double kClearGrowth = 64 * kMebibyte;  // less may be noise, or a cost that does not grow
  const double limit = memory_limit();
  malloc_trim(0);  // else a trial reuses free memory, and seems to need less
  const double in_use = memory_in_use(getpid());
  const double room = (memory_at_hand() - in_use) / 2;  // for one trial
  const bool has_links = std::ranges::any_of(scenario.faults, remembers_links);
  Need need;
  double last_share = 0;
  double last_bytes = 0;
  double last_growth = 0;
  for (const Size size : trial_sizes(size_of(scenario))) {
    const double share = size.product() / size_of(scenario).product();
    const std::optional<double> bytes = peak_bytes(shrunk_to(size, scenario), with_events, in_use + room);
    if (!bytes) return {};
    if (*bytes >= in_use + room) return {room / share, true};
    const double growth = std::max(*bytes - last_bytes, kMebibyte);
    need = {*bytes + growth / (share - last_share) * (1 - share)};
    if (*bytes + growth / share * (has_links ? 1 / share : 4) <= enough) break;
    // If memory is proportional to the size, each trial grows four times as much as the one before.
    const bool is_clear = last_growth > 0 && growth >= kClearGrowth;
    if (is_clear && growth >= 3 * last_growth && need.bytes > 2 * limit) break;
    if (is_clear && growth <= 5 * last_growth && need.bytes < limit / 2) break;
    last_share = share;
    last_bytes = *bytes;
    last_growth = growth;
  }
  return need;
}

}  // namespace

std::uint32_t runs_that_fit(const scenario::Scenario& scenario, std::uint32_t most, Fit how) {
  end_when_memory_runs_out();
  constexpr double kPerMessage = 256;           // at most
  const double usable = 0.75 * memory_limit();  // leaves room for an estimate that is too low
  if (most_messages(scenario) * kPerMessage * most <= usable) return most;
  ProgressLine line(!how.quiet);
  line.say("measuring how much memory this needs");
  const Need need = need_of(scenario, how.with_events, usable / most);
  if (need.bytes > memory_limit())
    throw CannotRun(
        fmt::format("{} nodes {} {} of memory, and the limit here is {}; lower cluster.nodes "
                    "or gossip.fanout, or send fewer messages at the same time",
                    scenario.cluster.nodes, need.is_cut_off ? "probably need more than" : "need about",
                    format_bytes(need.bytes), format_bytes(memory_limit())));
  return need.bytes * most <= usable ? most : std::max(1U, static_cast<std::uint32_t>(usable / need.bytes));
}

void check_that_all_fit(const std::vector<const scenario::Scenario*>& scenarios) {
  for (const scenario::Scenario* scenario : scenarios)
    if (scenario->world == "sim") runs_that_fit(*scenario, 1);
}

}  // namespace hearsay::cli
