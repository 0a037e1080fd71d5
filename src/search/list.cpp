#include "search/list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "runner/load.hpp"
#include "scenario/words.hpp"
#include "search/releases.hpp"
#include "search/suite/profile.hpp"
#include "testgen/deaths.hpp"
#include "testgen/generate.hpp"

namespace hearsay::search {
namespace {

/// Lengthens the test's recovery period to cover the description's time bounds. `program` must have this
/// run's knob values, since a bound may depend on a knob.
void wait_for_bounds(Test& test, scenario::Scenario program) {
  program.faults.assign(test.test.steps.begin(), test.test.steps.end());
  test.test.recovery_period = scenario::recovery_period_for_bounds(program, test.recovery_period());
}

/// Returns why the description rules out a fixed test, or nothing if it does not.
std::optional<std::string> why_left_out(const Test& test, const scenario::Scenario& file) {
  if (const std::optional<std::string> group = testgen::lost_group(file.programs, test.test))
    return fmt::format("the last node of {} would die, and others name that group in \"after\"",
                       quote(*group));
  const scenario::SearchConfig& search = file.search;
  NodeId deaths = 0;
  for (const testgen::TestStep& step : test.test.steps) {
    if (std::ranges::contains(search.without, step.kind))
      return fmt::format("\"without\" in [search] has {}", quote(step.kind));
    deaths += step.is_death() || step.traits().wipes ? 1 : 0;
  }
  if (deaths <= search.destroys.value_or(deaths)) return std::nullopt;
  return "more nodes would die or be emptied than \"destroys\" in [search] allows";
}

std::vector<Test> tests_without(UsedBy other, const ProgramUnderTest& program, std::uint64_t seed) {
  std::vector<Test> tests = program.profile().fixed_tests(program, seed);
  std::erase_if(tests, [&](const Test& test) {
    const UsedBy use = program.server() ? entry_of(test.name).servers : entry_of(test.name).maelstrom;
    return (use == UsedBy::on_request ? UsedBy::standard : use) == other;
  });
  if (!program.from.empty()) add_both_releases(tests, program);
  for (Test& test : tests) {
    if (test.why_not.empty()) test.why_not = why_left_out(test, program.file).value_or("");
    if (program.server()) wait_for_bounds(test, program.file);
  }
  return tests;
}

std::vector<Test> aimed(std::vector<Test> tests) {
  for (Test& test : tests)
    if (test.meets_a_write) aim_at_write(test.test);
  return tests;
}

}  // namespace

std::vector<Test> fixed_tests(const ProgramUnderTest& program, std::uint64_t seed) {
  return aimed(tests_without(UsedBy::standard, program, seed));
}

std::vector<Test> standard_tests(const ProgramUnderTest& program, std::uint64_t seed) {
  return tests_without(UsedBy::of_try, program, seed);
}

/// If the description allows lost writes, and membership can be checked instead, writes only make runs wait
/// longer. Then only one generated run in four has writes, since a write may still crash a node.
testgen::FaultCatalog catalog_of(const ProgramUnderTest& program, const testgen::FaultFreeTraffic& traffic) {
  const bool needs_writes = program.promises_delivery() || !program.has_members();
  testgen::FaultCatalog catalog = {
      blank_test(program, 1), program.file,         program.profile().scale(),
      program.nodes,          program.is_durable(), !program.has_versions() ? 0U : needs_writes ? 1U : 4U};
  catalog.blank.recovery_period = program.recovery_period();
  if (!program.server() || program.is_polled()) catalog.blank.is_timed = false;
  if (!program.server() && program.keys.find("time") == nullptr)
    catalog.blank.set_text("nodes", "time", "virtual");
  testgen::add_step_generators(catalog, traffic, [&program](testgen::TestCase test) {
    test.versions = program.has_versions() ? 1 : 0;
    try {
      runner::load_text(test.toml(), "menu", {});
      return true;
    } catch (const InputError&) {
      return false;
    }
  });
  return catalog;
}

Test generated_test(const ProgramUnderTest& program, const testgen::FaultCatalog& catalog,
                    std::uint64_t seed) {
  Test test = {std::string(kSearch), "A run of the search of `hearsay try`.",
               testgen::generate(catalog, seed)};
  test.is_expensive_test = test.test.shape->steps == testgen::RunShape::Steps::long_fault;

  test.may_not_apply = test.has_late_nodes() || test.test.has(scenario::Effect::stops);
  if (!program.from.empty()) mix_releases(test, program);
  if (program.server())
    wait_for_bounds(test, test.test.knobs().empty() ? program.file : scenario_of(test, program));
  return test;
}

/// Builds the tests of made-up programs that together have every feature which some test needs.
std::vector<ListedTest> listed_tests() {
  ProgramUnderTest maelstrom = {.command = "new", .workload = "broadcast", .crash = true, .from = "old"};
  ProgramUnderTest server = maelstrom;
  server.workload = scenario::kWorkloadOfMaps;
  server.file.publish.versions = 1;
  server.file.programs.transport = scenario::Transport::packets;
  server.file.cluster.nodes = kUsualNodes;
  server.file.programs.owned = true;
  server.file.programs.server = {.write = scenario::RequestSpec{.form = scenario::RequestSpec::Form::http},
                                 .read = scenario::RequestSpec(),
                                 .erase = scenario::RequestSpec()};
  server.file.programs.server->members.emplace();
  server.file.programs.server->actions = {{"one",
                                           {.role = "any",
                                            .within = kSecond,
                                            .effect = std::make_shared<scenario::RequestSpec>(),
                                            .fault_free_time = kSecond}},
                                          {"other", {.within = kSecond, .only_warns = true}}};
  server.file.programs.server->roles = {{"any", {.match = "(.+)"}}};
  server.file.programs.server->invariants = {{"any", {.needs_any = scenario::Selector::of_nodes({1})}}};
  ProgramUnderTest without_roles = server;
  without_roles.file.programs.server->roles.clear();
  without_roles.file.programs.server->actions.clear();
  std::vector<ListedTest> all;
  for (const TestEntry& entry : all_tests()) all.push_back({std::string(entry.name)});
  for (const ProgramUnderTest& both : {server, without_roles, maelstrom}) {
    ProgramUnderTest one_release = both;
    one_release.from.clear();
    for (const ProgramUnderTest& program : {one_release, both})
      for (const Test& test : tests_without(UsedBy::none, program, 1)) {
        const auto listed = std::ranges::find(all, test.name, &ListedTest::name);
        std::string& about = program.server() ? listed->for_servers : listed->for_maelstrom;
        if (about.empty()) about = test.about;
        std::erase_if(about, [](char letter) { return letter == '{' || letter == '}'; });
      }
  }
  const std::string about = "Runs with randomly generated faults, and with pairs of faults.";
  all.back() = {std::string(kSearch), about, "Runs with randomly generated faults."};
  return all;
}

Test test_named(std::string_view name, ProgramUnderTest program, std::uint64_t seed) {
  if (name == kSearch) return generated_test(program, catalog_of(program), seed);
  program.crash |= name.starts_with("crash") && !program.is_durable();
  return test_among(aimed(tests_without(UsedBy::none, program, seed)), name);
}

Test test_among(const std::vector<Test>& tests, std::string_view name) {
  const auto found = std::ranges::find(tests, name, &Test::name);
  if (found != tests.end()) return *found;
  std::vector<std::string_view> names = scenario::names_of(tests, &Test::name);
  names.push_back(kSearch);
  throw InputError(
      fmt::format("there is no test {} for this program and these options; there are {}. `list tests` says "
                  "who runs each test",
                  quote(name), listed(names, "and")));
}

}  // namespace hearsay::search
