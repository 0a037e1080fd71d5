#include "verdict/caveats.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>

#include "base/text.hpp"
#include "base/units.hpp"
#include "scenario/groups.hpp"

namespace hearsay::verdict {
namespace {

constexpr std::string_view kOnPublishedWrites =
    "A write to Redis is a published message, and no key. So a lost write does not mean a lost key";

bool lacks_members_and_data(const scenario::ProgramConfig& programs) {
  return programs.server && programs.server->container && !programs.server->members &&
         !programs.server->read && !programs.server->agree;
}

bool writes_by_publishing(const scenario::ProgramConfig& programs) {
  return programs.server && programs.server->write && programs.server->write->text.starts_with("PUBLISH ");
}

/// A program that makes its own messages has its own pace.
Duration time_between_writes(const scenario::Scenario& scenario, const metrics::Outcome& outcome) {
  if (!scenario::makes_messages(scenario) || outcome.versions.empty()) return scenario.publish.interval;
  const metrics::VersionRecord& last = outcome.versions.back();
  const auto made = static_cast<std::uint64_t>(last.version);
  return scenario::time_between_messages(made, last.published) / kMillisecond * kMillisecond;
}

}  // namespace

std::vector<std::string> caveats_of_nodes(const scenario::Scenario& scenario) {
  std::vector<std::string> all = scenario.caveats;
  // A stored row of an earlier release may have this caveat already.
  if (writes_by_publishing(scenario.programs) && std::ranges::count(all, kOnPublishedWrites) == 0)
    all.emplace_back(kOnPublishedWrites);
  if (lacks_members_and_data(scenario.programs) && why_nothing_is_checked(scenario).empty())
    all.emplace_back(
        "Hearsay checked only crashes, hangs, healthchecks or invariants, and traffic. It did not check "
        "members or data");
  return all;
}

std::vector<std::string> caveats_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome) {
  std::vector<std::string> all = caveats_of_nodes(scenario);
  const scenario::PublishConfig& publish = scenario.publish;
  if (!publish.has_default_versions || publish.versions == 0 || publish.interval == 0) return all;
  const Duration interval = time_between_writes(scenario, outcome);
  const Tick last_write = static_cast<Tick>(publish.versions) * interval;
  std::vector<std::string> late;
  Tick end = 0;
  for (const scenario::Fault& fault : scenario.faults) {
    const scenario::RandomTimes times = fault.spread.value_or(scenario::RandomTimes{fault.window});
    const auto seen = std::ranges::find(outcome.faults, fault.name, &metrics::FaultHits::name);
    const bool is_cued = scenario::is_cued(fault) && seen != outcome.faults.end();
    const Tick latest = is_cued ? seen->began : times.earliest.at + times.at;
    const bool varies = times.earliest.at <= last_write && (!is_cued || outcome.runs > 1);
    if (!fault.is_on_messages || latest <= last_write) continue;
    late.push_back(quote(fault.name) + (varies ? " in some runs" : ""));
    end = std::max(
        end, latest + (times.earliest.length == kNever ? last_write : times.earliest.length + times.length));
  }
  if (!late.empty())
    all.push_back(
        fmt::format("The {} default writes end at {}, before the start of {}. To write during the faults, "
                    "set versions = {} in [publish]",
                    publish.versions, format_duration(last_write), fmt::join(late, " and "),
                    (end + interval - 1) / interval));
  return all;
}

std::string why_nothing_is_checked(const scenario::Scenario& scenario) {
  if (!lacks_members_and_data(scenario.programs)) return "";
  for (const scenario::Server* server : scenario::servers_in(scenario.programs))
    if (scenario::is_recognized(*server))
      return fmt::format(
          R"(the containers run {}, but Hearsay can check neither their members nor their data. Add "members", or "write" and "read", to a description; a password goes into "login" or "headers")",
          server->container.value().recognized);
  if (!scenario.programs.server.value().invariants.empty()) return "";
  return R"(Hearsay cannot see whether the containers work. Give a service a "healthcheck", or add "members", or "write" and "read", to a description; `hearsay init` drafts one from a compose file)";
}

}  // namespace hearsay::verdict
