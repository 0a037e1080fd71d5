#include "questions/try/coverage.hpp"

#include <fmt/format.h>

#include <array>
#include <string_view>
#include <utility>

#include "faults/drawing.hpp"
#include "questions/try/profile.hpp"

namespace hearsay::questions {

namespace {

using Gap = report::Tried::Coverage::Gap;

std::vector<std::string> checks_of(const Subject& subject) {
  const std::array<std::pair<bool, std::string_view>, 9> checks = {
      {{true, "crashes"},
       {subject.has_versions() && !subject.is_map(),
        subject.promises_delivery() ? "lost versions" : "lost versions, which only warn"},
       {subject.is_map(), "keys that differ or come back"},
       {subject.has_members(), "who is believed alive"},
       {subject.has_agree(), "agreement"},
       {subject.has_invariants(), "invariants"},
       {subject.server().has_value(), "storms"},
       {subject.keys.find("forbid") != nullptr, "forbidden lines"},
       {subject.keys.find("check") != nullptr, "your checker"}}};
  std::vector<std::string> names;
  for (const auto& [applies, name] : checks)
    if (applies) names.emplace_back(name);
  return names;
}

std::vector<Gap> gaps_of(const Trial& trial, const Subject& subject) {
  const bool is_server = subject.server().has_value();
  const bool has_machines = is_server && !subject.has_one_process();
  const scenario::Server server = subject.server().value_or(scenario::Server());
  const scenario::Search& search = subject.file.search;
  std::vector<Gap> gaps;
  const auto add = [&](bool is_open, std::string what, std::string remedy) {
    if (is_open) gaps.push_back({std::move(what), std::move(remedy)});
  };

  add(subject.has_versions() && !subject.crash && !subject.has_one_process(),
      "whether versions survive a kill", "--crash");
  add(!subject.has_versions(), "whether versions spread", R"("write" and "read" in [nodes])");
  add(has_machines && !subject.has_members(), "who is believed alive", R"("members" in [nodes])");
  add(subject.has_versions() && server.read && server.read->every == 0, "whether a node forgets a version",
      R"("every" in "read")");
  add(is_server && subject.has_versions() && !subject.is_map(), "values that replace others",
      R"({key} in "write")");
  add(subject.is_map() && !server.erase, "deleted keys that come back", R"("delete" in [nodes])");
  add(has_machines && !faults::Stage{subject.file.programs, 0, 0, 0}.can_join(), "nodes that join later",
      R"("join" in [nodes])");
  add(has_machines && subject.has_members() && !server.actions.contains(scenario::kRemove),
      "the removal of a dead node", R"("remove" in [nodes])");
  add(is_server && !subject.has_agree(), "other state, such as a leader", R"("agree" in [nodes])");
  add(is_server && !subject.has_invariants(), "what must hold within one node", "[nodes.invariants]");
  add(!search.without.empty(), fmt::format("{}", fmt::join(search.without, ", ")),
      R"(no "without" in [search])");
  add(has_machines && search.destroys.has_value(),
      search.destroys == 0U
          ? "nodes that die for good, or are emptied"
          : fmt::format("more than {} that die for good, or are emptied", search.destroys.value_or(0)),
      R"(a greater "destroys" in [search])");
  add(has_machines && scenario::has_one_contact(subject.file.programs),
      "node 0 alone dies for good, is emptied or moves", "nodes that can join and write without it");
  add(has_machines && scenario::has_one_host(subject.file), "a new address", R"(no "one_host")");
  add(trial.has_virtual_time && !trial.had_marathon, "a partition of 20 minutes", "more --runs");
  return gaps;
}

}  // namespace

report::Tried::Coverage coverage_of(const Trial& trial, const Subject& subject) {
  return {trial.faults, checks_of(subject), gaps_of(trial, subject), trial.untested};
}

}  // namespace hearsay::questions
