#pragma once

// Images of BusyBox, and compose files that run them.

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <string>
#include <vector>

#include "tests/cli/peer_source.hpp"
#include "tests/cli/servers.hpp"

namespace hearsay::cli {

class WithImages : public WithServers {
 protected:
  /// Runs a shell command in the folder, and returns its status.
  int shell(const std::string& line) const {
    // NOLINTNEXTLINE(bugprone-command-processor,cert-env33-c,concurrency-mt-unsafe)
    return std::system(("cd '" + directory_.path("") + "' && " + line).c_str());
  }

  void make_image(const std::string& quirks = "", const std::string& file = "box.tar") const {
    ASSERT_EQ(shell("python3 " HEARSAY_SOURCE_DIR "/tests/images/image.py " + file + ' ' + quirks), 0);
  }

  /// Builds the server "peer", which the quirk "adds=peer" puts into an image.
  void build_peer() const {
    directory_.write("peer.c", kSourceOfPeer);
    ASSERT_EQ(shell("musl-gcc -g -static -o peer peer.c"), 0);
  }

  /// Writes a script that stands for Docker or skopeo. It notes its arguments in the file "calls".
  void write_tool(const std::string& name, const std::string& script) const {
    std::filesystem::permissions(
        directory_.write(name, "#!/bin/sh\nPATH=/usr/bin:/bin\necho \"$*\" >>calls\n" + script),
        std::filesystem::perms::owner_all);
  }

  /// Hearsay has its own cache, and finds only the tools in the folder.
  Surroundings surroundings() const {
    return {.environment = {"XDG_CACHE_HOME=" + directory_.path("cache"), "COLUMNS=1000", "OF_CALLER=seen",
                            "PATH=" + directory_.path("")},
            .directory = directory_.path("")};
  }

  /// The services n1 and n2 run `start`, and then call each other once a second. `more` continues their keys.
  void write_compose(const std::string& start, const std::string& more = "",
                     const std::string& others = "") const {
    directory_.write(
        "node.sh",
        start +
            "\nhttpd -p 80 -h /tmp\nwhile sleep 1; do wget -q -O- http://n1 http://n2 2>/dev/null; done\n");
    directory_.write("compose.yaml",
                     "services:\n  n1: &node\n    image: box.tar\n    volumes: ['./node.sh:/node.sh']\n    "
                     "entrypoint: [sh, /node.sh]\n" +
                         more + "  n2: *node\n" + others);
  }

  Ended run(const std::string& file, const std::vector<std::string>& more = {}) const {
    std::vector<std::string> words = {"run", file, "--repeat=1", "--set=nodes.logs=logs"};
    words.append_range(more);
    return hearsay(words, surroundings());
  }

  Ended run_only_with(const std::string& keys, const std::vector<std::string>& more = {}) const {
    return run(directory_.write(
                   "it.toml", "extends = 'compose.yaml'\nrun.length = '10s'\nclients.quiet = '10s'\n" + keys),
               more);
  }

  /// The description also gets an invariant, since containers pass only if something checks them.
  Ended run_with(const std::string& keys, const std::vector<std::string>& more = {}) const {
    return run_only_with("nodes.invariants.up.run = 'true'\n" + keys, more);
  }

  std::string log_of(int node) const {
    return text_of(directory_.path("logs/n" + std::to_string(node) + ".log"));
  }
};

}  // namespace hearsay::cli
