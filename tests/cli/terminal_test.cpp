// What hearsay prints to a terminal.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "report/characters.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* kEraseLine = "\r\x1b[K";
constexpr const char* kGreen = "\x1b[32m";

class Terminal : public ::testing::Test {
 protected:
  std::string shown(std::vector<std::string> options, std::vector<std::string> environment = {}) {
    options.insert(options.begin(), {"run", directory_.write("it.toml", quick())});
    return hearsay(options, {.environment = std::move(environment), .terminal = true}).out;
  }

  Folder directory_;
};

TEST_F(Terminal, ShowsProgressAndColours) {
  EXPECT_THAT(shown({}), AllOf(HasSubstr(kEraseLine), HasSubstr(" versions published, "), HasSubstr(kGreen)));
}

TEST_F(Terminal, ShowsHowVersionsSpreadInOneRun) {
  EXPECT_THAT(shown({"--repeat", "1"}), HasSubstr("█ half of the nodes after "));
  EXPECT_THAT(shown({"--repeat", "2"}), Not(HasSubstr("half of the nodes")));
  const std::string file = directory_.write("it.toml", quick());
  EXPECT_THAT(hearsay({"run", file, "--repeat", "1"}).out, Not(HasSubstr("half of the nodes")));
}

TEST_F(Terminal, NoLineIsWiderThan80Columns) {
  const std::string all = shown({"--set", "publish.versions=100", "--set", "gossip.rounds=30"});
  std::size_t at = all.find(kEraseLine);
  ASSERT_NE(at, std::string::npos);
  for (; at != std::string::npos; at = all.find(kEraseLine, at + 1)) {
    const std::size_t begin = at + std::string(kEraseLine).size();
    EXPECT_LT(std::min(all.find_first_of("\r\n", begin), all.size()) - begin, 80U);
  }
}

TEST_F(Terminal, ListsAndErrorsFit) {
  const std::string file = directory_.write("it.toml", quick());
  for (const std::vector<std::string>& command : std::vector<std::vector<std::string>>{
           {"list", "faults"},
           {"list", "protocols"},
           {"list", "formats"},
           {"init", "-"},
           {"--help"},
           {"run", file, "--set", "gossip.interval=soon", "--set", "cluster.nodes=some"},
           {"sweep", file, "--dry-run", "--store", directory_.path("it.db"), "--set", "gossip.rounds=3", "--set",
            "gossip.fanout=2"}})
    for (std::string& line : lines_of(hearsay(command, {.terminal = true}).out)) {
      std::erase(line, '\r');
      EXPECT_LE(report::width(line), 80U) << line;
    }
}

TEST_F(Terminal, ShowsNoColourWhereNoneIsWanted) {
  EXPECT_THAT(shown({}, {"NO_COLOR=1"}), AllOf(HasSubstr(kEraseLine), Not(HasSubstr(kGreen))));
}

TEST_F(Terminal, ShowsColoursIfNoColorIsEmpty) { EXPECT_THAT(shown({}, {"NO_COLOR="}), HasSubstr(kGreen)); }

TEST_F(Terminal, ThatIsDumbGetsNoEscapeCodes) {
  EXPECT_THAT(shown({}, {"TERM=dumb"}), AllOf(HasSubstr("committed"), Not(HasSubstr("\x1b"))));
}

TEST_F(Terminal, ShowsNoProgressWhereItIsToBeQuiet) {
  EXPECT_THAT(shown({"--quiet"}), AllOf(Not(HasSubstr(kEraseLine)), HasSubstr(kGreen)));
}

}  // namespace
}  // namespace hearsay::cli
