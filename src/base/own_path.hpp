#pragma once

#include <filesystem>
#include <system_error>

namespace hearsay {

/// Returns the path with which to start Hearsay again, or an empty path if it is unknown. This is normally
/// the target of /proc/self/exe. The release archive starts Hearsay through its own dynamic loader, to which
/// /proc/self/exe then points. In that case, the result is the archive's bin/hearsay.
inline std::filesystem::path hearsay_executable() {
  std::error_code error;
  const std::filesystem::path running = std::filesystem::read_symlink("/proc/self/exe", error);
  return running.parent_path().filename() == "loader" ? running.parent_path().parent_path() / "bin/hearsay"
                                                      : running;
}

}  // namespace hearsay
