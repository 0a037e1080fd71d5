// `hearsay check` and `hearsay compare --gate` ask one question, and give one answer.

#include <gtest/gtest.h>

#include <string>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

constexpr const char* kCluster = R"(
world = "sim"
cluster.nodes = 20
gossip.interval = "1s"
publish = { versions = 10, interval = "1s" }
)";

constexpr const char* kLoss = "[[fault]]\nname = \"loss\"\nkind = \"drop\"\nprobability = \"10%\"\n";
constexpr const char* kCopies = "[[fault]]\nname = \"echo\"\nkind = \"duplicate\"\nprobability = \"2%\"\n";
constexpr const char* kCrash =
    "[[fault]]\nname = \"crash\"\nkind = \"kill\"\nnodes = { count = 2 }\nat = \"4s\"\nrestart_after = "
    "\"5s\"\n";

struct Pair {
  std::string key;
  std::string before;
  std::string now;
  bool worse;
  std::string rest = {};  ///< of the scenario
};

void PrintTo(const Pair& pair, std::ostream* out) {
  *out << pair.key << " from " << pair.before << " to " << pair.now;
}

class Regressions : public ::testing::TestWithParam<Pair> {};

TEST_P(Regressions, AreTheSameToCheckAndCompare) {
  const Pair& pair = GetParam();
  const Folder directory;
  const std::string file = directory.write("it.toml", kCluster + pair.rest);
  const std::string baseline = directory.path("base.json");
  const auto check = [&](const std::string& value, const std::string& option) {
    return hearsay(
        {"check", file, "--baseline", baseline, "--set", pair.key + "=" + value, "--repeat", "300", option});
  };
  ASSERT_EQ(check(pair.before, "--update").exit_code, 0);
  const Ended checked = check(pair.now, "--quiet");
  EXPECT_EQ(checked.exit_code, pair.worse ? 1 : 0) << checked.out;
  const Ended compared = hearsay({"compare", file, "--vary", pair.key + "=" + pair.before + "," + pair.now,
                                  "--repeat", "300", "--gate"});
  EXPECT_EQ(compared.exit_code, pair.worse ? 1 : 0) << compared.out;
}

INSTANTIATE_TEST_SUITE_P(Statistics, Regressions,
                         ::testing::Values(Pair{"gossip.interval", "200ms", "2s", true},
                                           Pair{"gossip.interval", "2s", "200ms", false},
                                           Pair{"gossip.rounds", "5", "2", true},
                                           Pair{"gossip.rounds", "4", "6", true},
                                           Pair{"gossip.rounds", "6", "9", true},
                                           Pair{"gossip.fanout", "5", "7", true},
                                           Pair{"fault.loss.probability", "10%", "50%", true, kLoss},
                                           Pair{"fault.echo.probability", "2%", "40%", true, kCopies},
                                           Pair{"fault.echo.probability", "40%", "2%", false, kCopies},
                                           Pair{"fault.crash.restart_after", "1s", "9s", true, kCrash},
                                           Pair{"fault.crash.restart_after", "9s", "1s", false, kCrash}));

}  // namespace
}  // namespace hearsay::cli
