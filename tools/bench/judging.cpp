#include "tools/bench/judging.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <vector>

#include "checks/checks.hpp"
#include "harness/timeline.hpp"
#include "runner/load.hpp"
#include "workload/map.hpp"

namespace hearsay::bench {
namespace {

constexpr NodeId kJudgedNodes = 5;

/// Each write reaches all nodes at once. A set is followed in its log, and a map is read after each write.
double seconds_to_judge(bool is_map, std::uint32_t operations) {
  const scenario::Scenario scenario = runner::load_text(
      fmt::format("publish = {{ versions = {}, interval = '10ms' }}\n[nodes]\ncommand = 'none'\nport = 1\n{}",
                  operations,
                  is_map ? "write.send = '{key} {version}'\ndelete.send = '{key}'\nread = { send = '', match "
                           "= '(.)=(.)', every = '1s' }"
                         : "write.send = '{version}'\nread.log = 'v(.)'"),
      "judging", {});
  const auto begin = std::chrono::steady_clock::now();
  history::History history(scenario, true);
  metrics::ProgramResult found;
  checks::Checks checks(scenario, history, found);
  harness::Timeline timeline(scenario, history);
  history.add_observer(timeline);
  for (NodeId node = 0; node < kJudgedNodes; ++node)
    for (const auto what : {history::NodeChange::Type::starts, history::NodeChange::Type::ready})
      history.add(history::NodeChange{0, node, what});
  history.add(history::PhaseChange{0, history::Phase::load});
  std::map<std::uint32_t, VersionIndex> served;
  workload::KeyChooser keys(scenario, kJudgedNodes);
  Tick now = 0;
  for (VersionIndex slot = 0; slot < operations; ++slot, now += scenario.publish.interval) {
    history::Operation write = {.function = history::Operation::Function::write,
                                .node = slot % kJudgedNodes,
                                .number = slot + 1U,
                                .version = slot + 1,
                                .invoked = now};
    keys.give_key(write, write.node);
    history.add(write);
    write.completed = now;
    write.result = history::Operation::Result::ok;
    history.add(write);
    served[write.key] = slot;
    if (write.deletes) served.erase(write.key);
    std::vector<VersionIndex> shown;
    shown.reserve(served.size());
    for (const auto& [key, value] : served) shown.push_back(value);
    for (NodeId node = 0; node < kJudgedNodes; ++node)
      history.add(history::Sample{now + 1, node, shown, is_map});
    history.add(history::InstantEnd{now + 1});
  }
  history.add(history::PhaseChange{now, history::Phase::end});
  checks.conclude();
  HEARSAY_CHECK(found.findings.empty() && timeline.spread({}).entries.size() == operations,
                "the history is correct");
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
}

}  // namespace

void run_judging(std::uint32_t operations) {
  constexpr std::size_t kRounds = 7;
  for (const bool is_map : {false, true}) {
    std::array<std::vector<double>, 2> times;
    for (std::size_t round = 0; round < 2 * kRounds; ++round)
      times.at(round % 2).push_back(seconds_to_judge(is_map, round % 2 == 0 ? operations : 10 * operations));
    for (std::vector<double>& each : times) std::ranges::sort(each);
    const double few = times[0][kRounds / 2];
    const double many = times[1][kRounds / 2];
    fmt::print("{}: {:.1f} ms for {} writes, {:.1f} ms for ten times as many: {:.1f} times as long\n",
               is_map ? "map" : "set", 1e3 * few, operations, 1e3 * many, many / few);
  }
}

}  // namespace hearsay::bench
