// The steps of a run keep their names and their order, and a report has the whole command of each node.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/cli/images.hpp"

namespace hearsay::cli {
namespace {

using StepsOfServers = WithServers;
using CommandsOfContainers = WithImages;

TEST_F(StepsOfServers, ARoundNeedsNoNameBesideTheSettlePhase) {
  const Ended ended = command("run",
                              "run.settle = '1s'\npublish = { versions = 3, interval = '1s' }\n" +
                                  server("", kFromLog) + "[[fault]]\nkind = 'settle'\nat = '1500ms'\n",
                              {"--repeat=1"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
}

/// The rolling restart ends at 6s. The fifth seed makes each node stay down for 3s, which adds 6s.
TEST_F(StepsOfServers, AStretchKeepsAStepAfterARollingRestart) {
  const Ended ended = command("run",
                              "seed = 5\nrun = { exact_seed = 1, stretch = '3s' }\npublish.versions = 1\n" +
                                  server("", kFromLog) + fault("roll", "upgrade", "at = '1s'\ngap = '1s'") +
                                  fault("cut", "partition", "between = [0, 1]\nat = '7s'\nfor = '3s'"),
                              {"--repeat=1"});
  EXPECT_THAT(ended.out, ::testing::HasSubstr("It hit 3 times, at 1s, 5s, 9s")) << ended.err;
  EXPECT_THAT(ended.out, ::testing::HasSubstr("At 13s: cut"));
}

TEST_F(CommandsOfContainers, AReportHasTheVariablesOfTheDescription) {
  make_image();
  write_compose("(sleep 3; echo ERROR) &");
  directory_.write("it.toml",
                   "extends = 'compose.yaml'\nnodes = { env.SELF = 'is-{name}', forbid = '^ERROR' }\n");
  const Ended ended = hearsay({"try", "--only=calm", "it.toml"}, surroundings());
  ASSERT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(text_of(directory_.path("hearsay-failure/report.md")),
              ::testing::ContainsRegex("--env '?SELF=is-n1"));
}

}  // namespace
}  // namespace hearsay::cli
