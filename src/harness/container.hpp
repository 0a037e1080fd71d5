#pragma once

// The container of one node. It combines the configuration of the image with the overrides and mounts of the
// description.

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/images/image.hpp"
#include "host/command.hpp"
#include "host/container.hpp"
#include "host/isolation.hpp"
#include "host/node_directory.hpp"
#include "scenario/server.hpp"

namespace hearsay::harness {

class Container {
 public:
  /// `server` must describe a container, and must outlive this object. Throws `CannotRun` if the image or its
  /// user cannot be found.
  Container(const scenario::Server& server, const std::string& hostname);

  const std::shared_ptr<const host::Container>& settings() const { return settings_; }

  /// Returns the program and arguments that the container executes. The placeholders in `command` must
  /// already be filled in.
  std::vector<std::string> words_for(const std::string& command) const;

  /// Returns the node's directory at `path`, and fills the volumes that are new or temporary with their
  /// initial files. Throws `CannotRun` if that fails.
  host::NodeDirectory prepare(const std::filesystem::path& path) const;

  /// Returns the mounts that form the container's root file system for one start.
  std::unique_ptr<const host::Isolation> root_for(const host::NodeDirectory& directory,
                                                  std::uint32_t incarnation) const;

  /// Returns the paths, on the real machine, of the files in the writable volumes that the node shares with
  /// other containers. `path` is the node's directory.
  std::vector<std::filesystem::path> shared_files(const std::filesystem::path& path) const;

  /// Whether the image has an executable called `name` on the container's PATH.
  bool has_program(const std::string& name) const;

 private:
  void fill(const scenario::Mount& mount, const std::filesystem::path& place,
            const host::NodeDirectory& directory) const;

  const scenario::Container& written_;
  const images::Image& image_;
  std::shared_ptr<const host::Container> settings_;
  std::map<std::filesystem::path, scenario::Mount> mounts_;  // By canonical path inside the image.
};

}  // namespace hearsay::harness
