#include "tools/bench/search.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <filesystem>
#include <fstream>
#include <functional>
#include <nlohmann/json.hpp>

#include <string_view>

#include "base/text.hpp"

#include "host/guard.hpp"
#include "host/temp_directory.hpp"
#include "testgen/generate.hpp"

#include "tools/bench/process.hpp"

namespace hearsay::bench {
namespace {

double all_processor_seconds() { return processor_seconds(RUSAGE_SELF) + processor_seconds(RUSAGE_CHILDREN); }

/// Exit codes up to 2 are verdicts.
double cost_of_command(const std::string& command) {
  const double before = all_processor_seconds();
  run_command(command + " >/dev/null 2>&1 || [ $? -le 2 ]");
  return all_processor_seconds() - before;
}

/// How many steps hit something in a processor second, in the first runs of the search among six nodes. With
/// a budget, as in the search, a run that loses versions is not repeated.
double hits_per_second(const std::string& hearsay, const std::string& server, unsigned runs) {
  const host::TempDirectory directory;
  const std::string file = shell_word(directory.path() + "/run.toml");
  const std::string result = directory.path() + "/result.json";
  double seconds = 0;
  double hits = 0;
  for (unsigned number = 0; number < runs; ++number) {
    run_command(fmt::format("{} init --node {} --nodes 6 --with search --seed {} - > {}", hearsay,
                            shell_word(server), testgen::seed_of_run(1, number), file));
    seconds += cost_of_command(fmt::format("{} run {} --repeat 1 --set clients.budget=1000000000 --json {}",
                                           hearsay, file, shell_word(result)));
    const nlohmann::json all = nlohmann::json::parse(std::ifstream(result));
    for (const nlohmann::json& fault : all.at("faults"))
      hits += fault.at("hit") > 0 && fault.at("kind") != "settle" ? 1 : 0;
  }
  return hits / seconds;
}

}  // namespace

void run_search(const std::vector<std::string>& servers, const std::string& against, unsigned runs) {
  host::be_guarded();
  const std::string own =
      shell_word(std::filesystem::read_symlink("/proc/self/exe").replace_filename("hearsay").string());
  const host::TempDirectory directory;
  for (const std::string& server : servers) {
    const auto cost_of_try = [&](const std::string& hearsay) {
      return cost_of_command(fmt::format("{} try --keep {} {}", hearsay,
                                         shell_word(directory.path() + "/kept"), shell_word(server)));
    };
    const auto show = [&](std::string_view what, const std::function<double(const std::string&)>& measure) {
      const double ours = measure(own);
      fmt::print("{}: {:.3g} {}{}\n", server, ours, what,
                 against.empty() ? ""
                                 : fmt::format(", {:.2f} times as many as with {}",
                                               ours / measure(shell_word(against)), against));
    };
    show("processor seconds for try", cost_of_try);
    show("steps of the search hit something in a processor second",
         [&](const std::string& hearsay) { return hits_per_second(hearsay, server, runs); });
  }
}

}  // namespace hearsay::bench
