#include "base/inherited_variables.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay {
namespace {

using ::testing::ElementsAre;

class InheritedVariables : public ::testing::Test {
 protected:
  static constexpr std::array kNames = {"JOB_TOKEN", "JOB_TOKEN_2", "LC_PAPER",
                                        "GORACE",    "GORACES",     "NODE_DIR"};

  InheritedVariables() {
    for (const char* name : kNames) setenv(name, "marked", 1);
  }
  ~InheritedVariables() override {
    for (const char* name : kNames) unsetenv(name);
  }

  /// Returns those of kNames that a program gets.
  static std::vector<std::string> passed(std::string_view script,
                                         const std::vector<std::string>& names = {}) {
    std::vector<std::string> all;
    for (const std::string& each : inherited_variables(script, names))
      if (each.ends_with("=marked")) all.push_back(each.substr(0, each.find('=')));
    return all;
  }
};

TEST_F(InheritedVariables, AreOnlyThoseOfTheList) {
  EXPECT_THAT(passed("server JOB_TOKEN"), ElementsAre("GORACE", "LC_PAPER"));
  EXPECT_THAT(inherited_variables("", {}), ::testing::Contains(::testing::StartsWith("PATH=")));
}

TEST_F(InheritedVariables, IncludeThoseThatACommandNames) {
  for (const char* script :
       {"server $JOB_TOKEN", "server \"$JOB_TOKEN/x\" $", "${JOB_TOKEN}_2", "${JOB_TOKEN:-a}"})
    EXPECT_THAT(passed(script), ElementsAre("GORACE", "JOB_TOKEN", "LC_PAPER")) << script;
  EXPECT_THAT(passed("$1$JOB_TOKEN_2"), ElementsAre("GORACE", "JOB_TOKEN_2", "LC_PAPER"));
}

TEST_F(InheritedVariables, IncludeThoseThatArePassedByName) {
  EXPECT_THAT(passed("", {"JOB_TOKEN", "JOB_UNSET"}), ElementsAre("GORACE", "JOB_TOKEN", "LC_PAPER"));
}

TEST_F(InheritedVariables, NeverHideTheFolderOfANode) {
  EXPECT_THAT(passed("ls $NODE_DIR"), ElementsAre("GORACE", "LC_PAPER"));
}

}  // namespace
}  // namespace hearsay
