#pragma once

// The container of one node: what its image and its description say together.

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
  /// The server must have a container, and outlive this object. Throws CannotRun.
  Container(const scenario::Server& server, const std::string& hostname);

  const std::shared_ptr<const host::Container>& settings() const { return settings_; }

  /// Returns the program and the arguments of the node, whose command has no placeholders any more.
  std::vector<std::string> words_for(const std::string& command) const;

  /// Returns the folder of the node. If that is new, its volumes get their first files. Throws CannotRun.
  host::NodeDirectory prepare(const std::filesystem::path& path) const;

  std::unique_ptr<const host::Isolation> root_for(const host::NodeDirectory& directory,
                                                  std::uint32_t incarnation) const;

  /// Returns the real files in the folders that the node shares with other containers, and may change. `path`
  /// is its folder.
  std::vector<std::filesystem::path> shared_files(const std::filesystem::path& path) const;

  /// Whether a command would find this program in the image.
  bool has_program(const std::string& name) const;

 private:
  void fill(const scenario::Mount& mount, const std::filesystem::path& place,
            const host::NodeDirectory& directory) const;

  const scenario::Container& written_;
  const images::Image& image_;
  std::shared_ptr<const host::Container> settings_;
  std::map<std::filesystem::path, scenario::Mount> mounts_;  // The keys are canonical in the image.
};

}  // namespace hearsay::harness
