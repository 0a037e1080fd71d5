#pragma once

// Snapshots of the files on a node's disk, to find out which files change and so may store its writes.

#include <map>
#include <set>
#include <string>

#include "base/file_status.hpp"
#include "host/disk.hpp"

namespace hearsay::harness {

/// A fingerprint of each file's content, by the file name that is shown to users.
using DataFiles = std::map<std::string, Fingerprint>;

/// Returns a snapshot of `disk`, without the files in `given`, which Hearsay wrote for the node.
inline DataFiles data_files_on(const host::Disk& disk, const std::map<std::string, std::string>& given) {
  DataFiles files;
  disk.for_each_file([&](const std::filesystem::path& place) {
    if (std::string name = disk.directory().name_of(place); !given.contains(name))
      files.emplace(std::move(name), fingerprint_of(place));
  });
  return files;
}

/// Returns the names of the files in `now` that are new or different since `before`.
inline std::set<std::string> changes_between(const DataFiles& before, const DataFiles& now) {
  std::set<std::string> names;
  for (const auto& [name, content] : now)
    if (const auto old = before.find(name); old == before.end() || old->second != content) names.insert(name);
  return names;
}

}  // namespace hearsay::harness
