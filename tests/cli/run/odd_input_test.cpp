// Odd but valid input ends in time, with the same answer on each machine.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/lone_server.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using OddInput = LoneServer;

TEST_F(OddInput, ANodeThatItsHelperStopsIsRefused) {
  directory_.write("lone.sh",
                   "(sleep 1; kill -STOP $$; sleep 8; kill -CONT $$) &\nprintf 'up n%s\\n' 0 1 2\n"
                   "while sleep 0.3; do :; done\n");
  const Ended ended = here({"run", "lone.toml", "--repeat=1", "--set=run.length=5s"});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("SIGSTOP"));
}

TEST_F(OddInput, ATimeoutEndsChurnThatWouldTakeHours) {
  directory_.write("it.toml",
                   "world = 'sim'\ncluster.nodes = 5\nfault = [{ kind = 'churn', rate = '100000000/s' }]\n");
  EXPECT_THAT(here({"run", "it.toml", "--repeat=1", "--timeout=50ms"}).out,
              HasSubstr("verdict: inconclusive"));
}

TEST_F(OddInput, AThrottleNeverShortensADelay) {
  for (const std::string first :
       {"network.latency = '40m'\nfault = [", "fault = [{ kind = 'delay', delay = '40m' }, "}) {
    directory_.write(
        "it.toml",
        "world = 'sim'\ncluster.nodes = 2\ngossip = { fanout = 2, rounds = 1, interval = '1s' }\n"
        "publish = { versions = 2, interval = '1s', deadline = '3h', entries = 1, writers = 0 }\n" +
            first +
            "{ kind = 'throttle', bytes = '2/m', queue = 1, scope = 'link' }]\n"
            "expect = [{ that = 'commit_latency.min >= 40m' }]\n");
    const Ended ended = here({"run", "it.toml", "--repeat=1"});
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  }
}

TEST_F(OddInput, AThrottleKeepsAMessageWhoseDelaysFit) {
  directory_.write("it.toml", R"(world = "sim"
cluster.nodes = 2
gossip = { fanout = 2, rounds = 1, interval = "1s" }
publish = { versions = 2, interval = "1s", deadline = "3h", entries = 1, writers = 0 }
fault = [{ kind = "delay", delay = "20m" }, { kind = "throttle", bytes = "2/m", queue = 1, scope = "link" }]
expect = [{ that = "lost == 0" }]
)");
  EXPECT_EQ(here({"run", "it.toml", "--repeat=1"}).exit_code, 0);
}

TEST_F(OddInput, AFilterReadsADateAlikeInEachTimeZone) {
  directory_.write("it.toml", R"(extends = "lone.toml"
nodes.invariants.lease = { run = "echo 1782864000", jq = '. == ("2026-07-01T00:00:00Z" | fromdate)' }
)");
  const Ended ended = here({"run", "it.toml", "--repeat=1"}, {"TZ=CET-1CEST,M3.5.0,M10.5.0/3"});
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

}  // namespace
}  // namespace hearsay::cli
