// A node that is never repaired is no pass.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class Repair : public WithServers {
 protected:
  /// The baselines of the releases 0.10 and 0.11 have this scenario.
  static std::string unnoticed_restart() {
    return text_of(HEARSAY_SOURCE_DIR "/tests/support/released/unnoticed.toml");
  }

  Repair() { directory_.write("forgetful.py", text_of(HEARSAY_SOURCE_DIR "/tests/programs/forgetful.py")); }

  Ended check(const std::string& mode, const std::string& option) const {
    return command("check", unnoticed_restart(), {"--set=nodes.values.mode=" + mode, option});
  }

  static std::string registry(const std::string& option) {
    return "extends = '" HEARSAY_SOURCE_DIR
           "/examples/registry.toml'\ncluster.nodes = 3\nnodes.command = "
           "'python3 -S " HEARSAY_SOURCE_DIR "/examples/registry.py {address} {port} {peer} " +
           option + "'\n";
  }
};

TEST_F(Repair, ARestartedNodeThatMissesLaterWritesFails) {
  EXPECT_EQ(command("run", unnoticed_restart(), {"--set=nodes.values.mode=prompt"}).exit_code, 0);
  const Ended ended = command("run", unnoticed_restart());
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("node 2 lacks version 4"), HasSubstr("Nodes 0 and 1 have it")));
}

TEST_F(Repair, WhatRelease010ToleratedIsInconclusiveBesideItsBaseline) {
  const Ended ended =
      check("never", "--baseline=" HEARSAY_SOURCE_DIR "/tests/support/released/unnoticed-7.json");
  EXPECT_EQ(ended.exit_code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("--update"));
}

TEST_F(Repair, ALateRefillIsWorse_AndSoIsNone) {
  ASSERT_EQ(
      command("check", unnoticed_restart(), {"--set=nodes.values.mode=prompt", "--update", "--repeat=24"})
          .exit_code,
      0);
  const Ended late = check("late", "--baseline=baseline.json");
  EXPECT_EQ(late.exit_code, 1) << late.err;
  EXPECT_THAT(late.out, HasSubstr("data convergence"));
  EXPECT_EQ(check("prompt", "--baseline=baseline.json").exit_code, 0);
  EXPECT_EQ(result_of(unnoticed_restart())["programs"]["figures"]["not_refilled"], 1);
}

TEST_F(Repair, AFloodThatSpendsTheBudgetFails_AndNamesTheSplit) {
  const auto run_with = [this](const std::string& mode, const std::string& budget) {
    return command("run",
                   "extends = '" HEARSAY_SOURCE_DIR
                   "/tests/support/released/unnoticed.toml'\n"
                   "fault = [{ kind = 'partition', between = [0, '*'], at = '1s', for = '12s' }]\n"
                   "network.latency = '20ms'\n",
                   {"--set=nodes.values.mode=" + mode, "--set=clients.budget=" + budget});
  };
  const Ended flooded = run_with("quarrels", "15000");
  EXPECT_EQ(flooded.exit_code, 1);
  EXPECT_THAT(flooded.out, AllOf(HasSubstr("the nodes flood each other"),
                                 ContainsRegex("this was still wrong: a live node is .*believed dead")));
  const Ended starved = run_with("prompt", "200");
  EXPECT_EQ(starved.exit_code, 2);
  EXPECT_THAT(starved.out, Not(HasSubstr("flood")));
}

TEST_F(Repair, TryFindsADeleteThatACompactionLoses) {
  EXPECT_EQ(command("try", registry(""), {"--only=many deletes"}).exit_code, 0);
  const Ended ended = command("try", registry("--careless"), {"--only=many deletes"});
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("diverges: a deleted key stays"));
}

}  // namespace
}  // namespace hearsay::cli
