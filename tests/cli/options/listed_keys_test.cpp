// What `hearsay list` says about keys and faults is complete and true.

#include "cli/help/keys.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "base/errors.hpp"
#include "runner/load.hpp"
#include "tests/cli/process.hpp"
#include "tests/support/bad_faults.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

TEST(ListedKeys, EachHasAMeaningADefaultAndValues) {
  const std::string printed = hearsay({"list", "keys"}, {.environment = {"COLUMNS=1000"}}).out;
  for (const scenario::ListedTable& table : scenario::listed_tables(runner::known()))
    for (const scenario::ListedKey& key : table.keys) {
      if (key.meanings.empty() && !key.key.about.holds.empty()) continue;
      SCOPED_TRACE(fmt::format("{}.{}", table.path, key.key.name));
      EXPECT_THAT(key.allowed.text, Not(IsEmpty()));
      EXPECT_THAT(key.meanings, Not(IsEmpty()));
      for (const std::string& line : described(key)) EXPECT_THAT(printed, HasSubstr(line));
    }
  for (const char* part : {"a version is lost if it is not committed within this time; default: 30s",
                           "kill, power-off, stop: how long the nodes stay down; default: never",
                           "  after_heal ", "  env ", "  headers ", "[fault.when]"})
    EXPECT_THAT(printed, HasSubstr(part));
}

TEST(ListedKeys, OneThatSeveralKindsShareTakesTheWordsOfAll) {
  EXPECT_THAT(hearsay({"list", "schema"}).out,
              HasSubstr(R"("stale", "slow", "drop", "reset", "silent", "unreachable", "close"])"));
}

TEST(ListedKeys, TheSchemaGivesEachRequestItsOwn) {
  const nlohmann::json nodes =
      nlohmann::json::parse(schema_of_scenarios())["properties"]["nodes"]["properties"];
  EXPECT_TRUE(nodes["members"]["properties"].contains("gone"));
  EXPECT_FALSE(nodes["write"]["properties"].contains("gone"));
  EXPECT_TRUE(
      nodes["actions"]["additionalProperties"]["properties"]["effect"]["properties"].contains("every"));
}

bool takes_fault(std::string_view kind, const std::string& nodes) {
  std::string text = fmt::format("cluster.nodes = 5\n{}\n[[fault]]\nname = 'it'\nkind = '{}'\n", nodes, kind);
  for (const auto& [key, value] : testing::needed_lines().at(kind))
    text += fmt::format("{} = {}\n", key, value);
  try {
    runner::load_text(text, "it.toml", {});
    return true;
  } catch (const InputError&) {
    return false;
  }
}

TEST(ListedFaults, NameExactlyTheWorldsThatTakeThem) {
  const std::string printed = hearsay({"list", "faults"}, {.environment = {"COLUMNS=1000"}}).out;
  for (const scenario::FaultKind& kind : runner::known().faults) {
    const Declaration& fault = kind.declaration;
    std::string worlds = takes_fault(fault.name, "world = 'sim'") ? "sim" : "";
    if (takes_fault(fault.name, "world = 'live'")) worlds += ", live";
    if (takes_fault(fault.name, "nodes = { command = 'true', time = 'virtual' }"))
      worlds += takes_fault(fault.name, "nodes = { command = 'true', time = 'real' }")
                    ? ", programs"
                    : ", programs in virtual time";
    if (!worlds.contains("programs") &&
        takes_fault(fault.name, "nodes = { command = 'true', port = 1, actions.poke.run = 'true' }"))
      worlds += ", servers";
    if (worlds.starts_with(", ")) worlds.erase(0, 2);
    EXPECT_THAT(printed, HasSubstr(fmt::format("{}: {} (worlds: {})", fault.name, fault.summary, worlds)));
  }
}

}  // namespace
}  // namespace hearsay::cli
