#include "search/test_case.hpp"

#include <algorithm>
#include <utility>

#include "base/units.hpp"
#include "faults/kinds.hpp"
#include "scenario/toml.hpp"
#include "scenario/written.hpp"

namespace hearsay::search {
namespace {

void put_key(scenario::Table& table, const std::string& key, Value value) {
  table.put({.key = key, .where = {}, .node = {.where = {}, .value = std::move(value)}});
}

Value as_text(std::string text) { return scenario::Text{std::move(text), {}}; }

scenario::Table& section_of(scenario::Table& file, const std::string& name) {
  if (name.empty()) return file;
  if (file.find(name) == nullptr) put_key(file, name, scenario::Table());
  return std::get<scenario::Table>(file.find(name)->node.value);
}

}  // namespace

Step& Step::set(std::string_view lines) {
  for (scenario::Member& member : scenario::parse_toml(lines, name).members) keys.put(std::move(member));
  return *this;
}

Step& Step::set(const std::string& key, Duration time) {
  put_key(keys, key, as_text(format_duration(time)));
  return *this;
}

std::optional<Duration> Step::time(std::string_view key) const {
  const scenario::Text* const text = keys.find_text(key);
  return text == nullptr ? std::nullopt : parse_duration(text->text);
}

std::optional<Duration> Step::length() const { return time(faults::kind_named(kind).length_key); }

Step& Step::set_length(Duration length) {
  const std::string key(faults::kind_named(kind).length_key);
  return key.empty() ? *this : set(key, length);
}

Duration Step::end(NodeId nodes) const {
  const scenario::Member* const limit = keys.find("limit");
  const Duration repeats =
      limit == nullptr ? 0 : (*limit->node.as<std::int64_t>() - 1) * time("every").value_or(0);
  const Duration turns =
      time("gap") ? nodes * (time("gap").value_or(0) + time("restart_after").value_or(kSecond)) : 0;
  const scenario::Member* const when = keys.find("when");
  const Step cue = {"", kind, when == nullptr ? scenario::Table() : *when->node.as<scenario::Table>()};
  return at() + time("delay").value_or(0) + cue.time("within").value_or(0) + cue.time("after").value_or(0) +
         repeats + turns + length().value_or(0);
}

scenario::Effect Step::effect() const { return faults::kind_named(kind).known.effect; }

Step step_of(std::string name, std::string kind, std::string_view keys, Duration at,
             std::optional<Duration> length) {
  Step step = {std::move(name), std::move(kind)};
  step.set(keys).set("at", at);
  return length ? step.set_length(*length) : step;
}

TestCase TestCase::of(const scenario::Scenario& scenario) {
  TestCase test = {
      scenario.seed,    scenario.cluster.nodes, scenario.publish.versions, scenario.publish.interval, {},
      *scenario.written};
  for (const scenario::Fault& fault : scenario.faults) {
    scenario::Table& keys = test.steps.emplace_back(Step{fault.name, fault.kind, fault.written}).keys;
    for (const std::string_view key : {"name", "kind"}) keys.erase(key);
  }
  test.erase("", "fault")
      .erase("", "seed")
      .erase("cluster", "nodes")
      .erase("publish", "versions")
      .erase("publish", "interval");
  return scenario.programs.command.empty() ? test.set_text("", "world", "sim") : test.erase("", "world");
}

std::string TestCase::toml() const {
  TestCase file = {.rest = rest};
  file.set("", "seed", static_cast<std::int64_t>(seed)).set("cluster", "nodes", std::int64_t{nodes});
  file.set("publish", "versions", static_cast<std::int64_t>(versions));
  if (versions > 0) file.set_time("publish", "interval", interval);
  scenario::Array faults;
  for (Step step : steps) {
    put_key(step.keys, "name", as_text(step.name));
    put_key(step.keys, "kind", as_text(step.kind));
    faults.push_back({{}, std::move(step.keys)});
  }
  if (!faults.empty()) file.set("", "fault", std::move(faults));
  return scenario::to_toml(file.rest);
}

TestCase& TestCase::set(const std::string& section, const std::string& key, Value value) {
  put_key(section_of(rest, section), key, std::move(value));
  return *this;
}

TestCase& TestCase::set_text(const std::string& section, const std::string& key, std::string text) {
  return set(section, key, as_text(std::move(text)));
}

TestCase& TestCase::set_time(const std::string& section, const std::string& key, Duration time) {
  return set_text(section, key, format_duration(time));
}

TestCase& TestCase::erase(const std::string& section, std::string_view key) {
  if (find(section, key) == nullptr) return *this;
  section_of(rest, section).erase(key);
  if (section_of(rest, section).members.empty()) rest.erase(section);
  return *this;
}

const scenario::Node* TestCase::find(const std::string& section, std::string_view key) const {
  const scenario::Member* const outer = rest.find(section);
  const scenario::Table* const table = section.empty()    ? &rest
                                       : outer == nullptr ? nullptr
                                                          : outer->node.as<scenario::Table>();
  const scenario::Member* const member = table == nullptr ? nullptr : table->find(key);
  return member == nullptr ? nullptr : &member->node;
}

std::string TestCase::text(const std::string& section, std::string_view key) const {
  const scenario::Node* const node = find(section, key);
  return node == nullptr || node->as<scenario::Text>() == nullptr ? "" : node->as<scenario::Text>()->text;
}

std::optional<Duration> TestCase::time(const std::string& section, std::string_view key) const {
  return parse_duration(text(section, key));
}

scenario::Table TestCase::knobs() const {
  const scenario::Node* const all = find("nodes", "knobs");
  return all == nullptr ? scenario::Table() : *all->as<scenario::Table>();
}

const scenario::Node* TestCase::value_of(std::string_view name) const {
  const scenario::Node* const all = find("nodes", "values");
  const scenario::Member* const own = all == nullptr ? nullptr : all->as<scenario::Table>()->find(name);
  return own == nullptr ? nullptr : &own->node;
}

TestCase& TestCase::pin(const std::string& knob, const scenario::Node& choice) {
  put_key(section_of(section_of(rest, "nodes"), "values"), knob, choice.value);
  return *this;
}

TestCase& TestCase::expect(const std::vector<scenario::Expectation>& expectations) {
  scenario::Array all;
  for (const scenario::Expectation& each : expectations) {
    scenario::Table table;
    put_key(table, "that", as_text(each.that));
    if (!each.during.empty()) put_key(table, "during", as_text(each.during));
    if (each.severity == scenario::Severity::warn) put_key(table, "severity", as_text("warn"));
    all.push_back({{}, std::move(table)});
  }
  return all.empty() ? erase("", "expect") : set("", "expect", std::move(all));
}

Duration TestCase::steps_end() const {
  Duration end = 0;
  for (const Step& step : steps) end = std::max(end, step.end(nodes));
  return end;
}

bool TestCase::has(scenario::Effect effect) const {
  return std::ranges::count(steps, effect, &Step::effect) > 0;
}

}  // namespace hearsay::search
