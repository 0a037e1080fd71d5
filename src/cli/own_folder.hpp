#pragma once

// A folder whose files Hearsay replaces each time. A list in it has the hash of each file that Hearsay wrote.
// So Hearsay never deletes what the user put there, or changed.

#include <string>
#include <string_view>

#include "host/descriptor.hpp"

namespace hearsay::cli {

class OwnFolder {
 public:
  /// Why there can be no such folder at `path`; empty: there can. Changes nothing.
  static std::string why_not(const std::string& path);

  /// Makes the folder, waits until no other Hearsay writes there, and deletes what Hearsay wrote before.
  /// Throws CannotRun.
  explicit OwnFolder(std::string path);

  /// Returns the path of the file. A file of the user that has this name is renamed: NAME.1, NAME.2 and so
  /// on. Throws CannotRun.
  std::string write(const std::string& name, std::string_view text);

  const std::string& path() const { return path_; }

 private:
  void replace(const std::string& name, std::string_view text) const;

  std::string path_;
  host::Descriptor lock_;
  std::string list_;
};

}  // namespace hearsay::cli
