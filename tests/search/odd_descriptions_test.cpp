#include <gtest/gtest.h>

#include <set>
#include <string>

#include "runner/load.hpp"
#include "search/list.hpp"

namespace hearsay::search {
namespace {

ProgramUnderTest with_group(const std::string& keys) {
  return program_of(runner::load_text(R"(
cluster.nodes = 3
[nodes]
command = "./node {timeout}"
port = 8000
knobs.timeout = [500, 50]
[[nodes.group]]
nodes = 0
)" + keys,
                                      "odd.toml", {}));
}

TEST(OddDescription, AGroupMayReplaceAKnobByAValue) {
  for (const char* keys :
       {"knobs.timeout = false\nvalues.timeout = 5", "knobs = false\nvalues.timeout = 5"}) {
    const ProgramUnderTest program = with_group(keys);
    const testgen::FaultCatalog catalog = catalog_of(program);
    EXPECT_EQ(catalog.blank.knobs().size(), 1) << keys;
    for (std::uint64_t seed = 1; seed <= 10; ++seed)
      EXPECT_EQ(scenario_of(generated_test(program, catalog, seed), program)
                    .programs.groups.at(0)
                    .values.at("timeout"),
                "5");
  }
}

TEST(OddDescription, AGroupWithoutValuesMayHaveAKnob) {
  const ProgramUnderTest program = with_group("knobs.timeout = [7, 8]\nvalues = false\n[nodes.values]");
  const testgen::FaultCatalog catalog = catalog_of(program);
  std::set<std::string> drawn;
  for (std::uint64_t seed = 1; seed <= 20; ++seed)
    drawn.insert(scenario_of(generated_test(program, catalog, seed), program)
                     .programs.groups.at(0)
                     .values.at("timeout"));
  EXPECT_EQ(drawn, (std::set<std::string>{"7", "8"}));
}

}  // namespace
}  // namespace hearsay::search
