// Scenarios as people type and paste them.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "known.hpp"
#include "scenario/keys.hpp"

namespace hearsay::scenario {
namespace {

using ::testing::HasSubstr;

TEST(Spelling, WordsMayHaveAnyCase) {
  const Scenario scenario =
      good("world = 'SIM'\ngossip = { protocol = 'Push', first = ' AT-ONCE ' }\n" +
           fault_x("kind = 'KILL'\nnodes = 1\nstate = 'Keep'\nrestart_after = 'Never'"));
  EXPECT_EQ(scenario.world, "sim");
  EXPECT_TRUE(scenario.gossip.is("first", "at-once"));
  EXPECT_EQ(scenario.faults.at(0).kind, "kill");
  EXPECT_TRUE(scenario.faults.at(0).is("state", "keep"));
  EXPECT_FALSE(scenario.faults.at(0).has("restart_after"));
}

TEST(Spelling, NumbersAndTruthValuesMayHaveQuotes) {
  const Scenario scenario = good("seed = '010'\npublish = { versions = 1e3, retry = 'False' }\n" +
                                 fault_x("kind = 'strange'\nnumber = '2.5'\nto = ['1', '3 .. 4']"));
  EXPECT_EQ(scenario.seed, 10U);
  EXPECT_EQ(scenario.publish.versions, 1000U);
  EXPECT_FALSE(scenario.publish.retry);
  EXPECT_EQ(scenario.faults.at(0).get<double>("number"), 2.5);
  EXPECT_EQ(scenario.faults.at(0).to, ids({{1, 1}, {3, 4}}));
}

TEST(Spelling, TheWrittenTreeGetsTheUsualOne) {
  const Scenario scenario = good("seed = '7'\n" + fault_x("kind = 'KILL'\nnodes = '1'"));
  EXPECT_NE(scenario.written->find("seed")->node.as<std::int64_t>(), nullptr);
  EXPECT_EQ(keys_of(*scenario.written).at("fault.x.kind"), "kill");
  EXPECT_EQ(keys_of(scenario.faults.at(0).written).at("kind"), "kill");
}

TEST(Spelling, FreeTextStaysAsItIs) {
  const Scenario scenario = good("name = ' LOUD 1'\n[nodes]\ncommand = \"./Node 007\\n\"");
  EXPECT_EQ(scenario.name, " LOUD 1");
  EXPECT_EQ(scenario.programs.command, "./Node 007");
}

TEST(Spelling, WhatHasTwoMeaningsIsRefused) {
  EXPECT_THAT(bad("publish.versions = 1.000"), HasSubstr("must be a whole number"));
  EXPECT_THAT(bad("publish.interval = '1,500 s'"), HasSubstr("a number has no comma"));
  EXPECT_THAT(fault_refusal("kind = 'drop'\nprobability = '30'"), HasSubstr("must be a fraction"));
}

TEST(Spelling, AnErrorShowsWhatWasWritten) {
  EXPECT_THAT(fault_refusal("kind = 'DORP'"), HasSubstr("not \"DORP\"; did you mean \"drop\"?"));
  EXPECT_THAT(bad("[GOSSIP]"), HasSubstr("did you mean \"gossip\"?"));
}

TEST(Spelling, NamesMayBeInAnyScript) {
  for (const std::string name : {"Störung", "сбой", "網絡 故障", "عطل", "🔥"}) {
    const Scenario scenario = good(
        fmt::format("cluster.groups.'{0}' = 3\n[[fault]]\nname = '{0}'\nkind = 'drop'\nto = '{0}'", name),
        {fmt::format("fault.{}.probability = 30 %", name)});
    EXPECT_EQ(scenario.faults.at(0).name, name);
    EXPECT_EQ(scenario.faults.at(0).to, ids({{3, 3}}));
    EXPECT_EQ(scenario.faults.at(0).get<double>("probability"), 0.3);
  }
  std::string longest;
  for (int i = 0; i < 64; ++i) longest += "ä";
  EXPECT_EQ(bad("[[fault]]\nkind = 'kill'\nnodes = 1\nname = '" + longest + "'"), "");
  for (const std::string& name : {longest + "ä", std::string("a\\u009bb")})
    EXPECT_THAT(bad("[[fault]]\nkind = 'kill'\nnodes = 1\nname = \"" + name + '"'), HasSubstr("1 to 64"));
}

TEST(Pasting, SpacesOfWebPagesAreSpaces) {
  EXPECT_EQ(good("\u00A0\u00A0seed\u00A0=\u30007\u200B").seed, 7U);
  EXPECT_THAT(bad("\u00A0\u00A0seed\u00A0= -1"), HasSubstr("t.toml:2:10: "));
}

TEST(Pasting, CurlyQuotesAreNamed) {
  for (const char* line : {"name = “a”", "name = ‘a’", "name = \"a”", "name = „a“"})
    EXPECT_THAT(bad(line), HasSubstr("t.toml:2:8: curly quotes")) << line;
  EXPECT_THAT(errors("cluster.nodes = 3", {"world=“sim”"}), HasSubstr("curly quotes"));
  EXPECT_EQ(good("name = 'Bo’s “a”' # “b”").name, "Bo’s “a”");
}

TEST(Pasting, AFenceOfMarkdownIsNamed) {
  EXPECT_THAT(errors("```toml\ncluster.nodes = 3\n```"), HasSubstr("remove the lines with ```"));
}

TEST(Pasting, AnOldEncodingMattersOnlyOutsideComments) {
  EXPECT_EQ(bad("# St\xF6rung"), "");
  EXPECT_EQ(bad("name = 'St\xF6rung'"), "t.toml:2:11: this character is not UTF-8; save the file as UTF-8");
}

}  // namespace
}  // namespace hearsay::scenario
