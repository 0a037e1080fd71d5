#pragma once

#include <gtest/gtest.h>

#include "tests/cli/process.hpp"

namespace hearsay::cli {

/// A folder with lone.toml. Its server logs its arguments and API_TOKEN, and then idles.
class LoneServer : public ::testing::Test {
 protected:
  LoneServer() {
    directory_.write("lone.sh", "echo \"has $* $API_TOKEN\"; printf 'up n%s\\n' 0 1 2; exec sleep 100000\n");
    directory_.write("lone.toml", R"(cluster.nodes = 3
run.length = "1s"
clients.quiet = "1s"
[nodes]
command = "sh lone.sh {name}"
port = 7000
ready.log = '^up'
members = { log = '^up (\S+)', gone = '^down (\S+)' }
)");
  }

  Ended here(const std::vector<std::string>& words, const std::vector<std::string>& variables = {}) const {
    return hearsay(words, {.environment = variables, .directory = directory_.path("")});
  }
  std::string file(const std::string& name) const { return text_of(directory_.path(name)); }

  Folder directory_;
};

}  // namespace hearsay::cli
