// What a user types reaches the nodes as it is.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/cli/lone_server.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;

class TypedValue : public LoneServer {
 protected:
  TypedValue() {
    directory_.write(
        "it.toml",
        "extends = 'lone.toml'\n[nodes]\ncommand = 'sh lone.sh {release}'\nvalues.release = 2.50\n"
        "forbid = 'has 1\\.1 '\n");
  }

  std::string log_with(const std::vector<std::string>& settings) const {
    std::vector<std::string> words = {"run", "it.toml", "--repeat=1", "--set=nodes.logs=logs"};
    for (const std::string& each : settings) words.push_back("--set=" + each);
    here(words);
    return file("logs/n0.log");
  }

  Ended sweep(const std::string& values, const std::string& store) const {
    return here({"sweep", "it.toml", "--vary=nodes.values.release=" + values, "--repeat=1", "--gate",
                 "--store=" + store});
  }
};

TEST_F(TypedValue, KeepsItsSpelling_ButANumberInAFileDoesNot) {
  EXPECT_THAT(log_with({"nodes.values.release=1.10", "nodes.env.API_TOKEN=0xf"}),
              HasSubstr("has 1.10 0xf\n"));
  EXPECT_THAT(log_with({"nodes.values.release=123e45", "nodes.env.API_TOKEN=1_0"}),
              HasSubstr("has 123e45 10\n"));
  EXPECT_THAT(log_with({"nodes.values.release=2027-01-02"}), HasSubstr("has 2027-01-02 \n"));
  EXPECT_THAT(log_with({}), HasSubstr("has 2.5 \n"));
}

TEST_F(TypedValue, KeepsItsSpellingInASweep) {
  EXPECT_EQ(sweep("1.10", "long.db").exit_code, 0);
  EXPECT_EQ(sweep("1.1", "short.db").exit_code, 1);
}

}  // namespace
}  // namespace hearsay::cli
