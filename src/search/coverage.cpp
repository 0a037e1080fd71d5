#include "search/coverage.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/shown.hpp"
#include "base/text.hpp"
#include "checks/bounds.hpp"
#include "checks/kinds.hpp"
#include "faults/drawing.hpp"
#include "faults/kinds.hpp"
#include "scenario/groups.hpp"
#include "search/row_text.hpp"
#include "search/suite/profile.hpp"
#include "testgen/deaths.hpp"
#include "verdict/caveats.hpp"

namespace hearsay::search {
namespace {

using Of = record::Item::Of;

constexpr const char* kMoreRuns = "more --runs";
constexpr const char* kMarathon = "a partition of 20 minutes";

// A summary lists the features first, and then these.
constexpr std::uint64_t kPlaceOfUnused = 1'000;
constexpr std::uint64_t kPlaceOfChecks = 1'000'000;

std::string text_of(const testgen::Knob& knob, const scenario::Node& choice) {
  return fmt::format("{} = {}", knob.name, scenario::describe(choice));
}

/// Wants each action, role and knob of the description.
void want_choices_of(const Subject& subject, Recorder& recorder) {
  const bool draws_actions = std::ranges::count(subject.file.search.without, "action") == 0;
  for (const scenario::Server* server : scenario::servers_in(subject.file.programs)) {
    for (const auto& [name, action] : server->actions)
      if (draws_actions && name != scenario::kRemove)
        recorder.want({Of::action, name},
                      {"the action " + quote(name),
                       action.role.empty()
                           ? kMoreRuns
                           : fmt::format("{}, and a node with the role {}", kMoreRuns, quote(action.role)),
                       kPlaceOfUnused});
    for (const auto& [name, role] : server->roles)
      recorder.want({Of::role, name}, {"faults on the role " + quote(name), kMoreRuns, kPlaceOfUnused});
  }
  const testgen::TestCase blank = blank_test(subject, 1);
  for (const testgen::Knob& knob : blank.knobs())
    for (const scenario::Node& choice : knob.choices)
      if (blank.choice_of(knob) == nullptr)
        recorder.want({Of::knob, text_of(knob, choice)}, {text_of(knob, choice), kMoreRuns, kPlaceOfUnused});
}

void want_bounds_of(const Subject& subject, Recorder& recorder) {
  for (const scenario::Server* server : scenario::servers_in(subject.file.programs))
    for (const auto& [asks, name_of] : {std::pair(&server->actions, &checks::bound_of_action),
                                        std::pair(&server->invariants, &checks::bound_of_invariant)})
      for (const auto& [name, ask] : *asks)
        if (ask.within > 0)
          recorder.want({Of::feature, name_of(name)},
                        {name_of(name), "a run that checks it on a stable cluster", kPlaceOfUnused});
}

/// A check of the state of a cluster has judged nothing if most nodes had crashed.
void note_checks(const TestResult& result, const Subject& subject, Recorder& recorder) {
  const metrics::Programs& found = result.found();
  for (const checks::Kind& kind : checks::kinds()) {
    if (kind.subject.empty() || !checks::applies(kind, result.scenario)) continue;
    const checks::Figure& figure = *std::ranges::find_if(kind.figures, &checks::Figure::counts_findings);
    const record::Item check = {Of::check, std::string(kind.subject)};
    const bool lacks_nodes = found.has_fallen && figure.state != checks::Figure::State::none;
    const auto unjudged = found.unjudged.find(figure.name);
    const std::string why_not = unjudged != found.unjudged.end() ? unjudged->second
                                : lacks_nodes                    ? "a crash left no cluster"
                                                                 : "";
    if (found.tally_of(figure.name) && !lacks_nodes) recorder.facts().counts[check] = 1;
    recorder.want(check,
                  {check.name + (figure.is_loss && !subject.promises_delivery() ? ", which only warn" : ""),
                   why_not.empty() || figure.is_optional ? "" : "a run that can check it; here " + why_not,
                   kPlaceOfChecks - static_cast<std::uint64_t>(figure.gravity)});
  }
}

/// Faults that drop messages stand for each other, unless the planned one has sides.
const record::Item kAnyDrop = {Of::survived, "any that drops"};

bool drops_messages(const std::string& kind) {
  const faults::Effect effect = faults::kind_named(kind).known.effect;
  return effect == faults::Effect::drops || effect == faults::Effect::separates;
}

}  // namespace

void want_entries_of(const Subject& subject, Recorder& recorder) {
  for (const auto& [signature, why] : subject.file.search.known)
    recorder.want({Of::entry, signature},
                  {fmt::format("no run showed {}, so this entry of [[known]] may be out of date",
                               hearsay::shown(signature))});
}

void want_features_of(const Subject& subject, const std::set<Build>& builds, bool searches,
                      Recorder& recorder) {
  const bool is_server = subject.server().has_value();
  const bool has_machines = is_server && !subject.has_one_process();
  const scenario::Server server = subject.server().value_or(scenario::Server());
  const scenario::Search& search = subject.file.search;
  std::uint64_t place = 0;
  // Stored parts know a feature by its name, which is `what` unless it is given.
  const auto add = [&](bool is_open, const std::string& what, const std::string& remedy,
                       const char* name = nullptr) {
    if (is_open) recorder.want({Of::feature, name == nullptr ? what : name}, {what, remedy, ++place});
  };

  add(subject.has_versions() && !subject.crash && !subject.has_one_process(), "whether writes survive a kill",
      "--crash", "whether versions survive a kill");
  add(!subject.has_versions(), "whether writes spread", R"("write" and "read" in [nodes])",
      "whether versions spread");
  add(has_machines && !subject.has_members(), "who is believed alive", R"("members" in [nodes])");
  add(subject.has_versions() && server.read && server.read->every == 0, "whether a node forgets a write",
      R"(the key "every" in "read", which repeats reads)", "whether a node forgets a version");
  add(is_server && subject.has_versions() && !subject.is_map(), "values that replace others",
      R"({key} in "write")");
  add(subject.is_map() && !server.erase, "deleted keys that come back", R"("delete" in [nodes])");
  add(has_machines && !faults::Stage{subject.file.programs, 0, 0, 0}.can_join(), "nodes that join later",
      R"("join" in [nodes])");
  add(has_machines && subject.has_members() && !server.actions.contains(scenario::kRemove),
      "the removal of a dead node", R"("remove" in [nodes])");
  add(is_server && !subject.has_agree(), "other state, such as a leader", R"("agree" in [nodes])");
  add(is_server && !subject.has_invariants(), "what must hold within one node", "[nodes.invariants]");
  if (!builds.contains(Build::with_detector)) {
    add(builds.contains(Build::plain_go), "data races", "a build by `go build -race`");
    add(builds.contains(Build::plain_c), "memory errors and data races",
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
    add(testgen::lost_group(subject.file.programs, subject.file.cluster.nodes, {node}).has_value(),
        fmt::format("node {} dies for good", node),
        R"(a second node in its group, which others name in "after")");
  add(has_machines && !scenario::has_spare_addresses(subject.file.programs, subject.file.cluster.nodes),
      "a new address",
      scenario::has_one_host(subject.file) ? R"(no "one_host")"
                                           : "no fixed addresses, and room in the subnet");
  add(searches, kMarathon, kMoreRuns);
  if (searches) want_choices_of(subject, recorder);
  want_bounds_of(subject, recorder);
  for (const std::string& caveat : verdict::caveats_of_nodes(subject.file))
    recorder.want({Of::caveat, caveat}, {});
  if (const std::string why = verdict::why_nothing_is_checked(subject.file); !why.empty())
    recorder.end_test("members and data", {record::Test::End::undecided, "not tested: " + why});
}

void want_faults_of(const testgen::Menu& menu, Recorder& recorder) {
  for (const testgen::Way& way : menu.ways) {
    const std::string kind(way.kind->known.declaration.name);
    recorder.want({Of::fault, kind}, {"the fault " + quote(kind), kMoreRuns, kPlaceOfUnused + 1});
  }
}

void note_coverage(const Test& row, const TestResult& result, const Subject& subject, Recorder& recorder) {
  record::Facts& facts = recorder.facts();
  facts.runs = 1;
  facts.fallen = result.found().has_fallen ? 1 : 0;
  note_checks(result, subject, recorder);
  for (const auto& [message, has_held] : result.found().sometimes) {
    recorder.want({Of::assertion, message}, {.place = kPlaceOfChecks});
    if (has_held) facts.counts[{Of::assertion, message}] = 1;
  }
  for (const auto& [bound, why_not] : result.found().bounds)
    if (why_not.empty()) facts.counts[{Of::feature, bound}] = 1;
  if (!result.has_judged_a_cluster()) return;

  facts.passed = result.fails() ? 0 : 1;
  facts.clean = result.bugs.empty() ? 1 : 0;
  for (std::size_t i = 0; i < result.outcome.faults.size(); ++i) {
    const scenario::Fault& step = result.scenario.faults.at(i);
    if (result.outcome.faults[i].hit == 0 || step.effect == scenario::Effect::settles) continue;
    facts.counts[{Of::fault, step.kind}] = 1;
    if (step.effect == scenario::Effect::asks) facts.counts[{Of::action, scenario::action_of(step)}] = 1;
    for (const std::string& role : scenario::roles_in(step)) facts.counts[{Of::role, role}] = 1;
  }
  const auto has_acted = [&](const std::string& step) {
    return std::ranges::any_of(result.outcome.faults, [&](const metrics::Evidence& each) {
      return each.name == step && each.hit > 0;
    });
  };
  for (const testgen::DrawnPair& pair : row.test.pairs)
    if (has_acted(pair.first) && has_acted(pair.second))
      facts.counts[{Of::pair, std::to_string(pair.place)}] = 1;
  for (const testgen::Knob& knob : row.test.knobs()) {
    const scenario::Node* const pinned = row.test.choice_of(knob);
    facts.counts[{Of::knob, text_of(knob, pinned == nullptr ? knob.choices.front() : *pinned)}] = 1;
  }
  if (row.name == kSearch && row.is_extra && row.test.steps_end() > 15 * kMinute && !result.fails())
    facts.counts[{Of::feature, kMarathon}] = 1;
}

std::string check_of(const metrics::Finding& finding) {
  for (const checks::Kind& kind : checks::kinds())
    if (std::ranges::count(kind.figures, finding.figure, &checks::Figure::name) > 0)
      return std::string(kind.subject);
  return "";
}

void note_survival(const TestResult& result, record::Facts& facts) {
  for (const metrics::Evidence& fault : result.outcome.faults) {
    if (fault.hit > 0) facts.counts[{Of::survived, fault.kind}] = 1;
    if (fault.hit > 0 && drops_messages(fault.kind)) facts.counts[kAnyDrop] = 1;
  }
}

std::set<record::Item> faults_to_survive(const Test& row) {
  std::set<record::Item> all;
  for (const testgen::Step& step : row.test.steps)
    all.insert(step.effect == faults::Effect::drops && drops_messages(step.kind)
                   ? kAnyDrop
                   : record::Item{Of::survived, step.kind});
  return all;
}

record::Reach reach_of(const Confirmed& run) {
  const Test& row = run.row;
  const metrics::Outcome& outcome = run.result.outcome;
  record::Reach reach = {.least_nodes = row.test.nodes,
                         .most_nodes = row.test.nodes,
                         .most_writes = outcome.versions.size(),
                         .runs_with_losses = run.result.loses_versions() ? 1U : 0U,
                         .agreed_after = run.waited ? run.waited->too_short : 0,
                         .agreed_within = run.waited ? run.waited->quiet : 0};
  for (const checks::Figure* figure : checks::figures())
    if (const auto tally = run.result.found().tally_of(figure->name);
        tally && !figure->in_row.empty() && figure->unit == checks::Figure::Unit::time &&
        tally->greatest != kNever && tally->greatest > 0)
      reach.longest_waits[std::string(figure->in_row)] = rounded_up(tally->greatest);
  for (std::size_t i = 0; i < outcome.faults.size(); ++i) {
    const testgen::Step& step = row.test.steps.at(i);
    if (step.effect == faults::Effect::settles) continue;
    ++reach.steps;
    if (outcome.faults[i].hit == 0) continue;
    ++reach.steps_that_hit;
    reach.longest_fault = std::max(reach.longest_fault, step.length().value_or(0));
  }
  return reach;
}

}  // namespace hearsay::search
