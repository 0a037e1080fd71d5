#pragma once

// Nothing that a program starts or writes may be left behind, however Hearsay ends.

#include <filesystem>
#include <string>
#include <system_error>

namespace hearsay::host {

/// Forks, and returns in the child. This process becomes the guard: it waits for the child, passes signals on
/// to it, kills all processes that the child left behind, and ends as the child did. So nothing is left if
/// either of the two is killed. Call it before there are threads. Later calls do nothing.
void be_guarded();

/// Makes a temporary folder. The guard removes it when this process has ended, however it ends. Without a
/// guard the caller must remove it. Throws CannotRun.
std::string make_folder();

/// Kills all descendants of this process, even those that detached from their parents.
void end_descendants();

/// A folder for the files of nodes. The destructor removes it.
class Folder {
 public:
  Folder() : path_(make_folder()) {}
  ~Folder() {
    std::error_code error;
    std::filesystem::remove_all(path_, error);
  }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;

  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

/// Its destructor ends all processes that nodes started and left behind.
struct NothingLeft {
  NothingLeft() = default;
  ~NothingLeft() { end_descendants(); }
  NothingLeft(const NothingLeft&) = delete;
  NothingLeft& operator=(const NothingLeft&) = delete;
};

}  // namespace hearsay::host
