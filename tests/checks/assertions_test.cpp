#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using ::testing::HasSubstr;

metrics::ProgramResult asserting(const std::vector<std::string>& objects) {
  scenario::Scenario scenario = written_scenario();
  scenario.publish.versions = 0;
  Written run(scenario);
  for (const std::string& object : objects)
    run.add(history::Assertion{3 * kSecond, 1, R"({"antithesis_assert": {)" + object + "}}"});
  return run.end();
}

TEST(Assertions, AFalseOneFailsWithItsPlaceOnce) {
  const std::string broken =
      R"("message": "sums fit", "assert_type": "always", "hit": true, "condition": false, "location": {"file": "/src/sum.go", "begin_line": 12}, "details": {"sum": 3})";
  const std::vector<metrics::Finding> found = violations_in(asserting({broken, broken}));
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].text,
            R"(node 1 broke the assertion "sums fit" at 3s, in "sum.go:12", with "{"sum":3}")");
}

TEST(Assertions, NoWayToWriteOneHidesIt) {
  for (const std::string more :
       {R"("details": {"a": [NaN, -Infinity, "}"]})", R"("details":{"a":-nan,"b":inf})",
        R"("details": {"a": 1e999})", R"("details": {"a": "\udc80"})", "\"id\": \"\xff\"",
        R"("details": null)", R"("assert_type": "Always")"})
    EXPECT_EQ(violations_in(asserting({more + R"(, "message": "a", "condition": false)"})).size(), 1U)
        << more;
}

TEST(Assertions, OnlyAHitCounts) {
  const std::string place =
      R"("message": "no way", "assert_type": "reachability", "must_hit": false, "condition": false, )";
  EXPECT_TRUE(asserting({R"("message": "a", "hit": false, "condition": false)",
                         R"("message": "b", "condition": true)", place + R"("hit": false)"})
                  .findings.empty());
  EXPECT_THAT(violations_in(asserting({place + R"("hit": true)"})).at(0).text,
              HasSubstr("reached code marked unreachable"));
}

TEST(Assertions, OneThatShouldHoldSomeTimeNeverFails) {
  const metrics::ProgramResult found =
      asserting({R"("message": "a", "assert_type": "sometimes", "condition": true)",
                 R"("message": "a", "assert_type": "sometimes", "condition": false)",
                 R"("message": "b", "assert_type": "sometimes", "condition": false)",
                 R"("message": "c", "assert_type": "reachability", "must_hit": true, "hit": false)"});
  EXPECT_TRUE(found.findings.empty());
  EXPECT_EQ(found.sometimes, (std::map<std::string, bool>{{"a", true}, {"b", false}, {"c", false}}));
}

TEST(Assertions, ALineThatIsNoneGivesNoPass) {
  for (const std::string& object :
       {std::string("cut off"), std::string(R"("message": 3)"), R"("x": )" + std::string(100'000, '[')}) {
    const metrics::ProgramResult found = asserting({object});
    EXPECT_TRUE(violations_in(found).empty());
    EXPECT_THAT(found.description_error, ::testing::HasSubstr("an assertion that Hearsay cannot read"));
  }
}

}  // namespace
}  // namespace hearsay::checks
