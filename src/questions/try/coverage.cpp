#include "questions/try/coverage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "base/text.hpp"
#include "faults/drawing.hpp"
#include "programs/checks/kinds.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/try.hpp"
#include "scenario/groups.hpp"
#include "search/deaths.hpp"

namespace hearsay::questions {

namespace {

using Gap = report::Tried::Coverage::Gap;

constexpr const char* kMoreRuns = "more --runs";

std::string text_of(const search::Knob& knob, const scenario::Node& choice) {
  return fmt::format("{} = {}", knob.name, scenario::describe(choice));
}

/// What the description has, but no run has used.
void add_unused(const Trial& trial, const Subject& subject, std::vector<Gap>& gaps) {
  const Reached& reached = trial.reached;
  const auto add = [&](std::string what, std::string needs) {
    if (Gap gap = {std::move(what), std::move(needs)}; std::ranges::count(gaps, gap) == 0)
      gaps.push_back(std::move(gap));
  };
  const bool draws_actions = std::ranges::count(subject.file.search.without, "action") == 0;
  for (const scenario::Server* server : scenario::servers_in(subject.file.programs)) {
    for (const auto& [name, action] : server->actions)
      if (!reached.tested.actions.contains(name) && draws_actions && name != scenario::kRemove)
        add("the action " + quote(name),
            action.role.empty() || reached.roles.contains(action.role)
                ? kMoreRuns
                : fmt::format("{}, and a node with the role {}", kMoreRuns, quote(action.role)));
    for (const auto& [name, role] : server->roles)
      if (!reached.roles.contains(name)) add("faults on the role " + quote(name), kMoreRuns);
  }
  const search::TestCase blank = blank_test(subject, 1);
  for (const search::Knob& knob : blank.knobs())
    for (const scenario::Node& choice : knob.choices)
      if (blank.choice_of(knob) == nullptr && !reached.choices.contains(text_of(knob, choice)))
        add(text_of(knob, choice), kMoreRuns);
  for (const std::string& kind : trial.drawn_kinds)
    if (!reached.tested.faults.contains(kind)) add("the fault " + quote(kind), kMoreRuns);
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
  if (!trial.builds.contains(Build::with_detector)) {
    add(trial.builds.contains(Build::plain_go), "data races", "a build by `go build -race`");
    add(trial.builds.contains(Build::plain_c), "memory errors and data races",
        "for C or C++, a build with -fsanitize=address,undefined, and one with -fsanitize=thread");
  }
  add(!search.without.empty(), fmt::format("{}", fmt::join(search.without, ", ")),
      R"(no "without" in [search])");
  add(has_machines && search.destroys.has_value(),
      search.destroys == 0U
          ? "nodes that die for good, or are emptied"
          : fmt::format("more than {} that die for good, or are emptied", search.destroys.value_or(0)),
      R"(a greater "destroys" in [search])");
  add(has_machines && scenario::has_one_contact(subject.file.programs),
      "node 0 alone dies for good, is emptied or moves", "nodes that can join and write without it");
  for (NodeId node = 0; has_machines && node < subject.file.cluster.nodes; ++node)
    add(search::lost_group(subject.file.programs, subject.file.cluster.nodes, {node}).has_value(),
        fmt::format("node {} dies for good", node),
        R"(a second node in its group, which others name in "after")");
  add(has_machines && scenario::has_one_host(subject.file), "a new address", R"(no "one_host")");
  add(trial.has_virtual_time && !trial.had_marathon, "a partition of 20 minutes", kMoreRuns);
  if (trial.has_virtual_time) add_unused(trial, subject, gaps);
  return gaps;
}

}  // namespace

void Reached::add(const Row& row, const TestResult& result) {
  report::Tried::Tested of_run;
  for (std::size_t i = 0; i < result.outcome.faults.size(); ++i) {
    const scenario::Fault& step = result.scenario.faults.at(i);
    if (result.outcome.faults[i].hit == 0 || step.effect == scenario::Effect::settles) continue;
    of_run.faults[step.kind] = 1;
    if (step.effect == scenario::Effect::asks) of_run.actions[scenario::action_of(step)] = 1;
    roles.merge(scenario::roles_in(step));
  }
  for (const search::Knob& knob : row.test.knobs()) {
    const scenario::Node* const pinned = row.test.choice_of(knob);
    choices.insert(text_of(knob, pinned == nullptr ? knob.choices.front() : *pinned));
  }
  for (const checks::Kind& kind : checks::kinds()) {
    if (kind.subject.empty() || !checks::applies(kind, result.scenario)) continue;
    const checks::Figure& figure = *std::ranges::find_if(kind.figures, &checks::Figure::counts_findings);
    const auto why = result.found().unjudged.find(figure.name);
    if (result.found().tally_of(figure.name)) {
      checks[&kind].clear();
      of_run.checks[std::string(kind.subject)] = 1;
    } else if (why != result.found().unjudged.end() && !figure.is_optional) {
      checks.try_emplace(&kind, why->second);
    }
  }
  tested.add(of_run);
}

/// The gravest checks come first.
report::Tried::Coverage coverage_of(const Trial& trial, const Subject& subject) {
  report::Tried::Coverage coverage = {{}, gaps_of(trial, subject), trial.untested};
  std::multimap<int, std::string, std::greater<>> judged;
  for (const auto& [kind, why_not] : trial.reached.checks) {
    const checks::Figure& figure = *std::ranges::find_if(kind->figures, &checks::Figure::counts_findings);
    if (!why_not.empty())
      coverage.gaps.push_back({std::string(kind->subject), "a run that can judge it; here " + why_not});
    else
      judged.emplace(figure.gravity,
                     std::string(kind->subject) +
                         (figure.is_loss && !subject.promises_delivery() ? ", which only warn" : ""));
  }
  for (const auto& [gravity, name] : judged) coverage.checks.push_back(name);
  return coverage;
}

}  // namespace hearsay::questions
