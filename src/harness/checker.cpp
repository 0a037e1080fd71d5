#include "harness/checker.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/formatting.hpp"
#include "base/inherited_variables.hpp"
#include "base/read_file.hpp"
#include "base/text.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "host/command.hpp"
#include "host/descriptor.hpp"
#include "host/errors.hpp"
#include "host/last_words.hpp"
#include "host/temp_directory.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::harness {
namespace {

constexpr std::chrono::seconds kCheckerTimeout{60};
constexpr off_t kMaxCheckerOutput = 16 << 20;  // Limit for each output stream, in bytes.

[[noreturn]] void refuse_checker(const std::string& why) {
  throw CannotRun(fmt::format(
      "\"check\" in [nodes] {}. It must exit with 0 for a right history, and with 1 for a wrong one", why));
}

/// Whether the checker's standard error contains a stack trace. Exit status 1 means "history rejected", but
/// Python, Node, Java and Ruby also use it for an uncaught exception.
bool has_stack_trace(const std::string& errors) {
  static const scenario::Pattern trace(
      R"((?m)^Traceback \(|^  File ".*", line \d|^Exception in thread|^\s+at \S.*[:(]|^\S+:\d+:in )");
  return trace.is_in(errors);
}

/// Returns the checker's working directory: `dir` of [nodes]. If `dir` has a per-node placeholder, the result
/// is empty, which means the current directory, since the checker belongs to no node.
std::string directory_of_checker(const scenario::ProgramConfig& programs) {
  scenario::Values values = programs.values;
  values.try_emplace("here", std::filesystem::current_path().string());
  const std::string directory = scenario::filled(programs.directory, {values});
  return scenario::words_in_braces(directory, false).empty() ? directory : "";
}

/// Waits for the checker to exit, kills what remains of its process group, and returns its wait status.
/// Throws if it times out, writes too much to the files `outputs`, or is abandoned.
int wait_for_checker(pid_t process, const std::array<std::string, 2>& outputs,
                     const std::function<bool()>& is_abandoned) {
  const auto end = std::chrono::steady_clock::now() + kCheckerTimeout;
  const auto is_too_long = [](const std::string& path) {
    return status_of_file(path).st_size > kMaxCheckerOutput;
  };
  siginfo_t ended = {};
  bool floods = false;
  while (waitid(P_PID, static_cast<id_t>(process), &ended, WEXITED | WNOHANG | WNOWAIT) == 0 &&
         ended.si_pid == 0 && !floods && !is_abandoned() && std::chrono::steady_clock::now() < end) {
    usleep(1'000);
    floods = std::ranges::any_of(outputs, is_too_long);
  }
  kill(-process, SIGKILL);
  int status = 0;
  waitpid(process, &status, 0);
  if (is_abandoned()) throw host::Abandoned();
  if (std::ranges::any_of(outputs, is_too_long)) refuse_checker("writes more than 16 MiB");
  if (ended.si_pid == 0) refuse_checker(fmt::format("does not end within {} s", kCheckerTimeout.count()));
  return status;
}

}  // namespace

std::optional<metrics::Finding> run_checker(const scenario::ProgramConfig& programs,
                                            const history::JsonLines& history,
                                            const std::function<bool()>& is_abandoned) {
  constexpr std::size_t kMaxOfReason = 1'000;
  if (!history.is_complete())
    throw CannotRun(fmt::format(
        "\"check\" in [nodes] cannot check a history of more than {} MiB; make fewer writes, or log less",
        history::JsonLines::kMaxBytes >> 20));
  const host::TempDirectory directory;
  const std::string input = directory.path() + "/history.jsonl";
  const std::array outputs = {directory.path() + "/output", directory.path() + "/errors"};
  if (!(std::ofstream(input, std::ios::binary) << history.text() << std::flush))
    throw CannotRun(fmt::format("{}: the history for \"check\" cannot be written", input));
  const auto create = [](const std::string& path) {
    return host::Descriptor(open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  };
  const std::array files = {host::Descriptor(open(input.c_str(), O_RDONLY | O_CLOEXEC)), create(outputs[0]),
                            create(outputs[1])};
  const std::string line =
      scenario::filled_command(programs.checks.get<std::string>("check"), {programs.values});
  const host::Command command = {line, directory_of_checker(programs),
                                 inherited_variables(line, programs.passed_variables)};
  const int status =
      wait_for_checker(host::start(host::launches_of(command, directory.path()),
                                   {files[0].number(), files[1].number(), files[2].number()}, nullptr),
                       outputs, is_abandoned);
  if (status == 0) return {};
  const std::string errors(trimmed(read_file(outputs[1])));
  if (!WIFEXITED(status) || WEXITSTATUS(status) != 1 || has_stack_trace(errors)) {
    std::istringstream lines(errors);
    const std::string words = host::last_words_in(lines);
    refuse_checker(fmt::format("broke: it {} {}{}",
                               WIFEXITED(status) ? "exited with status" : "was ended by signal",
                               WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status),
                               words.empty() ? "" : ", and said " + quoted_output(words)));
  }
  std::string reason(trimmed(read_file(outputs[0])));
  if (reason.empty()) reason = errors;
  std::ranges::replace(reason, '\n', ' ');
  return metrics::Finding{
      .text = "\"check\" rejects the history" +
              (reason.empty() ? ", and gives no reason" : ": " + quoted_output(reason, kMaxOfReason)),
      .kind = checks::kObjected,
      .metric = std::string(checks::kObjections),
      .mark = checks::masked(reason)};
}

}  // namespace hearsay::harness
