#pragma once

#include <filesystem>
#include <system_error>

namespace hearsay {

/// The file that starts this program; empty if it is not known. In the archive, the running file is only its
/// loader.
inline std::filesystem::path own_path() {
  std::error_code error;
  const std::filesystem::path running = std::filesystem::read_symlink("/proc/self/exe", error);
  return running.parent_path().filename() == "loader" ? running.parent_path().parent_path() / "bin/hearsay"
                                                      : running;
}

}  // namespace hearsay
