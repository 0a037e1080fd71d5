#include "base/process_exit.hpp"

#include <fmt/format.h>
#include <sys/wait.h>

#include <cstring>

namespace hearsay {

std::string Frame::text() const {
  if (file.empty()) return fmt::format("{:#x}", offset);
  return fmt::format("{}{}{} ({})", function.empty() ? fmt::format("+{:#x}", offset) : function,
                     source.empty() ? "" : " at ", source, file.substr(file.rfind('/') + 1));
}

std::vector<std::string_view> LastOutput::lines() const {
  std::vector<std::string_view> all;
  for (const std::vector<std::string>& thread : threads) all.append_range(thread);
  return all;
}

std::string_view LastOutput::last_line() const {
  if (!ending_thread) return "";
  const std::vector<std::string>& own = threads[*ending_thread];
  const auto last =
      std::find_if(own.rbegin(), own.rend(), [](const std::string& each) { return !each.empty(); });
  return last == own.rend() ? "" : std::string_view(*last);
}

ProcessExit ProcessExit::of_wait(int status) {
  if (!WIFSIGNALED(status))
    return {Cause::status, fmt::format("exited with status {}", WEXITSTATUS(status)), WEXITSTATUS(status)};
  const int signal = WTERMSIG(status);
  return {Cause::signal, fmt::format("was ended by signal {} ({})", signal, strsignal(signal)), signal};
}

}  // namespace hearsay
