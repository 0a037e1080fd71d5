#include "triage/extension.hpp"

#include "scenario/difference.hpp"
#include "scenario/groups.hpp"
#include "scenario/written.hpp"

namespace hearsay::triage {
namespace {

/// Adds keys to `test` that cancel what it would otherwise inherit from the description: the faults, the
/// `[[network.group]]` tables, and `run.warmup`, `run.settle` and `run.length`. `try` ignores those keys too.
void overrule_scenario_of(const testgen::TestCase& description, testgen::TestCase& test) {
  const auto is_inherited = [&](const char* section, const char* key) {
    return description.find(section, key) != nullptr && test.find(section, key) == nullptr;
  };
  for (const auto& [section, key] : {std::pair("", "fault"), {"network", "group"}})
    if (is_inherited(section, key)) test.set(section, key, scenario::Array());
  for (const auto& [key, none] : {std::pair("warmup", "0s"), {"settle", "0s"}, {"length", "1us"}})
    if (is_inherited("run", key)) test.set_text("run", key, none);
}

}  // namespace

std::string keys_beyond(const scenario::Scenario& description, testgen::TestCase file,
                        const std::string& command) {
  if (command == description.programs.command) file.erase("nodes", "command");
  if (scenario::has_containers(description.programs)) {
    for (const char* key : {"image", "secrets", "date", "build"}) file.erase("nodes", key);
    // The description supplies its own `[[nodes.group]]` tables. If it has none, such a table was added by
    // the test and must stay: it selects the nodes that run an old release.
    if (!description.programs.groups.empty()) file.erase("nodes", "group");
  }
  file.erase("", "known").erase("", "search");
  overrule_scenario_of({.rest = *description.written}, file);
  scenario::Table inherited = *description.written;
  for (const char* key : {"expect", "format"}) inherited.erase(key);
  return scenario::to_readable_toml(scenario::difference(file.rest, inherited).set("inherit_expect", false));
}

}  // namespace hearsay::triage
