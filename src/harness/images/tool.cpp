#include "harness/images/tool.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <fstream>
#include <iterator>
#include <optional>
#include <thread>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "host/descriptor.hpp"

namespace hearsay::images {
namespace {

std::string all_of_file(const host::Descriptor& file) {
  std::ifstream in(file.path());
  return {std::istreambuf_iterator<char>(in), {}};
}

/// Returns nothing if a question got no answer in time. The words of a build may have secrets, so they are
/// not shown.
std::optional<int> status_of(pid_t process, const std::vector<std::string>& words, ToolUse use) {
  using namespace std::chrono_literals;
  const auto began = std::chrono::steady_clock::now();
  int status = -1;
  for (bool has_told = use == ToolUse::build; waitpid(process, &status, WNOHANG) == 0;
       std::this_thread::sleep_for(5ms)) {
    const auto waited = std::chrono::steady_clock::now() - began;
    if (waited > 10s && !std::exchange(has_told, true))
      fmt::print(stderr, "Hearsay is waiting for `{}`\n",
                 printable(fmt::format("{}", fmt::join(words, " "))));
    if (use != ToolUse::question || waited < 2min) continue;
    kill(process, SIGKILL);
    waitpid(process, nullptr, 0);
    return {};
  }
  return status;
}

}  // namespace

ToolResult run_tool(std::vector<std::string> words, ToolUse use) {
  const host::Descriptor output(memfd_create("output", MFD_CLOEXEC));
  const host::Descriptor errors(memfd_create("errors", MFD_CLOEXEC));
  std::vector<char*> arguments(words.size() + 1);
  std::ranges::transform(words, arguments.begin(), [](std::string& word) { return word.data(); });
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_adddup2(&files, use == ToolUse::download ? STDERR_FILENO : output.number(),
                                   STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, (use == ToolUse::build ? output : errors).number(), STDERR_FILENO);
  pid_t process = 0;
  const int error = posix_spawnp(&process, arguments[0], &files, nullptr, arguments.data(), environ);
  posix_spawn_file_actions_destroy(&files);
  if (error != 0) return {};
  const std::optional<int> status = status_of(process, words, use);
  if (!status) return {true, false, "", words[0] + " gave no answer within two minutes"};
  const std::string said(trimmed(all_of_file(errors)));
  const std::string last = said.substr(said.rfind('\n') + 1);
  const std::size_t message = last.find(" msg=");
  return {
      true, status == 0, all_of_file(output),
      fmt::format("{} says: {}", words[0], last.substr(message == std::string::npos ? 0 : message + 5, 600))};
}

}  // namespace hearsay::images
