#pragma once

// The files on a node's disk that may hold its writes, and which of them change.

#include <map>
#include <set>
#include <string>

#include "base/file_status.hpp"
#include "host/disk.hpp"

namespace hearsay::harness {

/// The content of each file, by the name that users call it.
using DataFiles = std::map<std::string, Fingerprint>;

/// Leaves out the files that Hearsay has `given` to the node.
inline DataFiles data_files_on(const host::Disk& disk, const std::map<std::string, std::string>& given) {
  DataFiles files;
  disk.for_each_file([&](const std::filesystem::path& place) {
    if (std::string name = disk.directory().name_of(place); !given.contains(name))
      files.emplace(std::move(name), fingerprint_of(place));
  });
  return files;
}

/// The files that are new or have changed.
inline std::set<std::string> changes_between(const DataFiles& before, const DataFiles& now) {
  std::set<std::string> names;
  for (const auto& [name, content] : now)
    if (const auto old = before.find(name); old == before.end() || old->second != content) names.insert(name);
  return names;
}

}  // namespace hearsay::harness
