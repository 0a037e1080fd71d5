// Lets a known server run with the invariants that it had when an earlier release measured its baseline.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "compare/check_sides.hpp"
#include "scenario/groups.hpp"
#include "scenario/load.hpp"

namespace hearsay::compare {
namespace {

bool names_invariant(const Keys& keys, const std::string& name) {
  return std::ranges::any_of(keys, [part = ".invariants." + name + '.'](const auto& key) {
    return key.first.find(part) != std::string::npos;
  });
}

/// Returns the invariants that the description of a known server has gained since the baseline.
std::set<std::string> gained_invariants(const baseline::BaselineEntry& before, const CheckJob& work) {
  std::set<std::string> all;
  for (const scenario::Server* server : scenario::servers_in(work.scenario.programs))
    for (const auto& [name, ask] : server->invariants) {
      const bool is_shipped = ask.where.file.starts_with(scenario::kFileOfKnownServer) ||
                              (work.scenario.files.empty() && ask.where.file == work.scenario.file);
      // The keys lack what Hearsay adds to containers. Each baseline with Nomad's "leader" counts waivers.
      const bool is_new_in_container = server->container && server->container->recognized == "nomad" &&
                                       name == "leader" &&
                                       !before.samples.named.contains(std::string(checks::kWaived));
      if (!names_invariant(before.keys, name) &&
          (names_invariant(work.keys, name) ? is_shipped : is_new_in_container))
        all.insert(name);
    }
  return all;
}

/// To ignore its findings would not do: a run waits for each invariant, which changes its times and traffic.
void leave_out_invariant(const std::string& name, CheckJob& work) {
  scenario::ProgramConfig& programs = work.scenario.programs;
  for (auto* server : {&programs.server, &programs.ungrouped})
    if (*server) (*server)->invariants.erase(name);
  for (scenario::Group& group : programs.groups)
    if (group.server) group.server->invariants.erase(name);
  std::erase_if(work.scenario.expectations, [&](const scenario::Expectation& each) {
    return each.source != scenario::Expectation::Source::written && each.condition.spec != nullptr &&
           !checks::why_not(*each.condition.spec, work.scenario).empty();
  });
  const std::string key = "nodes.invariants." + name;
  if (std::erase_if(work.keys, [&](const auto& each) { return each.first.starts_with(key + '.'); }) > 0)
    work.set.push_back(key + "=false");
  work.gaps.push_back(fmt::format(
      "the baseline lacks the invariant {}, so this check runs without it; --update adds it", quote(name)));
}

}  // namespace

void leave_out_gained_invariants(const baseline::BaselineEntry& before, CheckJob& work) {
  for (const std::string& name : gained_invariants(before, work)) leave_out_invariant(name, work);
}

}  // namespace hearsay::compare
