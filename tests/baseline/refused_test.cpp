// Invalid baselines: the error says what is wrong, where, and what is allowed.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "store/baseline/baseline.hpp"
#include "tests/baseline/blocks.hpp"

namespace hearsay::baseline {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

std::string refusal_of(const std::string& text) {
  try {
    read_text(text, "it.json");
  } catch (const InputError& error) {
    return error.what();
  }
  return "taken";
}

std::string changed(const std::string& from, const std::string& to) {
  std::string text = to_text(small_baseline());
  const std::size_t at = text.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return text.replace(at, from.size(), to);
}

TEST(RefusedBaseline, IsPlacedByLineAndColumnWhereItIsNoJson) {
  EXPECT_THAT(refusal_of(""), StartsWith("it.json:1:1: is not valid JSON: "));
  EXPECT_THAT(refusal_of("{\n <<<<<<< HEAD\n"), StartsWith("it.json:2:2: is not valid JSON: "));
  EXPECT_THAT(refusal_of("{\"ü\": nil}"), StartsWith("it.json:1:8: is not valid JSON: "));
  EXPECT_THAT(refusal_of(std::string("\0\0\0", 3)), StartsWith("it.json:1:1: is not valid JSON: "));
}

// A valid baseline, cut off at each character.
TEST(RefusedBaseline, TruncatedAnywhere) {
  const std::string text = to_text(small_baseline());
  for (std::size_t length = 0; length + 2 < text.size(); ++length)
    EXPECT_THAT(refusal_of(text.substr(0, length)), HasSubstr(": is not valid JSON: ")) << length;
}

// An error quotes only a few characters, however long the line is.
TEST(RefusedBaseline, IsQuotedShortly) {
  const std::string digits(100'000, '7');
  for (const std::string& text : {"{\"committed\": \"" + digits, "{\"" + digits, "[1e" + digits,
                                  "[" + digits + ".x", "{\"a\": \"\\u" + digits}) {
    const std::string refusal = refusal_of(text);
    EXPECT_THAT(refusal, StartsWith("it.json")) << refusal.size();
    EXPECT_LT(refusal.size(), 220U) << refusal.substr(0, 300);
  }
  EXPECT_THAT(refusal_of("{\"committed\": \"" + digits),
              HasSubstr("missing closing quote; last read: '\"77"));
}

TEST(RefusedBaseline, OfAForeignSchema) {
  EXPECT_THAT(refusal_of("[]"), HasSubstr("it.json: is not a baseline: it has no \"schema\""));
  EXPECT_THAT(refusal_of("{}"), HasSubstr("it has no \"schema\", which must be \"hearsay/baseline/13\""));
  EXPECT_THAT(refusal_of(changed("baseline/13", "baseline/99")),
              HasSubstr("it.json: /schema: \"hearsay/baseline/99\" is of a newer release of Hearsay"));
  EXPECT_THAT(refusal_of("{\"schema\": \"hearsay/result/1\"}"), HasSubstr("not \"hearsay/result/1\""));
}

// An entry such as 1000000*1 is short in the file, but would take much memory.
TEST(RefusedBaseline, TakesNoMoreMemoryThanOneFileMay) {
  std::string text = changed("\"runs\": 3", "\"runs\": 1000000");
  for (const char* line : {"2 1 2", "9 7 8", "8 7 8", "2*30 28", "2*1 2", "2*1 0", "1 0 1"})
    text.replace(text.find("\"" + std::string(line)), std::string(line).size() + 1, "\"1000000*1");
  std::string many;
  for (int i = 0; i < 100; ++i) many += "\"" + std::to_string(i + 10) + "s\": \"1000000*1\", ";
  text.insert(text.find("\"5s\""), many);
  EXPECT_THAT(refusal_of(text), HasSubstr("is one row too many"));
}

TEST(RefusedBaseline, SaysWhatIsWrongAndWhatIsAllowed) {
  const std::vector<std::pair<std::string, std::string>> bad = {
      {changed("\"runs\": 3", "\"runs\": \"3\""),
       "it.json: /scenarios/lossy/runs: this string is no whole number from 1 to 1000000"},
      {changed("\"runs\": 3", "\"runs\": 0"), "/scenarios/lossy/runs: 0 is no whole number from 1"},
      {changed("\"runs\": 3", "\"runs\": -3"), "-3 is no whole number from 1 to 1000000"},
      {changed("\"runs\": 3", "\"runs\": 3.5"), "3.5 is no whole number from 1 to 1000000"},
      {changed("\"runs\": 3", "\"runs\": 1e400"),
       "it.json: is not a baseline: it has a number that is too large"},
      {changed("\"runs\": 3", "\"runs\": 4"),
       "/scenarios/lossy/committed: must be 4 numbers, one for each run, such as"},
      {changed("\"nodes\": 4,", ""), "/scenarios/lossy/nodes: it is missing"},
      {changed("\"nodes\": 4", "\"nodes\": 0"), "/scenarios/lossy/nodes: 0 is no whole number from 1"},
      {changed("\"nodes\": 4", "\"node\": 4"),
       "/scenarios/lossy/node: it is unknown; did you mean \"nodes\"?"},
      {changed("\"commit\": \"all\"", "\"commit\": \"most\""), "must be \"all\" or \"alive\", not \"most\""},
      {changed("2*30 28", "2*30"), "/scenarios/lossy/sent: must be 3 numbers, one for each run"},
      {changed("2*30 28", "2*30 29"),
       "/scenarios/lossy/sum: does not match the numbers, whose sum is 3020162"},
      {changed("\"5s\"", "\"five\""), "/within/five: it is no duration; write a number and a unit"},
      {changed("\"p50\"", "\"p51\""), "/latency/p51: it is unknown; did you mean \"p50\"?"},
      {changed("\"gossip.fanout\": \"3\"", "\"gossip.fanout\": 3"),
       "/scenarios/lossy/keys/gossip.fanout: 3 is no text"},
      {changed("\"keys\": {", "\"keys\": {\"gossip.fanout\": \"4\","),
       "the key \"gossip.fanout\" appears twice"},
      {"{\"schema\": \"hearsay/baseline/2\", \"scenarios\": []}",
       "it.json: /scenarios: this array is no object"},
      {std::string(100'000, '['), "nested too deep"},
  };
  for (const auto& [text, why] : bad) EXPECT_THAT(refusal_of(text), HasSubstr(why));
}

}  // namespace
}  // namespace hearsay::baseline
