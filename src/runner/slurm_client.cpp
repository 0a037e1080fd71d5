#include "runner/slurm_client.hpp"

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <sstream>
#include <string_view>
#include <system_error>

#include "base/errors.hpp"
#include "base/shard.hpp"
#include "base/text.hpp"
#include "host/launch.hpp"

namespace hearsay::runner {
namespace {

/// Runs a command without a shell, and returns its standard output. The command has its own process group, so
/// that ^C does not end it halfway.
std::string run_slurm_command(const std::vector<std::string>& words) {
  // The environment without SQUEUE_* and SCANCEL_*, which would change the set of jobs that those commands
  // select.
  std::vector<char*> variables;
  for (char** each = environ; *each != nullptr; ++each)
    if (const std::string_view variable = *each;
        !variable.starts_with("SQUEUE_") && !variable.starts_with("SCANCEL_"))
      variables.push_back(*each);
  variables.push_back(nullptr);
  const host::ToolOutput out;
  const host::ToolOutput errors;
  const host::ToolSetup setup = {.output = out.number(),
                                 .errors = errors.number(),
                                 .has_own_group = true,
                                 .environment = variables.data()};
  std::error_code error;
  const pid_t child = host::start_tool(words, setup, error);
  if (error)
    throw CannotRun(fmt::format(
        "--on slurm needs Slurm, but its command {} cannot be started: {}; without Slurm, use --shard",
        words[0], error.message()));
  int status = 0;
  while (waitpid(child, &status, 0) < 0 && errno == EINTR) continue;
  if (status != 0)
    throw CannotRun(fmt::format("Slurm's {} failed, and said:\n{}", words[0], trimmed(errors.text())));
  return out.text();
}

std::string this_user() { return fmt::format("--user={}", getuid()); }

}  // namespace

// Requeueing is turned off, since Slurm would wait two minutes before restarting the task. Hearsay resubmits
// it immediately instead.
void SlurmClient::submit(const std::string& script, const std::vector<std::uint32_t>& tasks,
                         std::vector<std::string> options) const {
  options.insert(options.begin(), {"sbatch", "--no-requeue"});
  options.insert(options.end(), {"--parsable", "--job-name=" + name_, "--array=" + as_ranges(tasks), script});
  run_slurm_command(options);
}

std::map<std::uint32_t, SlurmClient::Task> SlurmClient::queue() const {
  std::istringstream lines(run_slurm_command(
      {"squeue", "--all", "--noheader", "--array", this_user(), "--name=" + name_, "--format=%K %T %r"}));
  std::map<std::uint32_t, Task> tasks;
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::uint32_t number = 0;
    std::string state;
    std::string reason;
    if (!(words >> number >> state)) continue;
    std::getline(words >> std::ws, reason);
    tasks[number] = {state == "PENDING", reason};
  }
  return tasks;
}

void SlurmClient::cancel() const { run_slurm_command({"scancel", this_user(), "--name=" + name_}); }

}  // namespace hearsay::runner
