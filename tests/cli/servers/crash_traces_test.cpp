// A trace belongs to the process that wrote it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class Endings : public WithServers {
 protected:
  static constexpr const char* kCrash = "crash: KeyError: # in ending.py:merge";

  /// One node of tests/programs/ending.py, which a restart policy starts again.
  static std::string lone(const std::string& deed, const std::string& more = "") {
    return "cluster.nodes = 1\nrun.length = '20s'\nclients.quiet = '2s'\n[nodes]\nport = 8000\n"
           "restart = 'always'\ncommand = \"python3 -S " HEARSAY_SOURCE_DIR "/tests/programs/ending.py " +
           deed + "\"\n" + kMembers + more;
  }

  std::vector<std::string> crashes_in(const std::string& scenario, const std::string& seed = "1") const {
    const nlohmann::json result = result_of(scenario, {"--repeat", "1", "--seed", seed});
    std::vector<std::string> signatures;
    for (const nlohmann::json& finding : result["programs"]["findings"])
      if (finding["signature"].get<std::string>().starts_with("crash"))
        signatures.push_back(finding["signature"]);
    return signatures;
  }
};

TEST_F(Endings, AnExceptionThatWasCaughtAtTheTopIsNoCrash) {
  EXPECT_THAT(crashes_in(lone("gives-up")), IsEmpty());
  EXPECT_THAT(crashes_in(lone("gives-up; exit $?")), IsEmpty());
  EXPECT_THAT(crashes_in(lone("runs-a-tool")), IsEmpty());
}

TEST_F(Endings, AnUncaughtExceptionHasOneSignatureBehindAnyWrapper) {
  for (const std::string wrapper : {"", " 2>&1 | sed -u 's/^/n0 | /'", " 2>$NODE_DIR/log; exit 3"})
    EXPECT_THAT(crashes_in(lone("raises" + wrapper)), ElementsAre(kCrash)) << wrapper;
}

TEST_F(Endings, AnExceptionOfAThreadIsACrashIfThatThreadEndsTheProgram) {
  EXPECT_THAT(crashes_in(lone("has-a-hook")), ElementsAre(kCrash));
}

TEST_F(Endings, NoStallCutsATrace) {
  const std::string stalls =
      fault("late", "stall", "nodes = 0\nprobability = '20%'\ndelay = '2s'\nfor = '20s'");
  for (const char* const seed : {"1", "2", "3"})
    EXPECT_THAT(crashes_in(lone("raises", stalls), seed), ElementsAre(kCrash)) << seed;
}

TEST_F(Endings, AnExceptionThatEndsOnlyAThreadWarns) {
  const Ended ran = command("run", lone("loses-a-thread"), {"--repeat", "1"});
  EXPECT_EQ(ran.exit_code, 0) << ran.out << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("node 0 went on after a panic or an uncaught exception"));
  EXPECT_EQ(command("run", lone("loses-a-thread", expect("panics == 0")), {"--repeat", "1"}).exit_code, 1);
}

}  // namespace
}  // namespace hearsay::cli
