#include "cli/runs/other_hearsay.hpp"

#include <fmt/format.h>
#include <sys/wait.h>

#include <chrono>
#include <csignal>
#include <filesystem>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "cli/exit_code.hpp"
#include "cli/heartbeat.hpp"
#include "cli/input/variants.hpp"
#include "host/launch.hpp"
#include "host/temp_directory.hpp"
#include "runner/interrupt.hpp"

namespace hearsay::cli {
namespace {

/// One invocation of the other Hearsay, with a temporary directory that lives as long as this object.
class OtherHearsay {
 public:
  std::string baseline_file() const { return directory_.path() + "/baseline.json"; }

  /// Runs the program `words[0]` to its end. Returns its exit code, or -1 if a signal ended it.
  int run(const std::vector<std::string>& words) const {
    std::error_code error;
    const pid_t child = host::start_tool(
        words, {.output = output_.number(), .errors = output_.number(), .searches_path = false}, error);
    if (error)
      throw InputError(
          fmt::format("--against {}: cannot be started: {}; for a scenario without [nodes], give the path of "
                      "another hearsay",
                      words[0], error.message()));
    int status = 0;
    pid_t ended = 0;
    while ((ended = waitpid(child, &status, WNOHANG)) == 0) {
      if (runner::interrupted()) kill(child, SIGKILL);  // Its results are no longer needed.
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return ended == child && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  }

  /// Returns the beginning of the program's output.
  std::string said() const {
    constexpr std::size_t kMaxSaid = 1'000;
    const std::string text = output_.text(kMaxSaid);
    return text.substr(0, text.find_last_not_of('\n') + 1);
  }

 private:
  host::ToolOutput output_;
  host::TempDirectory directory_;
};

}  // namespace

void check_is_hearsay(const std::string& path) {
  be_guarded();  // Ensures that the other Hearsay ends even if this process is killed.
  const OtherHearsay other;
  if (other.run({path, "--version"}) != kPass || !other.said().starts_with("hearsay "))
    throw InputError(fmt::format(
        "--against {}: is not a hearsay; for a scenario without [nodes], give the path of another hearsay",
        path));
}

// Use only options here that every release of Hearsay understands.
std::optional<baseline::BaselineEntry> measure_with(const std::string& path,
                                                    const scenario::Scenario& scenario,
                                                    const Overrides& overrides, std::uint32_t runs,
                                                    std::uint32_t jobs) {
  const OtherHearsay other;
  std::vector<std::string> words = {path, "check", std::filesystem::absolute(scenario.file), "--update",
                                    "--quiet"};
  const auto add = [&](const char* option, const auto& value) {
    words.insert(words.end(), {option, fmt::format("{}", value)});
  };
  add("--baseline", other.baseline_file());
  add("--world", scenario.world);
  add("--seed", scenario.seed);
  add("--repeat", runs);
  add("--jobs", jobs);
  for (const std::string& setting : overrides.set) add("--set", setting);
  if (overrides.loss) add("--set", fmt::format("{}={}", kLossKey, *overrides.loss));
  const int exit_code = other.run(words);
  if (runner::interrupted()) return {};
  if (exit_code == kBadUsage)
    throw InputError(fmt::format("{} refuses this scenario:\n{}", path, other.said()));
  if (exit_code != kPass)
    throw CannotRun(fmt::format("{} did not measure this scenario:\n{}", path, other.said()));
  baseline::Baseline written = baseline::read(other.baseline_file());
  if (written.size() != 1) throw CannotRun(path + " did not write a baseline of one scenario");
  return std::move(written.begin()->second);
}

}  // namespace hearsay::cli
