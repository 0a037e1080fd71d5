#pragma once

// Scenarios of the small server in tests/programs/catalogue.py.

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/pattern.hpp"
#include "tests/cli/servers.hpp"

namespace hearsay::cli {

class WithCatalogues : public WithServers {
 protected:
  static constexpr const char* kByKeys =
      "identity = { http = 'GET /id', jq = '.key' }\n"
      "members = { http = 'GET /members', every = '1s', jq = '.[] | select(.up) | .key' }\n";
  static constexpr const char* kWritesVersions = "write = { http = 'PUT /v{version}', body = '{version}' }\n";

  /// Three nodes of the server. `more` continues [nodes], and each node first logs `told`.
  static std::string catalogue(const std::string& quirks, const std::string& more,
                               const std::string& told = "") {
    return "cluster.nodes = 3\nclients.quiet = '10s'\nrun.length = '5s'\n[nodes]\nport = 8000\n"
           "start_within = '10s'\nlogs = 'logs'\ncommand = 'echo told " +
           told + "; exec python3 -S " HEARSAY_SOURCE_DIR "/tests/programs/catalogue.py {address} {peers} " +
           quirks + "'\n" + more;
  }

  nlohmann::json one_run(const std::string& scenario, std::vector<std::string> options = {}) const {
    options.emplace_back("--repeat=1");
    return result_of(scenario, options);
  }

  /// Returns what the pattern finds in the log of a node.
  std::vector<std::string> logged(int node, const std::string& pattern) const {
    std::vector<std::string> all;
    const scenario::Pattern compiled(pattern);
    for (const std::string& line :
         lines_of(text_of(directory_.path("logs/n" + std::to_string(node) + ".log"))))
      for (const std::string_view found : compiled.all_in(line)) all.emplace_back(found);
    return all;
  }

  /// Returns the key that a node had in its first incarnation.
  std::string key_of(int node) const { return logged(node, R"( key (\w+))").at(0); }
};

}  // namespace hearsay::cli
