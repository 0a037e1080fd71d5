#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "host/descriptor.hpp"
#include "host/guard.hpp"

namespace hearsay::host {

/// A temporary directory with a canonical path. The destructor removes it.
class TempDirectory {
 public:
  /// Creates a directory with a random name.
  TempDirectory() : path_(make_directory()) {}

  /// Creates a directory whose path begins with `prefix`, which must be canonical. It holds a shared lock on
  /// the directory. If Hearsay is killed, its cleanup process (the guard of guard.hpp) removes the directory.
  explicit TempDirectory(const std::string& prefix);

  /// Creates a directory whose name depends only on `identity`. A program may send its path to its peers, so
  /// a random name would make runs differ. Waits while another run uses the directory. Falls back on a random
  /// name if another user owns it, or once `is_abandoned` returns true. With `is_hidden`, the name begins
  /// with a dot.
  TempDirectory(std::string_view identity, const std::function<bool()>& is_abandoned, bool is_hidden = false);

  ~TempDirectory();
  TempDirectory(const TempDirectory&) = delete;
  TempDirectory& operator=(const TempDirectory&) = delete;

  const std::string& path() const { return path_; }

 private:
  std::string path_;
  /// The link that registers the directory with the guard process, or empty.
  std::string cleanup_link_;
  Descriptor lock_;
};

/// Returns the reason why `directory` has no room for another small file, or nothing if it has room.
std::optional<std::string> why_no_space(const std::string& directory);

}  // namespace hearsay::host
