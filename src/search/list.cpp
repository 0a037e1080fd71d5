#include "search/list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "runner/load.hpp"
#include "search/releases.hpp"
#include "search/suite/profile.hpp"
#include "testgen/deaths.hpp"
#include "testgen/generate.hpp"

namespace hearsay::search {
namespace {

/// `program` has the values of this run, since a bound may follow a knob.
void wait_for_bounds(Test& row, scenario::Scenario program) {
  program.faults.assign(row.test.steps.begin(), row.test.steps.end());
  row.test.quiet = scenario::quiet_for_bounds(program, row.quiet());
}

/// Returns why the description leaves a fixed row out, or an empty text if it does not.
std::string why_left_out(const Test& row, const scenario::Scenario& file) {
  if (const std::optional<std::string> group = testgen::lost_group(file.programs, row.test))
    return fmt::format("the last node of {} would die, and others name that group in \"after\"",
                       quote(*group));
  const scenario::Search& search = file.search;
  NodeId deaths = 0;
  for (const testgen::Step& step : row.test.steps) {
    if (std::ranges::count(search.without, step.kind) > 0)
      return fmt::format("\"without\" in [search] has {}", quote(step.kind));
    const bool is_emptied = step.has("state") && step.is("state", "wipe");
    deaths += step.is_death() || is_emptied ? 1 : 0;
  }
  return deaths > search.destroys.value_or(deaths)
             ? "more nodes would die or be emptied than \"destroys\" in [search] allows"
             : "";
}

std::vector<Test> tests_without(UsedBy other, const Subject& subject, std::uint64_t seed) {
  std::vector<Test> rows = subject.profile().fixed_tests(subject, seed);
  std::erase_if(rows, [&](const Test& row) {
    return (subject.server() ? entry_of(row.name).servers : entry_of(row.name).maelstrom) == other;
  });
  if (!subject.from.empty()) add_both_releases(rows, subject);
  for (Test& row : rows) {
    if (row.why_not.empty()) row.why_not = why_left_out(row, subject.file);
    if (subject.server()) wait_for_bounds(row, subject.file);
  }
  return rows;
}

}  // namespace

std::vector<Test> fixed_tests(const Subject& subject, std::uint64_t seed) {
  return tests_without(UsedBy::standard, subject, seed);
}

std::vector<Test> standard_tests(const Subject& subject, std::uint64_t seed) {
  return tests_without(UsedBy::of_try, subject, seed);
}

/// If a lost version is no failure, it only makes a run wait. A few runs still write, since that may crash a
/// node.
testgen::Menu menu_of(const Subject& subject, const testgen::Traffic& traffic) {
  const bool needs_writes = subject.promises_delivery() || !subject.has_members();
  testgen::Menu menu = {
      blank_test(subject, 1), subject.file,  subject.profile().scale(),
      subject.nodes,          subject.crash, !subject.has_versions() ? 0U : needs_writes ? 1U : 4U};
  menu.blank.quiet = subject.quiet();
  if (!subject.server() || subject.is_polled()) menu.blank.is_timed = false;
  if (!subject.server() && subject.keys.find("time") == nullptr)
    menu.blank.set_text("nodes", "time", "virtual");
  testgen::add_ways(menu, traffic, [&subject](testgen::TestCase test) {
    test.versions = subject.has_versions() ? 1 : 0;
    try {
      runner::load_text(test.toml(), "menu", {});
      return true;
    } catch (const InputError&) {
      return false;
    }
  });
  return menu;
}

Test generated_test(const Subject& subject, const testgen::Menu& menu, std::uint64_t seed) {
  Test row = {std::string(kSearch), "A run of the search of `hearsay try`.", testgen::generate(menu, seed)};
  row.is_extra = row.test.shape->steps == testgen::Shape::Steps::long_fault;

  row.may_not_apply = row.has_late_nodes() || row.test.has(scenario::Effect::stops);
  if (!subject.crash && row.test.has(scenario::Effect::stops)) row.test.is_durable = false;
  if (!subject.from.empty()) mix_releases(row, subject);
  if (subject.server())
    wait_for_bounds(row, row.test.knobs().empty() ? subject.file : scenario_of(row, subject));
  return row;
}

/// The two subjects have all that some test needs.
std::vector<ListedTest> listed_tests() {
  Subject maelstrom = {.command = "new", .workload = "broadcast", .crash = true, .from = "old"};
  Subject server = maelstrom;
  server.workload = scenario::kWorkloadOfMaps;
  server.file.publish.versions = 1;
  server.file.programs.transport = scenario::Transport::packets;
  server.file.cluster.nodes = kUsualNodes;
  server.file.programs.owned = true;
  server.file.programs.server = {.write = scenario::Ask(), .read = scenario::Ask(), .erase = scenario::Ask()};
  server.file.programs.server->members.emplace();
  server.file.programs.server->actions = {
      {"one",
       {.role = "any", .within = kSecond, .effect = std::make_shared<scenario::Ask>(), .calm = kSecond}},
      {"other", {.within = kSecond, .only_warns = true}}};
  server.file.programs.server->roles = {{"any", {.match = "(.+)"}}};
  server.file.programs.server->invariants = {{"any", {.needs_any = scenario::Selector::of_nodes({1})}}};
  std::vector<ListedTest> all;
  for (const TestEntry& entry : all_tests()) all.push_back({std::string(entry.name)});
  for (const Subject& both : {server, maelstrom}) {
    Subject one_release = both;
    one_release.from.clear();
    for (const Subject& subject : {one_release, both})
      for (const Test& row : tests_without(UsedBy::none, subject, 1)) {
        const auto listed = std::ranges::find(all, row.name, &ListedTest::name);
        std::string& about = subject.server() ? listed->for_servers : listed->for_maelstrom;
        if (about.empty()) about = row.about;
        std::erase_if(about, [](char letter) { return letter == '{' || letter == '}'; });
      }
  }
  const std::string about = "Runs with randomly generated faults, and with pairs of faults.";
  all.back() = {std::string(kSearch), about, "Runs with randomly generated faults."};
  return all;
}

Test test_named(std::string_view name, Subject subject, std::uint64_t seed) {
  if (name == kSearch) return generated_test(subject, menu_of(subject), seed);
  subject.crash |= name.starts_with("crash");
  return test_among(fixed_tests(subject, seed), name);
}

Test test_among(const std::vector<Test>& rows, std::string_view name) {
  const auto found = std::ranges::find(rows, name, &Test::name);
  if (found != rows.end()) return *found;
  std::vector<std::string_view> names;
  names.reserve(rows.size() + 1);
  for (const Test& row : rows) names.emplace_back(row.name);
  names.push_back(kSearch);
  throw InputError(
      fmt::format("there is no test {} for this program and these options; there are {}. `list tests` says "
                  "who runs each test",
                  quote(name), listed(names, "and")));
}

}  // namespace hearsay::search
