#include "tools/bench/servers.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "base/errors.hpp"
#include "cli/input/load.hpp"
#include "harness/programs.hpp"
#include "tools/bench/process.hpp"

namespace hearsay::bench {
namespace {

constexpr Duration kMeasured = 120 * kSecond;

struct CostOfRun {
  double processor;  // seconds, of Hearsay and all nodes
  double passed;     // virtual seconds
};

CostOfRun cost_of_run(scenario::Scenario scenario, Duration length) {
  const auto used = [] { return processor_seconds(RUSAGE_SELF) + processor_seconds(RUSAGE_CHILDREN); };
  scenario.run.length = length;
  engine::Observer nobody;
  const double before = used();
  const Duration passed = harness::run(scenario, nobody).duration;
  return {used() - before, static_cast<double>(passed) / kSecond};
}

/// A short run shows what the start costs.
void measure_server(const std::string& file, std::vector<std::string> settings, unsigned rounds) {
  settings.insert(settings.begin(), {"publish.versions=0", "run.length=10m"});
  scenario::Scenario scenario = cli::load({file}, settings).at(0);
  std::vector<double> starts;
  std::vector<double> speeds;
  for (scenario.seed = 1; scenario.seed <= rounds; ++scenario.seed) {
    const CostOfRun start = cost_of_run(scenario, kSecond);
    const CostOfRun whole = cost_of_run(scenario, kSecond + kMeasured);
    starts.push_back(start.processor);
    speeds.push_back((whole.passed - start.passed) / (whole.processor - start.processor));
  }
  fmt::print("  {} nodes: {:.0f} virtual seconds per processor second; the start takes {:.2g} s\n",
             scenario.cluster.nodes, median(speeds), median(starts));
}

}  // namespace

void run_servers(std::vector<std::string> files, const std::vector<std::string>& settings, unsigned rounds) {
  if (files.empty())
    for (const char* name : {"serf", "redis-server", "consul"})
      files.push_back(fmt::format("{}/../scenarios/servers/{}.toml", HEARSAY_BENCH_EXAMPLES, name));
  for (const std::string& file : files) try {
      fmt::print("{}\n", std::filesystem::path(file).filename().string());
      measure_server(file, settings, rounds);
    } catch (const InputError& error) {
      fmt::print("  skipped: {}\n", error.what());
    } catch (const CannotRun& error) {
      fmt::print("  skipped: {}\n", error.what());
    }
}

}  // namespace hearsay::bench
