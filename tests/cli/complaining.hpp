#pragma once

// A fixture with a cluster of tests/programs/complaining.py.

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {

class Complaining : public ::testing::Test {
 protected:
  /// Writes it.toml. `more` has lines with dotted keys.
  void describe(const std::string& flaw, const std::string& more = "") const {
    directory_.write("it.py", text_of(HEARSAY_SOURCE_DIR "/tests/programs/complaining.py"));
    directory_.write("base.toml",
                     "cluster.nodes = 3\npublish.versions = 4\n[nodes]\ncommand = 'python3 it.py " + flaw +
                         R"( {address} {port} {peer}'
port = 7000
durable = false
write = { send = "{version}\n", match = '^ok' }
read = { log = '^has (\d+)' }
)");
    directory_.write("it.toml", "extends = 'base.toml'\n" + more);
  }

  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.environment = {"COLUMNS=200"}, .directory = directory_.path("")});
  }

  Ended run(const std::string& flaw, const std::string& more = "",
            std::vector<std::string> words = {}) const {
    describe(flaw, more);
    words.insert(words.begin(), {"run", "it.toml"});
    return here(words);
  }

  std::string file(const std::string& name) const { return text_of(directory_.path(name)); }
  nlohmann::json json(const std::string& name) const { return nlohmann::json::parse(file(name)); }

  Folder directory_;
};

}  // namespace hearsay::cli
