#include "results/verdict/caveats.hpp"

#include <fmt/format.h>

#include "scenario/groups.hpp"

namespace hearsay::verdict {
namespace {

bool lacks_members_and_data(const scenario::Programs& programs) {
  return programs.server && programs.server->container && !programs.server->members &&
         !programs.server->read && !programs.server->agree;
}

}  // namespace

std::vector<std::string> caveats_of(const scenario::Scenario& scenario) {
  std::vector<std::string> all = scenario.caveats;
  if (lacks_members_and_data(scenario.programs) && why_nothing_is_checked(scenario).empty())
    all.push_back(fmt::format(
        "Hearsay checked only crashes, hangs, {}and traffic. It did not check members or data",
        scenario.programs.server.value().invariants.empty() ? "" : "healthchecks or invariants, "));
  return all;
}

std::string why_nothing_is_checked(const scenario::Scenario& scenario) {
  for (const scenario::Server* server : scenario::servers_in(scenario.programs))
    if (scenario::is_recognized(*server) && lacks_members_and_data(scenario.programs))
      return fmt::format(
          R"(the containers run {}, but Hearsay can check neither their members nor their data. Add "members", or "write" and "read", to a description; a password goes into "login" or "headers")",
          server->container.value().recognized);
  return "";
}

}  // namespace hearsay::verdict
