#include "questions/try/coverage.hpp"

#include <fmt/format.h>

#include <array>
#include <string_view>
#include <utility>

#include "questions/try/profile.hpp"

namespace hearsay::questions {

std::string what_was_covered(const Trial& trial, const Subject& subject) {
  const std::array<std::pair<bool, std::string_view>, 8> checks = {
      {{true, "crashes"},
       {subject.has_versions && !subject.is_map(),
        subject.promises_delivery() ? "lost versions" : "lost versions, which only warn"},
       {subject.is_map(), "keys that differ or come back"},
       {subject.has_members, "who is believed alive"},
       {subject.has_agree, "agreement"},
       {subject.profile->never_rests, "storms"},
       {subject.keys.find("forbid") != nullptr, "forbidden lines"},
       {subject.keys.find("check") != nullptr, "your checker"}}};
  std::vector<std::string_view> names;
  for (const auto& [applies, name] : checks)
    if (applies) names.push_back(name);
  return fmt::format("Faults: {}. Checks: {}.",
                     trial.faults.empty() ? "none hit" : fmt::format("{}", fmt::join(trial.faults, ", ")),
                     fmt::join(names, "; "));
}

std::vector<Gap> gaps_of(const Trial& trial, const Subject& subject) {
  const bool is_server = subject.profile->never_rests;
  const bool has_machines = is_server && !subject.one_process;
  std::vector<Gap> gaps;
  const auto add = [&](bool is_open, std::string what, std::string remedy) {
    if (is_open) gaps.push_back({std::move(what), std::move(remedy)});
  };
  add(!trial.left_out.empty(), fmt::format("{}", fmt::join(trial.left_out, ", ")), "a longer --for");
  add(subject.has_versions && !subject.crash && !subject.one_process, "whether versions survive a kill",
      "--crash");
  add(!subject.has_versions, "whether versions spread", R"("write" and "read" in [nodes])");
  add(has_machines && !subject.has_members, "who is believed alive", R"("members" in [nodes])");
  add(subject.has_versions && !subject.sees_forgetting, "whether a node forgets a version",
      R"("every" in "read")");
  add(is_server && subject.has_versions && !subject.is_map(), "values that replace others",
      R"({key} in "write")");
  add(subject.is_map() && !subject.has_deletes, "deleted keys that come back", R"("delete" in [nodes])");
  add(has_machines && !subject.can_join(), "nodes that join later", R"("join" in [nodes])");
  add(has_machines && subject.has_members && !subject.has_remove, "the removal of a dead node",
      R"("remove" in [nodes])");
  add(is_server && !subject.has_agree, "other state, such as a leader", R"("agree" in [nodes])");
  return gaps;
}

}  // namespace hearsay::questions
