#include "search/coverage.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "checks/bounds.hpp"
#include "checks/kinds.hpp"
#include "checks/request_results.hpp"
#include "faults/fault_generator.hpp"
#include "faults/kinds.hpp"
#include "scenario/groups.hpp"
#include "search/test_text.hpp"
#include "testgen/deaths.hpp"
#include "verdict/caveats.hpp"

namespace hearsay::search {
namespace {

using Category = record::CoverageItem::Category;

constexpr const char* kMoreRuns = "more --runs";
constexpr const char* kMarathon = "a partition of 20 minutes";

// Sort keys for the summary's list "Not tested": features come first, then unused actions, roles, knobs and
// faults, and then checks.
constexpr std::uint64_t kPlaceOfUnused = 1'000;
constexpr std::uint64_t kPlaceOfChecks = 1'000'000;

std::string text_of(const testgen::Knob& knob, const scenario::Node& choice) {
  return fmt::format("{} = {}", knob.name, scenario::describe(choice));
}

/// Adds a coverage goal (something that the search should test) for each action, role and knob value of the
/// description.
void want_choices_of(const ProgramUnderTest& program, Recorder& recorder) {
  const bool draws_actions = !std::ranges::contains(program.file.search.without, "action");
  for (const scenario::Server* server : scenario::servers_in(program.file.programs)) {
    for (const auto& [name, action] : server->actions)
      if (draws_actions && name != scenario::kRemove)
        recorder.want({Category::action, name},
                      {"the action " + quote(name),
                       action.role.empty()
                           ? kMoreRuns
                           : fmt::format("{}, and a node with the role {}", kMoreRuns, quote(action.role)),
                       kPlaceOfUnused});
    for (const auto& [name, role] : server->roles)
      recorder.want({Category::role, name}, {"faults on the role " + quote(name), kMoreRuns, kPlaceOfUnused});
  }
  const testgen::TestCase blank = blank_test(program, 1);
  for (const testgen::Knob& knob : blank.knobs())
    for (const scenario::Node& choice : knob.choices)
      if (blank.choice_of(knob) == nullptr)
        recorder.want({Category::knob, text_of(knob, choice)},
                      {text_of(knob, choice), kMoreRuns, kPlaceOfUnused});
}

void want_bounds_of(const ProgramUnderTest& program, Recorder& recorder) {
  for (const scenario::Server* server : scenario::servers_in(program.file.programs))
    for (const auto& [requests, name_of] : {std::pair(&server->actions, &checks::bound_of_action),
                                            std::pair(&server->invariants, &checks::bound_of_invariant)})
      for (const auto& [name, ask] : *requests)
        if (ask.within > 0)
          recorder.want({Category::feature, name_of(name)},
                        {name_of(name), "a run that checks it on a stable cluster", kPlaceOfUnused});
}

/// Counts the checks that the run evaluated, and adds a goal for each that applies. A check of the cluster's
/// state does not count if most nodes had crashed.
void note_checks(const TestResult& result, const ProgramUnderTest& program, Recorder& recorder) {
  const metrics::ProgramResult& run_result = result.run_result();
  for (const checks::Kind& kind : checks::kinds()) {
    if (kind.subject.empty() || !checks::applies(kind, result.scenario)) continue;
    const checks::MetricSpec& metric =
        *std::ranges::find_if(kind.metrics, &checks::MetricSpec::counts_findings);
    const record::CoverageItem check = {Category::check, std::string(kind.subject)};
    const bool has_too_few_nodes =
        run_result.too_many_nodes_crashed && metric.state != checks::MetricSpec::State::none;
    const auto unevaluated = run_result.unevaluated.find(metric.name);
    const std::string why_not = unevaluated != run_result.unevaluated.end() ? unevaluated->second
                                : has_too_few_nodes                         ? "a crash left no cluster"
                                                                            : "";
    if (run_result.stats_of(metric.name) && !has_too_few_nodes) recorder.facts().counts[check] = 1;
    recorder.want(check,
                  {check.name + (metric.is_loss && !program.promises_delivery() ? ", which only warn" : ""),
                   why_not.empty() || metric.is_optional ? "" : "a run that can check it; here " + why_not,
                   kPlaceOfChecks - static_cast<std::uint64_t>(metric.priority)});
  }
}

/// Records a mandatory goal: the search cannot pass unless some run has tested it.
void note_promise(const std::string& what, bool is_tested, const std::string& needs, Recorder& recorder) {
  const record::CoverageItem promise = {Category::feature, std::string(record::kPromise) + what};
  if (is_tested)
    recorder.facts().counts[promise] = 1;
  else
    recorder.want(promise, {what, needs, kPlaceOfChecks});
}

/// Requires that some run evaluates each expectation that the user asked for, unless it only warns.
/// Expectations written in the description are exempt if `--only` excludes the generated runs, since the
/// chosen tests may not have the fault that such an expectation is about.
void note_expectations(const TestResult& result, const TryPlan& plan, Recorder& recorder) {
  for (const auto& [own, evaluated] :
       std::views::zip(result.scenario.expectations, result.evaluation.expectations))
    if (std::ranges::any_of(plan.program.file.expectations, [&](const scenario::Expectation& each) {
          return scenario::is_requested(each) && each.severity == scenario::Severity::fail &&
                 each.that == own.that &&
                 (plan.has(kSearch) || each.source != scenario::Expectation::Source::written);
        }))
      note_promise(own.that, !evaluated.is_unobserved || evaluated.verdict != verdict::Verdict::inconclusive,
                   R"(a run that can check it, or severity = "warn"; here )" + evaluated.obstacle, recorder);
}

/// Requires that each request of the description that has failed also succeeds in some run. The requests
/// `join` and `setup` also run while the cluster forms, and the result does not list those successes. So
/// their failures count only if a step needed the request.
void note_requests(const TestResult& result, Recorder& recorder) {
  const auto note = [&recorder](const std::string& key, bool has_succeeded) {
    note_promise(quote(key), has_succeeded,
                 fmt::format("a run in which it succeeds. Fix {} in [nodes], or remove it", quote(key)),
                 recorder);
  };
  for (const auto& [key, has_succeeded] : result.run_result().requests)
    if (has_succeeded || (key != "join" && key != "setup")) note(key, has_succeeded);
  for (const auto& [key, why] : checks::broken_requests(result.run_result())) note(key, false);
}

/// The coverage item which records that the program survived some fault that drops messages. It makes up for
/// a test with random drops that got no verdict, but not for such a test with a partition.
const record::CoverageItem kAnyDrop = {Category::survived, "any that drops"};

bool drops_messages(const std::string& kind) {
  const faults::Effect effect = faults::kind_named(kind).known.effect;
  return effect == faults::Effect::drops || effect == faults::Effect::separates;
}

}  // namespace

void want_entries_of(const ProgramUnderTest& program, Recorder& recorder) {
  for (const auto& [signature, why] : program.file.search.known)
    recorder.want({Category::entry, signature},
                  {fmt::format("no run showed {}, so this entry of [[known]] may be out of date",
                               hearsay::quoted_output(signature))});
}

void want_features_of(const ProgramUnderTest& program, const std::set<SanitizerBuild>& builds, bool searches,
                      Recorder& recorder) {
  const bool is_server = program.server().has_value();
  const bool has_machines = is_server && !program.has_one_process();
  const scenario::Server server = program.server().value_or(scenario::Server());
  const scenario::SearchConfig& search = program.file.search;
  std::uint64_t index = 0;
  // Adds a goal for the feature `what` if `is_open`. Saved shard results identify the feature by its text.
  // Where that text has been reworded, `name` is the old wording, so that saved results still match.
  const auto add = [&](bool is_open, const std::string& what, const std::string& suggestion,
                       const char* name = nullptr) {
    if (is_open)
      recorder.want({Category::feature, name == nullptr ? what : name}, {what, suggestion, ++index});
  };

  add(program.has_versions() && !program.is_durable() && !program.has_one_process(),
      "whether writes survive a kill", "--crash", "whether versions survive a kill");
  add(!program.has_versions(), "whether writes spread", R"("write" and "read" in [nodes])",
      "whether versions spread");
  add(has_machines && !program.has_members(), "who is believed alive", R"("members" in [nodes])");
  add(program.has_versions() && server.read && server.read->every == 0, "whether a node forgets a write",
      R"(the key "every" in "read", which repeats reads)", "whether a node forgets a version");
  const bool generates_own_writes = scenario::generates_own_writes(program.file);
  add(generates_own_writes, "whether nodes take and spread new writes after the faults",
      R"(a "write" that a client sends)");
  add(is_server && program.has_versions() && !program.is_map() && !generates_own_writes,
      "values that replace others", R"({key} in "write")");
  add(program.is_map() && !server.erase, "deleted keys that come back", R"("delete" in [nodes])");
  add(has_machines && !faults::GeneratorContext{program.file.programs, 0, 0, 0}.can_join(),
      "nodes that join later", R"("join" in [nodes])");
  add(has_machines && program.has_members() && !server.actions.contains(scenario::kRemove),
      "the removal of a dead node", R"("remove" in [nodes])");
  add(is_server && !program.has_agree(), "other state, such as a leader", R"("agree" in [nodes])");
  add(is_server && !program.has_invariants(), "what must hold within one node", "[nodes.invariants]");
  if (!builds.contains(SanitizerBuild::with_detector)) {
    add(builds.contains(SanitizerBuild::plain_go), "data races", "a build by `go build -race`");
    add(builds.contains(SanitizerBuild::plain_c), "memory errors and data races",
        "for C or C++, a build with -fsanitize=address,undefined, and one with -fsanitize=thread");
  }
  add(!search.without.empty(), fmt::format("{}", fmt::join(search.without, ", ")),
      R"(no "without" in [search])");
  add(has_machines && search.destroys.has_value(),
      search.destroys == 0U
          ? "nodes that die for good, or are emptied"
          : fmt::format("more than {} that die for good, or are emptied", search.destroys.value_or(0)),
      R"(a greater "destroys" in [search])");
  add(has_machines && scenario::depends_on_first_node(program.file.programs),
      "node 0 alone dies for good, is emptied or moves", "nodes that can join and write without it");
  for (NodeId node = 0; has_machines && node < program.file.cluster.nodes; ++node)
    add(testgen::lost_group(program.file.programs, program.file.cluster.nodes, {node}).has_value(),
        fmt::format("node {} dies for good", node),
        R"(a second node in its group, which others name in "after")");
  add(has_machines && !scenario::has_spare_addresses(program.file.programs, program.file.cluster.nodes),
      "a new address",
      scenario::has_one_host(program.file) ? R"(no "one_host")"
                                           : "no fixed addresses, and room in the subnet");
  add(searches, kMarathon,
      !std::ranges::contains(search.without, "partition") ? kMoreRuns : R"(no "without" in [search])");
  if (searches) want_choices_of(program, recorder);
  want_bounds_of(program, recorder);
  for (const std::string& caveat : verdict::caveats_of_nodes(program.file))
    recorder.want({Category::caveat, caveat}, {});
  if (const std::optional<std::string> why = verdict::why_nothing_is_checked(program.file))
    recorder.end_test("members and data", {record::TestRecord::End::undecided, "not tested: " + *why});
}

void want_faults_of(const testgen::FaultCatalog& catalog, Recorder& recorder) {
  for (const testgen::StepGenerator& step_generator : catalog.generators) {
    const std::string kind(step_generator.kind->known.declaration.name);
    recorder.want({Category::fault, kind}, {"the fault " + quote(kind), kMoreRuns, kPlaceOfUnused + 1});
  }
}

void note_coverage(const Test& test, const TestResult& result, const TryPlan& plan, Recorder& recorder) {
  record::RunCounts& counts = recorder.facts();
  counts.runs = 1;
  counts.fallen = result.run_result().too_many_nodes_crashed ? 1 : 0;
  note_checks(result, plan.program, recorder);
  note_expectations(result, plan, recorder);
  note_requests(result, recorder);
  for (const auto& [message, has_held] : result.run_result().sometimes) {
    recorder.want({Category::assertion, message}, {.place = kPlaceOfChecks});
    if (has_held) counts.counts[{Category::assertion, message}] = 1;
  }
  for (const auto& [bound, why_not] : result.run_result().bounds)
    if (why_not.empty()) counts.counts[{Category::feature, bound}] = 1;
  if (!result.has_evaluated_a_cluster()) return;

  counts.passed = result.fails() ? 0 : 1;
  counts.clean = result.bugs.empty() ? 1 : 0;
  for (std::size_t i = 0; i < result.outcome.faults.size(); ++i) {
    const scenario::Fault& step = result.scenario.faults.at(i);
    if (result.outcome.faults[i].hit == 0 || step.effect == scenario::Effect::settles) continue;
    counts.counts[{Category::fault, step.kind}] = 1;
    if (step.effect == scenario::Effect::requests)
      counts.counts[{Category::action, scenario::action_of(step)}] = 1;
    for (const std::string& role : scenario::roles_in(step)) counts.counts[{Category::role, role}] = 1;
  }
  const auto has_acted = [&](const std::string& step) {
    return std::ranges::any_of(result.outcome.faults, [&](const metrics::FaultHits& each) {
      return each.name == step && each.hit > 0;
    });
  };
  for (const testgen::DrawnPair& pair : test.test.pairs)
    if (has_acted(pair.first) && has_acted(pair.second))
      counts.counts[{Category::pair, std::to_string(pair.place)}] = 1;
  for (const testgen::Knob& knob : test.test.knobs()) {
    const scenario::Node* const pinned = test.test.choice_of(knob);
    counts.counts[{Category::knob, text_of(knob, pinned == nullptr ? knob.choices.front() : *pinned)}] = 1;
  }
  if (test.name == kSearch && test.is_expensive_test && test.test.steps_end() > 15 * kMinute &&
      !result.fails())
    counts.counts[{Category::feature, kMarathon}] = 1;
}

std::string check_of(const metrics::Finding& finding) {
  for (const checks::Kind& kind : checks::kinds())
    if (std::ranges::contains(kind.metrics, finding.metric, &checks::MetricSpec::name))
      return std::string(kind.subject);
  return "";
}

void note_survival(const TestResult& result, record::RunCounts& counts) {
  for (const metrics::FaultHits& fault : result.outcome.faults) {
    if (fault.hit > 0) counts.counts[{Category::survived, fault.kind}] = 1;
    if (fault.hit > 0 && drops_messages(fault.kind)) counts.counts[kAnyDrop] = 1;
  }
}

std::set<record::CoverageItem> faults_to_survive(const Test& test) {
  std::set<record::CoverageItem> all;
  for (const testgen::TestStep& step : test.test.steps)
    all.insert(step.effect == faults::Effect::drops && drops_messages(step.kind)
                   ? kAnyDrop
                   : record::CoverageItem{Category::survived, step.kind});
  return all;
}

record::SearchReach reach_of(const Confirmation& run) {
  const Test& test = run.test;
  const metrics::Outcome& outcome = run.result.outcome;
  record::SearchReach reach = {.min_nodes = test.test.nodes,
                               .max_nodes = test.test.nodes,
                               .max_writes = outcome.versions.size(),
                               .runs_with_losses = run.result.loses_versions() ? 1U : 0U,
                               .agreed_after = run.waited ? run.waited->too_short : 0,
                               .agreed_within = run.waited ? run.waited->recovery_period : 0};
  for (const checks::MetricSpec* metric : checks::metric_specs())
    if (const auto stats = run.result.run_result().stats_of(metric->name);
        stats && !metric->in_test_row.empty() && metric->unit == checks::MetricSpec::Unit::time &&
        stats->max != kNever && stats->max > 0)
      reach.longest_waits[std::string(metric->in_test_row)] = rounded_up(stats->max);
  for (std::size_t i = 0; i < outcome.faults.size(); ++i) {
    const testgen::TestStep& step = test.test.steps.at(i);
    if (step.effect == faults::Effect::settles) continue;
    ++reach.steps;
    if (outcome.faults[i].hit == 0) continue;
    ++reach.steps_that_hit;
    reach.longest_fault = std::max(reach.longest_fault, step.length().value_or(0));
  }
  return reach;
}

}  // namespace hearsay::search
