// Any description gives an InputError, or the fixed and the generated tests of `try`. No process starts.

#include <array>
#include <cstddef>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "runner/load.hpp"
#include "scenario/declared/listed.hpp"
#include "scenario/toml.hpp"
#include "scenario/written.hpp"
#include "search/list.hpp"
#include "tests/fuzz/values.hpp"

namespace {

using namespace hearsay;

void build_tests(const std::string& text) {
  const scenario::Scenario read = runner::load_text(text, "fuzz.toml", {});
  if (read.programs.command.empty()) return;
  search::ProgramUnderTest program = search::program_of(read);
  const std::uint64_t seed = std::hash<std::string>()(text) % 1'000'000;
  program.crash = seed % 3 == 0;
  const std::vector<search::Test> tests =
      seed % 2 == 0 ? search::fixed_tests(program, seed) : search::standard_tests(program, seed);
  if (const search::Test& test = tests.at(seed / 2 % tests.size()); test.why_not.empty())
    search::scenario_of(test, program);
  const testgen::FaultCatalog catalog = search::catalog_of(program);
  for (std::uint64_t run = 0; run < 4; ++run)
    search::scenario_of(search::generated_test(program, catalog, seed + run), program);
}

void collect(scenario::Table& table, std::vector<scenario::Table*>& tables,
             std::vector<scenario::Member>& members) {
  tables.push_back(&table);
  for (scenario::Member& member : table.members) {
    members.push_back(member);
    if (auto* const inner = std::get_if<scenario::Table>(&member.node.value))
      collect(*inner, tables, members);
    if (auto* const array = std::get_if<scenario::Array>(&member.node.value))
      for (scenario::Node& item : *array)
        if (auto* const inner = std::get_if<scenario::Table>(&item.value)) collect(*inner, tables, members);
  }
}

/// Removes a key, copies one into another table, or gives an old or a declared key an unusual value.
std::string with_changed_key(const std::string& text, std::minstd_rand random) {
  static const std::vector<scenario::ListedTable> declared = scenario::listed_tables(runner::known());
  static const scenario::Table values = scenario::parse_toml(R"(
    all = [false, false, false, true, 0, 1, 2, 40, "", "0s", "*", "0", "{id}", "1h",
           [], [[]], [false], ["0"], {}, { count = 1 }, { run = "x" }, { log = '(x)' }])",
                                                             "values");
  const scenario::Array& unusual = values["all"].array();
  const auto any_of = [&random](auto& all) -> auto& { return all[random() % all.size()]; };
  scenario::Table tree = scenario::parse_toml(text, "fuzz.toml");
  std::vector<scenario::Table*> tables;
  std::vector<scenario::Member> members;
  collect(tree, tables, members);
  scenario::Table& table = *any_of(tables);
  const auto choice = table.members.empty() ? 0 : random() % 5;
  if (choice == 0)
    table.set(std::string(any_of(any_of(declared).keys).key.name), any_of(unusual).value);
  else if (choice == 1)
    table.put(any_of(members));
  else if (choice == 2)
    table.erase(std::string(any_of(table.members).key));
  else
    any_of(table.members).node = any_of(unusual);
  return scenario::to_toml(tree);
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size, std::size_t max,
                                               unsigned seed) try {
  if (seed % 8 == 0) return LLVMFuzzerMutate(data, size, max);
  return fuzzing::replace_input(with_changed_key({data, data + size}, std::minstd_rand(seed)), data, size,
                                max);
} catch (const InputError&) {
  return LLVMFuzzerMutate(data, size, max);
}

/// Only accepted descriptions join the corpus, since the fuzzer of scenarios covers the errors.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) try {
  build_tests({data, data + size});
  return 0;
} catch (const InputError&) {
  return -1;
}
