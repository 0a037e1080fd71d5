#include "tools/bench/search.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "cli/described.hpp"
#include "host/folder.hpp"
#include "host/guard.hpp"
#include "questions/try/draws.hpp"
#include "questions/try/try.hpp"
#include "runner/local.hpp"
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

/// Times the runs of the search, one after the other. They depend on what the fixed rows have shown.
class SearchTimer final : public questions::TryListener {
 public:
  std::vector<double> costs;

 private:
  void found(const questions::TryLine&) override { last_ = all_processor_seconds(); }
  void searched(std::uint64_t, std::uint64_t) override {
    const double now = all_processor_seconds();
    costs.push_back(now - std::exchange(last_, now));
  }

  double last_ = 0;
};

double own_median_run(const std::string& server, unsigned runs) {
  runner::LocalRunner local(1);
  SearchTimer timer;
  questions::try_program(
      local, {.subject = cli::described_subject(server).value(), .rounds = runs, .least_rounds = runs},
      timer);
  return timer.costs.empty() ? 0 : median(timer.costs);
}

/// With a budget, as in the search, a run that loses versions is not repeated.
double median_run_of(const std::string& hearsay, const std::string& server, unsigned runs) {
  const host::Folder folder;
  const std::string file = shell_word(folder.path() + "/run.toml");
  std::vector<double> costs;
  for (unsigned round = 0; round < runs; ++round) {
    run_command(fmt::format("{} init --node {} --with search --seed {} - > {}", hearsay, shell_word(server),
                            questions::seed_of_round(1, round), file));
    costs.push_back(
        cost_of_command(fmt::format("{} run {} --repeat 1 --set clients.budget=1000000000", hearsay, file)));
  }
  return median(costs);
}

}  // namespace

void run_search(const std::vector<std::string>& servers, const std::string& against, unsigned runs) {
  host::be_guarded();
  const std::string own =
      shell_word(std::filesystem::read_symlink("/proc/self/exe").replace_filename("hearsay").string());
  const host::Folder folder;
  for (const std::string& server : servers) {
    const auto cost_of_try = [&](const std::string& hearsay) {
      return cost_of_command(fmt::format("{} try --keep {} {}", hearsay, shell_word(folder.path() + "/kept"),
                                         shell_word(server)));
    };
    const auto show = [&](std::string_view what, double ours, const std::function<double()>& theirs) {
      fmt::print(
          "{}: {} takes {:.3g} processor seconds{}\n", server, what, ours,
          against.empty() ? "" : fmt::format(", {:.2f} times as much as with {}", ours / theirs(), against));
    };
    show("try", cost_of_try(own), [&] { return cost_of_try(shell_word(against)); });
    show("the median run of its search", own_median_run(server, runs),
         [&] { return median_run_of(shell_word(against), server, runs); });
  }
}

}  // namespace hearsay::bench
