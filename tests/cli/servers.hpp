#pragma once

// Scenarios of the small server in tests/programs/server.py.

#include <gtest/gtest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {

class WithServers : public ::testing::Test {
 protected:
  static constexpr const char* kFromLog = "read = { log = 'got version (\\d+)' }\n";
  static constexpr const char* kMembers = "members = { log = '(\\S+) is alive', gone = '(\\S+) is dead' }\n";

  /// Three nodes of the server. `more` continues [nodes].
  static std::string server(const std::string& quirks, const std::string& more = "") {
    return "cluster.nodes = 3\nclients.quiet = '10s'\n[nodes]\nport = 8000\ncommand = 'python3 "
           "-S " HEARSAY_SOURCE_DIR "/tests/programs/server.py {address} {peers} " +
           quirks + "'\n" + more;
  }

  static std::string fault(const std::string& name, const std::string& kind, const std::string& more) {
    return "[[fault]]\nname = '" + name + "'\nkind = '" + kind + "'\n" + more + '\n';
  }

  static std::string expect(const std::string& that) { return "[[expect]]\nthat = '" + that + "'\n"; }

  /// Runs a command on the scenario. What it prints comes in one line, with single spaces.
  Ended command(const std::string& name, const std::string& scenario,
                std::vector<std::string> options = {}) const {
    // `try` gives all words after the file to the program.
    options.insert(name == "try" ? options.end() : options.begin(), directory_.write("it.toml", scenario));
    options.insert(options.begin(), name);
    Ended ended = hearsay(options, {.directory = directory_.path("")});
    for (std::string* text : {&ended.out, &ended.err}) {
      std::ranges::replace(*text, '\n', ' ');
      text->erase(
          std::unique(text->begin(), text->end(), [](char a, char b) { return a == ' ' && b == ' '; }),
          text->end());
    }
    return ended;
  }

  nlohmann::json result_of(const std::string& scenario, std::vector<std::string> options = {},
                           const std::string& name = "run") const {
    options.insert(options.end(), {"--json", "-"});
    const Ended ended = command(name, scenario, options);
    EXPECT_TRUE(nlohmann::json::accept(ended.out)) << ended.err;
    return nlohmann::json::parse(ended.out);
  }

  Folder directory_;
};

}  // namespace hearsay::cli
