#include "runner/slurm_client.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <memory>
#include <sstream>
#include <string_view>
#include <system_error>

#include "base/errors.hpp"
#include "base/shard.hpp"
#include "base/text.hpp"

namespace hearsay::runner {
namespace {

/// A temporary file for what a command prints.
class Printed {
 public:
  Printed() : file_(std::tmpfile(), &std::fclose) {
    if (!file_) throw std::system_error(errno, std::generic_category(), "cannot make a temporary file");
  }

  int descriptor() const { return fileno(file_.get()); }

  std::string text() const {
    std::string all(static_cast<std::size_t>(std::max<off_t>(0, lseek(descriptor(), 0, SEEK_END))), '\0');
    const ssize_t got = pread(descriptor(), all.data(), all.size(), 0);
    all.resize(got < 0 ? 0 : static_cast<std::size_t>(got));
    return all;
  }

 private:
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_;
};

/// Runs a command without a shell, and returns its standard output. The command has its own process group, so
/// that ^C does not end it halfway.
std::string ask_slurm(std::vector<std::string> words) {
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  std::vector<char*> variables;  // those of squeue and scancel would narrow or widen which jobs they see
  for (char** each = environ; *each != nullptr; ++each)
    if (const std::string_view variable = *each;
        !variable.starts_with("SQUEUE_") && !variable.starts_with("SCANCEL_"))
      variables.push_back(*each);
  variables.push_back(nullptr);
  const Printed out;
  const Printed errors;
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, out.descriptor(), STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, errors.descriptor(), STDERR_FILENO);
  posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawnattr_t how;
  posix_spawnattr_init(&how);
  posix_spawnattr_setflags(&how, POSIX_SPAWN_SETPGROUP);
  pid_t child = 0;
  const int error = posix_spawnp(&child, words[0].c_str(), &files, &how, pointers.data(), variables.data());
  posix_spawnattr_destroy(&how);
  posix_spawn_file_actions_destroy(&files);
  if (error != 0)
    throw CannotRun(fmt::format(
        "--on slurm needs Slurm, but its command {} cannot be started: {}; without Slurm, use --shard",
        words[0], std::generic_category().message(error)));
  int status = 0;
  while (waitpid(child, &status, 0) < 0 && errno == EINTR) continue;
  if (status != 0)
    throw CannotRun(fmt::format("Slurm's {} failed, and said:\n{}", words[0], trimmed(errors.text())));
  return out.text();
}

std::string this_user() { return fmt::format("--user={}", getuid()); }

}  // namespace

// Slurm would start a requeued task only after two minutes. Hearsay submits it again at once.
void SlurmClient::submit(const std::string& script, const std::vector<std::uint32_t>& tasks,
                         std::vector<std::string> options) const {
  options.insert(options.begin(), {"sbatch", "--no-requeue"});
  options.insert(options.end(), {"--parsable", "--job-name=" + name_, "--array=" + as_ranges(tasks), script});
  ask_slurm(std::move(options));
}

std::map<std::uint32_t, SlurmClient::Task> SlurmClient::queue() const {
  std::istringstream lines(ask_slurm(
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

void SlurmClient::cancel() const { ask_slurm({"scancel", this_user(), "--name=" + name_}); }

}  // namespace hearsay::runner
