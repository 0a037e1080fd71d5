// Real time hides no failure that virtual time shows, and neither shows the edges between a node's mounts.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "host/isolation.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

/// Each node runs a script of the shell, and then a correct program as its child.
class StartScript : public ::testing::Test {
 protected:
  void expect(const std::string& script, int exit_code, const std::string& words = "",
              const std::string& time = "real") const {
    folder_.write("start", "set -e\n" + script + "\n" HEARSAY_EXAMPLE_NODE "\nexit\n");
    folder_.write("it.toml",
                  fmt::format("cluster.nodes = 2\npublish = {{ versions = 1, interval = '10ms' }}\n"
                              "nodes = {{ time = '{}', command = 'sh start' }}",
                              time));
    const Ended ended = hearsay({"run", "it.toml", "--repeat=1"}, {.folder = folder_.path("")});
    EXPECT_EQ(ended.exit_code, exit_code) << ended.out << ended.err;
    EXPECT_THAT(ended.out + ended.err, ::testing::HasSubstr(words));
  }

  Folder folder_;
};

TEST_F(StartScript, InRealTimeACrashOfAChildFails) {
  expect("sh -c 'kill -SEGV $$' || true", 1, "signal 11");
}

TEST_F(StartScript, InRealTimeOtherEndsOfChildrenPass) {
  expect("sh -c 'exit 3' || true; sleep 99 & kill $!; wait; timeout 0.01 sleep 99 || true", 0);
}

TEST_F(StartScript, InRealTimeAReportIsSeenWhereverItIsSent) {
  expect(R"(UBSAN_OPTIONS=log_path=$NODE_DIR/ub sh -c \
  'echo "a.c:1:2: runtime error: signed integer overflow" > $NODE_DIR/ub.$$')",
         1, "signed integer overflow");
}

TEST_F(StartScript, InRealTimeAnAssertionDoesNotWaitInABuffer) {
  expect(R"(echo '{}' >> $ANTITHESIS_SDK_LOCAL_OUTPUT
(echo '{"antithesis_assert": {"message": "sane", "condition": false}}'; sleep 99) |
  grep . >> $ANTITHESIS_SDK_LOCAL_OUTPUT &
until grep -q sane $ANTITHESIS_SDK_LOCAL_OUTPUT; do sleep 0.01; done)",
         1, "\"sane\"");
}

}  // namespace
}  // namespace hearsay::cli
