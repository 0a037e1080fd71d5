#include "harness/images/tool.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <optional>
#include <thread>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "host/launch.hpp"

namespace hearsay::images {
namespace {

/// Waits for a tool and returns its wait status, or nothing if a query timed out. The command line of a build
/// is never printed, since it may contain secrets.
std::optional<int> status_of(pid_t process, const std::vector<std::string>& words, ToolUse use) {
  using namespace std::chrono_literals;
  const auto began = std::chrono::steady_clock::now();
  int status = -1;
  for (bool has_printed_notice = use == ToolUse::build; waitpid(process, &status, WNOHANG) == 0;
       std::this_thread::sleep_for(5ms)) {
    const auto waited = std::chrono::steady_clock::now() - began;
    if (waited > 10s && !std::exchange(has_printed_notice, true))
      fmt::print(stderr, "Hearsay is waiting for `{}`\n",
                 printable(fmt::format("{}", fmt::join(words, " "))));
    if (use != ToolUse::query || waited < 2min) continue;
    kill(process, SIGKILL);
    waitpid(process, nullptr, 0);
    return {};
  }
  return status;
}

}  // namespace

ToolResult run_tool(const std::vector<std::string>& words, ToolUse use) {
  const host::ToolOutput output;
  const host::ToolOutput errors;
  const host::ToolSetup setup = {.output = use == ToolUse::download ? STDERR_FILENO : output.number(),
                                 .errors = (use == ToolUse::build ? output : errors).number()};
  std::error_code error;
  const pid_t process = host::start_tool(words, setup, error);
  if (error) return {};
  const std::optional<int> status = status_of(process, words, use);
  if (!status) return {true, false, "", words[0] + " gave no answer within two minutes"};
  const std::string said(trimmed(errors.text()));
  const std::string last = said.substr(said.rfind('\n') + 1);
  const std::size_t message = last.find(" msg=");
  return {
      true, status == 0, output.text(),
      fmt::format("{} says: {}", words[0], last.substr(message == std::string::npos ? 0 : message + 5, 600))};
}

}  // namespace hearsay::images
