// Filters and patterns in the requests of a server.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "scenario/filter.hpp"
#include "scenario/pattern.hpp"
#include "tests/scenario/known.hpp"

namespace hearsay::scenario {
namespace {

class RequestFilters : public ::testing::Test {
 protected:
  /// `more` begins in line 4.
  static std::string server_and(const std::string& more) {
    return "[nodes]\nport = 80\ncommand = 'node'\n" + more + '\n';
  }
};

TEST_F(RequestFilters, ASyntaxErrorIsRefusedAtItsLine) {
  const auto members = [](const std::string& filter) {
    return errors(server_and("members = { http = 'GET /', every = '1s', jq = '" + filter + "' }"));
  };
  EXPECT_EQ(members(".[] | select(.up) | .name"), "");
  EXPECT_THAT(members(".[] | select(.up | .name"), ::testing::StartsWith("t.toml:4:"));
}

TEST_F(RequestFilters, AFilterOfANewerJqWorksOrTheErrorNamesTheRelease) {
  const std::string error = errors(server_and("agree = { http = 'GET /', jq = 'if . then 1 end' }"));
  if (release_of_jq() == "1.6")
    EXPECT_THAT(error, ::testing::HasSubstr("1.6"));
  else
    EXPECT_EQ(error, "");
}

TEST_F(RequestFilters, OneGroupOfDigitsFindsTheVersionsOfAMap) {
  for (const std::string pattern : {R"((\d+))", R"(^(\d+)$)"}) {
    const Scenario scenario =
        read_text(server_and("write = { http = 'PUT /k{key}/{version}' }\n"
                             "read = { http = 'GET /', jq = '.[]', every = '1s', match = '" +
                             pattern + "' }"),
                  "t.toml", known());
    EXPECT_THAT(Pattern(scenario.programs.server.value().read.value().match).all_in("17"),
                ::testing::ElementsAre("17"));
  }
}

TEST(SlowFilter, ThatNeverEndsIsStopped) {
  EXPECT_THAT([] { filtered("until(false; .)", "[]"); },
              ::testing::ThrowsMessage<CannotRun>(::testing::HasSubstr("until(false; .)")));
}

}  // namespace
}  // namespace hearsay::scenario
