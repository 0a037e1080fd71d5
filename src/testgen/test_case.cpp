#include "testgen/test_case.hpp"

#include <algorithm>
#include <utility>

#include "base/units.hpp"
#include "scenario/fault_defaults.hpp"
#include "scenario/fault_writer.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/written.hpp"

namespace hearsay::testgen {
namespace {

scenario::Table table_of_expectation(const scenario::Expectation& expectation) {
  scenario::Table table;
  if (expectation.condition.metric == scenario::MetricId::signature)
    table.set_text("absent", expectation.condition.field);
  else
    table.set_text("that", expectation.that);
  if (expectation.others_warn) table.set_text("others", "warn");
  if (!expectation.during.empty()) table.set_text("during", expectation.during);
  if (expectation.severity == scenario::Severity::warn && !expectation.is_weakened)
    table.set_text("severity", "warn");
  return table;
}

scenario::Table& section_of(scenario::Table& file, const std::string& name) {
  return name.empty() ? file : file.table_at(name);
}

}  // namespace

TestCase TestCase::of(const scenario::Scenario& scenario) {
  TestCase test = {.seed = scenario.seed,
                   .nodes = scenario.cluster.nodes,
                   .versions = scenario.publish.versions,
                   .interval = scenario.publish.interval,
                   .recovery_period = scenario.clients.recovery_period,
                   .budget = scenario.clients.budget,
                   .clients = scenario.clients.count,
                   .is_timed = scenario.clients.timed,
                   .rest = *scenario.written,
                   .warmup = scenario.run.warmup};
  for (const scenario::Fault& fault : scenario.faults) test.steps.push_back(TestStep::of(fault));
  for (const scenario::Expectation& each : scenario.expectations)
    if (each.source == scenario::Expectation::Source::written) test.expectations.push_back(each);
  if (test.find("network", "latency") != nullptr) test.latency = scenario.network.latency;
  if (test.find("publish", "deadline") != nullptr || scenario.run.unstretched)
    test.deadline = scenario.publish.deadline;
  if (scenario.run.length > 0) test.length = scenario.run.length;
  for (const auto& [section, key] : {std::pair("", "fault"),
                                     {"", "expect"},
                                     {"", "seed"},
                                     {"cluster", "nodes"},
                                     {"publish", "versions"},
                                     {"publish", "interval"},
                                     {"publish", "deadline"},
                                     {"network", "latency"},
                                     {"run", "length"},
                                     {"run", "repeat"},
                                     {"run", "first_runs"},
                                     {"run", "exact_seed"},
                                     {"run", "stretch"},
                                     {"clients", "quiet"},
                                     {"clients", "budget"},
                                     {"clients", "count"}})
    test.erase(section, key);
  return scenario.programs.command.empty() ? test.set_text("", "world", "sim") : test.erase("", "world");
}

std::string TestCase::toml() const {
  TestCase file = {.rest = rest};
  const auto set_time = [&](const char* section, const char* key, std::optional<Duration> time) {
    if (time) file.set_text(section, key, format_duration(*time));
  };
  const auto set_count = [&](const char* section, const char* key, std::optional<std::uint64_t> count) {
    if (count) file.set(section, key, static_cast<std::int64_t>(*count));
  };
  set_count("", "seed", seed);
  set_count("cluster", "nodes", nodes);
  set_count("publish", "versions", versions);
  if (versions > 0) set_time("publish", "interval", interval);
  set_time("publish", "deadline", deadline);
  set_time("run", "length", length);
  set_time("clients", "quiet", recovery_period);
  set_count("clients", "budget", budget);
  set_count("clients", "count", clients);
  if (latency) file.set("network", "latency", scenario::node_of(*latency).value);
  if (!is_timed) file.set("clients", "timed", false);

  scenario::Array faults;
  for (const TestStep& step : steps) faults.push_back({{}, step.table(warmup)});
  if (!faults.empty()) file.set("", "fault", std::move(faults));
  scenario::Array expected;
  for (const scenario::Expectation& each : expectations) expected.push_back({{}, table_of_expectation(each)});
  if (!expected.empty()) file.set("", "expect", std::move(expected));
  scenario::conceal_commands(file.rest);
  return scenario::to_readable_toml(scenario::as_saved(std::move(file.rest)));
}

TestCase& TestCase::set(const std::string& section, const std::string& key, scenario::NodeValue value) {
  section_of(rest, section).set(key, std::move(value));
  return *this;
}

TestCase& TestCase::set_text(const std::string& section, const std::string& key, std::string text) {
  return set(section, key, scenario::Text{std::move(text), {}});
}

TestCase& TestCase::erase(const std::string& section, std::string_view key) {
  if (find(section, key) == nullptr) return *this;
  section_of(rest, section).erase(key);
  if (section_of(rest, section).members.empty()) rest.erase(section);
  return *this;
}

const scenario::Node* TestCase::find(const std::string& section, std::string_view key) const {
  const scenario::Member* const member = (section.empty() ? rest : rest[section].table()).find(key);
  return member == nullptr ? nullptr : &member->node;
}

/// A `[[nodes.group]]` can disable a knob that it inherits from `[nodes]` by setting it to `false`. That knob
/// has no choices, and is skipped.
std::vector<Knob> TestCase::knobs() const {
  std::vector<Knob> all;
  const auto add = [&](const scenario::Node& owner, std::optional<std::size_t> group) {
    for (const scenario::Member& knob : owner["knobs"].table().members)
      if (!knob.node.array().empty()) all.push_back({knob.key, knob.node.array(), group});
  };
  add(rest["nodes"], {});
  const scenario::Array& groups = rest["nodes"]["group"].array();
  for (std::size_t i = 0; i < groups.size(); ++i) add(groups[i], i);
  return all;
}

const scenario::Node* TestCase::choice_of(const Knob& knob) const {
  const scenario::Array& groups = rest["nodes"]["group"].array();
  if (knob.group >= groups.size()) return nullptr;
  const scenario::Node& owner = knob.group ? groups[*knob.group] : rest["nodes"];
  const scenario::Member* const own = owner["values"].table().find(knob.name);
  return own == nullptr ? nullptr : &own->node;
}

TestCase& TestCase::pin(const Knob& knob, const scenario::Node& choice) {
  scenario::Table& of_all = rest.table_at("nodes");
  scenario::Table& owner = knob.group ? *of_all.entries_of("group").at(*knob.group) : of_all;
  owner.table_at("values").set(knob.name, choice.value);
  return *this;
}

Duration TestCase::steps_end() const {
  Duration end = 0;
  for (const TestStep& step : steps) end = std::max(end, step.end(nodes));
  return end;
}

bool TestCase::has(scenario::Effect effect) const {
  return std::ranges::contains(steps, effect, &TestStep::effect);
}

}  // namespace hearsay::testgen
