#include "base/ending.hpp"

#include <fmt/format.h>
#include <sys/wait.h>

#include <cstring>

namespace hearsay {

std::string Frame::text() const {
  if (file.empty()) return fmt::format("{:#x}", offset);
  return fmt::format("{}{}{} ({})", function.empty() ? fmt::format("+{:#x}", offset) : function,
                     source.empty() ? "" : " at ", source, file.substr(file.rfind('/') + 1));
}

Ending Ending::of_wait(int status) {
  if (!WIFSIGNALED(status))
    return {By::status, fmt::format("exited with status {}", WEXITSTATUS(status)), WEXITSTATUS(status)};
  const int signal = WTERMSIG(status);
  return {By::signal, fmt::format("was ended by signal {} ({})", signal, strsignal(signal)), signal};
}

}  // namespace hearsay
