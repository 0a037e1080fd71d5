#include "tools/bench/programs.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "cli/input/load.hpp"
#include "harness/programs.hpp"
#include "host/guard.hpp"
#include "host/syscalls/table.hpp"
#include "host/temp_directory.hpp"
#include "tools/bench/process.hpp"
#include "tools/bench/servers.hpp"

namespace hearsay::bench {
namespace {

/// Builds the examples that need it in `directory`. Returns the commands of all.
std::vector<std::string> example_commands(const std::string& directory) {
  const std::string examples = shell_word(HEARSAY_BENCH_EXAMPLES);
  const std::string built = shell_word(directory);
  run_command(
      fmt::format("g++ -std=c++23 -O2 {0}/broadcast.cpp -o {1}/cpp && go build -o {1}/go {0}/broadcast.go",
                  examples, built));
  return {built + "/cpp", built + "/go", "python3 " + examples + "/broadcast.py",
          "node " + examples + "/broadcast.js"};
}

std::vector<std::uint64_t> counts_of_calls() {
  std::vector<std::uint64_t> counts;
  for (const host::TrappedCall& call : host::trapped_calls(true))
    counts.push_back(host::count_of_call(call.number));
  return counts;
}

/// The calls since `before` in one of so many runs, the most frequent first.
std::string calls_since(const std::vector<std::uint64_t>& before, std::uint64_t runs) {
  constexpr std::size_t kShown = 6;
  const std::vector<std::uint64_t> after = counts_of_calls();
  std::vector<std::pair<std::uint64_t, std::string_view>> calls;
  std::uint64_t all = 0;
  for (std::size_t i = 0; i < after.size(); ++i) {
    calls.emplace_back((after[i] - before[i]) / runs, host::trapped_calls(true)[i].name);
    all += after[i] - before[i];
  }
  std::ranges::sort(calls, std::greater());
  std::string text = fmt::format("{} trapped calls:", all / runs);
  for (std::size_t i = 0; i < kShown; ++i) text += fmt::format(" {} {}", calls[i].second, calls[i].first);
  return text;
}

/// Runs the scenario in this process, so that the time of the nodes can be told from ours.
void measure_shares(const ProgramsPlan& plan, const std::string& file) {
  scenario::Scenario scenario = cli::load({file}, plan.settings).at(0);
  scenario.programs.time = "virtual";
  engine::Observer nobody;
  harness::run(scenario, nobody);  // fills caches, and finds the program behind a wrapper
  const std::vector<std::uint64_t> calls = counts_of_calls();
  std::vector<double> rates;
  std::vector<double> shares;
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
  for (unsigned round = 0; round < plan.rounds; ++round) {
    const double own_before = processor_seconds(RUSAGE_SELF);
    const double nodes_before = processor_seconds(RUSAGE_CHILDREN);
    for (scenario.seed = 1; scenario.seed <= plan.runs; ++scenario.seed) {
      const metrics::MessageCounts sent = harness::run(scenario, nobody).messages;
      messages += sent.sent;
      bytes += sent.bytes;
    }
    const double nodes = processor_seconds(RUSAGE_CHILDREN) - nodes_before;
    const double all = nodes + processor_seconds(RUSAGE_SELF) - own_before;
    rates.push_back(plan.runs / all);
    shares.push_back(nodes / all);
  }
  const std::uint64_t runs = std::uint64_t{plan.runs} * plan.rounds;
  fmt::print("  {:.3g} runs per processor second; the nodes take {:.0f} %, so the limit is {:.3g}\n",
             median(rates), 100 * median(shares), median(rates) / median(shares));
  fmt::print("  a run has {} messages of {} bytes, and {}\n", messages / runs, bytes / runs,
             calls_since(calls, runs));
}

/// Both programs take turns as whole commands.
void measure_against(const ProgramsPlan& plan, const std::string& hearsay, const std::string& file) {
  std::string arguments = fmt::format("run {} --repeat {} --jobs 1", shell_word(file), plan.runs);
  for (const std::string& setting : plan.settings) arguments += " --set " + shell_word(setting);
  const auto cost_of = [&](const std::string& program) {
    const double before = processor_seconds(RUSAGE_CHILDREN);
    run_command(fmt::format("exec {} {} 2>&1", shell_word(program), arguments));
    return processor_seconds(RUSAGE_CHILDREN) - before;
  };
  std::vector<double> ratios;
  for (unsigned round = 0; round < plan.rounds; ++round) {
    const double theirs = cost_of(plan.against);
    ratios.push_back(theirs / cost_of(hearsay));
  }
  fmt::print("  {:.2f} times the runs per processor second of {}\n", median(ratios), plan.against);
}

}  // namespace

void run_programs(const ProgramsPlan& plan) {
  host::be_guarded();
  if (!plan.servers.empty() || (plan.commands.empty() && plan.against.empty()))
    run_servers(plan.servers, plan.settings, plan.rounds);
  if (!plan.servers.empty() && plan.commands.empty()) return;
  const std::string hearsay = std::filesystem::read_symlink("/proc/self/exe").replace_filename("hearsay");
  const host::TempDirectory directory;
  const std::string file = directory.path() + "/loss.toml";
  // Both programs must read the scenario, so the other one writes it.
  const std::string& writer = plan.against.empty() ? hearsay : plan.against;
  for (const std::string& command :
       plan.commands.empty() ? example_commands(directory.path()) : plan.commands) {
    run_command(fmt::format("{} init --node {} --with loss - > {}", shell_word(writer), shell_word(command),
                            shell_word(file)));
    fmt::print("{}\n", command);
    measure_shares(plan, file);
    if (!plan.against.empty()) measure_against(plan, hearsay, file);
  }
}

}  // namespace hearsay::bench
