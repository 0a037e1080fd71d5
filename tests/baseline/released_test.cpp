// Baselines that releases wrote.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>
#include <string>

#include "base/errors.hpp"
#include "store/baseline/baseline.hpp"
#include "store/baseline/rows.hpp"
#include "tests/baseline/blocks.hpp"

namespace hearsay::baseline {
namespace {

std::string released_text(const std::string& name) {
  std::ifstream file(HEARSAY_SOURCE_DIR "/tests/support/released/" + name);
  return {std::istreambuf_iterator<char>(file), {}};
}

// The file says "56 1 1 1 38 1 57 1 93 1 50": versions 57, 59, 98, 156 and 250 were lost.
TEST(ReleasedBaseline, OfSchema1HasTheCommitsOfEachRun) {
  const BaselineEntry block = read_text(released_text("baseline-1.json"), "it.json").at("lossy");
  EXPECT_TRUE(block.has_other_method);
  EXPECT_EQ(coded(block.samples.committed), "5*10 8 3*10 9 5*10 9 8*10 9 5*10");
  EXPECT_EQ(coded(block.samples.sent), "5*3030 2430 3*3030 2730 5*3030 2730 8*3030 2730 5*3030");
  EXPECT_EQ(block.keys.at("fault.loss.probability"), "0.3");
}

TEST(ReleasedBaseline, OfSchema1IsRefusedIfALineWasChanged) {
  const auto changed_to = [](const std::string& line) {
    std::string text = released_text("baseline-1.json");
    read_text(text.replace(text.find("56 1 1 1 38"), 11, line), "it.json");
  };
  using ::testing::HasSubstr;
  using ::testing::ThrowsMessage;
  EXPECT_THAT([&] { changed_to("55 2 1 1 38"); },
              ThrowsMessage<InputError>(HasSubstr("totals/committed: is 295, but the line adds up to 294")));
  for (const char* line : {"56 1 1 1 39", "56 1 1 1 37", "18446744073709551615 2", "x"})
    EXPECT_THAT([&] { changed_to(line); },
                ThrowsMessage<InputError>(HasSubstr("first/committed: does not fit")))
        << line;
}

TEST(ReleasedBaseline, OfAnotherMethodKeepsItsBlocksAndTheirSchemaWhenOthersAreAdded) {
  for (const char* name :
       {"baseline-1.json", "baseline-2.json", "baseline-4.json", "baseline-5.json", "baseline-6.json",
        "baseline-7.json", "baseline-8.json", "counting-9.json", "earlier-9.json", "earlier-10.json",
        "killed-3.json", "live-3.json", "program-2.json", "serf-3.json", "unnoticed-7.json",
        "unnoticed-9.json", "wiped-1.json", "wiped-2.json"}) {
    SCOPED_TRACE(name);
    Baseline all = read_text(released_text(name), name);
    all.merge(small_baseline("new"));
    const Baseline again = read_text(to_text(all), name);
    EXPECT_FALSE(again.at("new").has_other_method);
    const nlohmann::json old = nlohmann::json::parse(released_text(name));
    const nlohmann::json written = nlohmann::json::parse(to_text(again));
    for (const auto& each : old["scenarios"].items()) {
      nlohmann::json block = each.value();
      block["schema"] = old["schema"];
      EXPECT_EQ(written["scenarios"].at(each.key()), block);
      EXPECT_TRUE(again.at(each.key()).has_other_method);
    }
  }
}

TEST(ReleasedBaseline, OfSimulatedBuiltInNodesOnlyGetsThePresentSchema) {
  for (const char* name : {"baseline-3.json", "during-8.json"}) {
    nlohmann::json expected = nlohmann::json::parse(released_text(name));
    expected["schema"] = "hearsay/baseline/13";
    nlohmann::json written = nlohmann::json::parse(to_text(read_text(released_text(name), name)));
    EXPECT_EQ(written["scenarios"].front().erase("about"), 1U);
    EXPECT_EQ(written, expected) << name;
  }
}

TEST(ReleasedBaseline, OfThePresentSchemaIsWrittenAsItWas) {
  const std::string text = released_text("baseline-13.json");
  const Baseline all = read_text(text, "it.json");
  EXPECT_FALSE(all.at("lossy").has_other_method);
  EXPECT_EQ(to_text(all), text);
}

TEST(ReleasedBaseline, DelayedEachPacketOfAnHttpRequest) {
  EXPECT_EQ(read_text(released_text("http-delay-13.json"), "it.json").at("lag").keys.at("fault.slow.per"),
            "packet");
}

TEST(ReleasedBaseline, HasSignaturesOnlyFromSchema6On) {
  Baseline all = read_text(released_text("baseline-5.json"), "old.json");
  const std::string old = all.begin()->first;
  all.merge(read_text(released_text("baseline-6.json"), "new.json"));
  const Baseline again = read_text(to_text(all), "both.json");
  EXPECT_FALSE(again.at(old).samples.signatures);
  EXPECT_THAT(again.at("crashing").samples.signatures, ::testing::Optional(::testing::SizeIs(1)));
}

TEST(ReleasedBaseline, OfSchema4KeepsTheFiguresOfMembers) {
  const Baseline again =
      read_text(to_text(read_text(released_text("baseline-4.json"), "old.json")), "new.json");
  EXPECT_EQ(again.at("members").samples.named.at("detection"),
            (std::vector<std::uint64_t>{5615650, 5938021, 5034120}));
  EXPECT_EQ(again.at("members").samples.named.at("false_deaths"), std::vector<std::uint64_t>(3));
}

}  // namespace
}  // namespace hearsay::baseline
