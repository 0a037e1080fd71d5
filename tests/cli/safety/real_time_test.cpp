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
    directory_.write("start", "set -e\n" + script + "\n" HEARSAY_EXAMPLE_NODE "\nexit\n");
    directory_.write("it.toml",
                     fmt::format("cluster.nodes = 2\npublish = {{ versions = 1, interval = '10ms' }}\n"
                                 "nodes = {{ time = '{}', command = 'sh start' }}",
                                 time));
    const Ended ended = hearsay({"run", "it.toml", "--repeat=1"}, {.directory = directory_.path("")});
    EXPECT_EQ(ended.exit_code, exit_code) << ended.out << ended.err;
    EXPECT_THAT(ended.out + ended.err, ::testing::HasSubstr(words));
  }

  Folder directory_;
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

TEST_F(StartScript, LinksAndRenamesCrossTheEdgeOfTheLayer) {
  if (host::supported_isolation_level() < host::IsolationLevel::layers)
    GTEST_SKIP() << "this machine allows no layer";
  directory_.write("old", "a");
  directory_.write("links.py", R"(import os
own = os.environ['NODE_DIR']
os.link('old', own + '/out')
os.link(own + '/out', 'in')
os.write(os.open('in', os.O_WRONLY | os.O_APPEND), b'b')
os.rename('in', own + '/moved')
os.rename(own + '/out', 'back')
assert [open(each).read() for each in ('old', 'back', own + '/moved')] == ['ab'] * 3
nameless = os.open(own, os.O_TMPFILE | os.O_WRONLY)
os.link('/proc/self/fd/%d' % nameless, 'named', src_dir_fd=nameless)
os.write(nameless, b'c')
assert open('named').read() == 'c' and os.listdir(own) == ['moved'])");
  const std::string links = "PATH=/usr/bin:$PATH python3 -S links.py";  // A shim takes long to start.
  expect(links, 0);
  expect(links + "; test back -ef $NODE_DIR/moved", 0, "", "virtual");
  EXPECT_EQ(text_of(directory_.path("old")), "a");
}

}  // namespace
}  // namespace hearsay::cli
