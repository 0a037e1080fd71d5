#include "verdict/caveats.hpp"

#include <fmt/format.h>
#include <algorithm>

#include "scenario/groups.hpp"

namespace hearsay::verdict {
namespace {

constexpr std::string_view kOnPublishedWrites =
    "A write to Redis is a published message, and no key. So a lost write does not mean a lost key";

bool has_no_members_or_data(const scenario::ProgramConfig& programs) {
  return programs.server && programs.server->container && !programs.server->members &&
         !programs.server->read && !programs.server->agree;
}

bool writes_by_publishing(const scenario::ProgramConfig& programs) {
  return programs.server && programs.server->write && programs.server->write->text.starts_with("PUBLISH ");
}

}  // namespace

std::vector<std::string> caveats_of_nodes(const scenario::Scenario& scenario) {
  std::vector<std::string> all = scenario.caveats;
  // A scenario that an earlier release of Hearsay stored in a sweep may already list this caveat, so it is
  // not added twice.
  if (writes_by_publishing(scenario.programs) && !std::ranges::contains(all, kOnPublishedWrites))
    all.emplace_back(kOnPublishedWrites);
  if (has_no_members_or_data(scenario.programs) && !why_nothing_is_checked(scenario))
    all.emplace_back(
        "Hearsay checked only crashes, hangs, healthchecks or invariants, and traffic. It did not check "
        "members or data");
  return all;
}

std::optional<std::string> why_nothing_is_checked(const scenario::Scenario& scenario) {
  if (!has_no_members_or_data(scenario.programs)) return std::nullopt;
  for (const scenario::Server* server : scenario::servers_in(scenario.programs))
    if (scenario::is_recognized(*server))
      return fmt::format(
          R"(the containers run {}, but Hearsay can check neither their members nor their data. Add "members", or "write" and "read", to a description; a password goes into "login" or "headers")",
          server->container.value().recognized);
  if (!scenario.programs.server.value().invariants.empty()) return std::nullopt;
  return R"(Hearsay cannot see whether the containers work. Give a service a "healthcheck", or add "members", or "write" and "read", to a description; `hearsay init` drafts one from a compose file)";
}

}  // namespace hearsay::verdict
