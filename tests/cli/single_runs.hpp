#pragma once

// One run of a small cluster, and the facts in its JSON and its logs.

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {

class SingleRuns : public WithServers {
 protected:
  using Json = nlohmann::json;

  static constexpr const char* kMoody =
      "python3 -S " HEARSAY_SOURCE_DIR "/tests/programs/moody.py {address} {peers}";
  static constexpr const char* kMoodyVersions =
      "write = { send = 'SET {version}', match = '^ok' }\nread = { send = 'GET', match = 'v(\\d+)', every = "
      "'1s' }\n";

  /// Two nodes of tests/programs/moody.py. `more` continues [nodes].
  static std::string moody(const std::string& mood, const std::string& more) {
    return pair_of(kMoody + (' ' + mood), more);
  }

  /// Two nodes with this command, which has no single quotes.
  static std::string pair_of(const std::string& command, const std::string& more) {
    return "cluster.nodes = 2\nclients.quiet = '10s'\n[nodes]\nport = 8000\ncommand = '" + command + "'\n" +
           more;
  }

  /// The nodes of moody.py and server.py miss each other in this partition.
  static std::string short_cut() {
    return fault("cut", "partition", "between = [0, '*']\nat = '1s'\nfor = '5s'");
  }

  /// Runs the scenario once with these settings, and keeps its logs.
  Json once(const std::string& scenario, const std::vector<std::string>& settings = {}) const {
    std::vector<std::string> options = {"--repeat=1", "--set=nodes.logs=logs"};
    for (const std::string& setting : settings) options.push_back("--set=" + setting);
    return result_of(scenario, options);
  }

  /// The kinds of all findings, with those that only warn.
  static std::set<std::string> kinds_in(const Json& result) {
    std::set<std::string> kinds;
    for (const Json& finding : result.at("programs").at("findings"))
      kinds.insert(finding.at("kind").get<std::string>());
    return kinds;
  }

  static Json figure_of(const Json& result, const char* name) {
    return result.at("programs").at("figures").at(name);
  }

  /// The seconds at which a node logged this text in the last run of `once`.
  std::vector<double> times_of(const std::string& text, int node) const {
    std::vector<double> times;
    for (const std::string& line : lines_of(file("logs/n" + std::to_string(node) + ".log")))
      if (line.contains(text)) times.push_back(std::stod(line));
    return times;
  }

  std::string file(const std::string& name) const { return text_of(directory_.path(name)); }

  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.environment = {"COLUMNS=1000"}, .directory = directory_.path("")});
  }
};

}  // namespace hearsay::cli
