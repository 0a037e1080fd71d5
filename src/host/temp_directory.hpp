#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "host/descriptor.hpp"
#include "host/guard.hpp"

namespace hearsay::host {

/// A temporary folder. Its path is canonical. The destructor removes it.
class TempDirectory {
 public:
  /// With a random name.
  TempDirectory() : path_(make_directory()) {}

  /// With a path that begins with `prefix`, which must be canonical. The folder has a shared lock, and the
  /// guard removes it if Hearsay is killed.
  explicit TempDirectory(const std::string& prefix);

  /// With a name that depends only on `identity`, since a program may send the path of its folder to others.
  /// Waits while another run has that folder. If another user has it, or once `is_abandoned` returns true,
  /// the name is random. If it `is_hidden`, the name begins with a dot.
  TempDirectory(std::string_view identity, const std::function<bool()>& is_abandoned, bool is_hidden = false);

  ~TempDirectory();
  TempDirectory(const TempDirectory&) = delete;
  TempDirectory& operator=(const TempDirectory&) = delete;

  const std::string& path() const { return path_; }

 private:
  std::string path_;
  std::string trust_;
  Descriptor lock_;
};

/// Why a folder has no room for another small file, or nothing if it has.
std::optional<std::string> why_no_space(const std::string& directory);

}  // namespace hearsay::host
