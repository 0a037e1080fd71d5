// A run polls no more than it needs, tells of its failure first, and a command keeps to its time.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "runner/load.hpp"
#include "runner/local.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::Ge;
using ::testing::HasSubstr;
using ::testing::Le;

/// Two nodes tell each other each write once. A node logs one line for each poll.
class AnswerInTime : public ::testing::Test {
 protected:
  AnswerInTime() {
    directory_.write("node.py", R"(import os, select, socket, sys
mode, own, peer = sys.argv[1:]
udp, tcp, items = socket.socket(2, 2), socket.create_server((own, 7000)), set()
udp.bind((own, 7000))
while True:
    for ready in select.select([udp, tcp], [], [], 0.15 if 'ticks' in mode else None)[0]:
        if ready is udp:
            news = udp.recv(99)
            if 'crashes' in mode: os.abort()
            if 'deaf' not in mode or news != b'1': items.add(news)
            continue
        client = tcp.accept()[0]
        for news in client.recv(99).split()[1:]: items.add(news); udp.sendto(news, (peer, 7000)); break
        else: print('polled', flush=True)
        client.sendall(b' '.join(items) + b'\n')
        client.close()
)");
  }

  /// The fault keeps the reads going for the whole run.
  std::string describe(const std::string& mode, const std::string& quiet) const {
    return fmt::format(R"(cluster.nodes = 2
publish = {{ versions = 2, interval = "1s", deadline = "1s" }}
clients.quiet = "{}"
fault = [{{ kind = "delay", delay = "1ms", for = "3s" }}]
[nodes]
command = "python3 -S {} {} {{address}} {{peers( ):{{address}}}}"
port = 7000
logs = "{}"
write = {{ send = "put {{version}}\n", match = '\d' }}
read = {{ send = "all\n", match = '\d+', every = "200ms" }}
)",
                       quiet, directory_.path("node.py"), mode, directory_.path("logs"));
  }

  std::ptrdiff_t polls_of(const std::string& mode, const std::string& quiet, int exit_code) const {
    const Ended ended = hearsay({"run", directory_.write("it.toml", describe(mode, quiet)), "--repeat=1"});
    EXPECT_EQ(ended.exit_code, exit_code) << ended.out << ended.err;
    return std::ranges::count(text_of(directory_.path("logs/n0.log")), '\n');
  }

  Folder directory_;
};

/// Its answer may follow its clock.
TEST_F(AnswerInTime, AnIdleNodeGetsEachPoll) {
  EXPECT_THAT(polls_of("sleeps", "60s", 0), AllOf(Ge(150), Le(200)));
}

TEST_F(AnswerInTime, PollsGetRarerWhileAWriteStaysMissing) {
  EXPECT_THAT(polls_of("deaf,ticks", "180s", 1), AllOf(Ge(130), Le(400))) << "one in each period makes 900";
}

TEST_F(AnswerInTime, AFailureIsToldBeforeAnyControlRun) {
  struct Watch final : runner::RunWatcher {
    void failed(const std::string& finding) override { told.push_back(finding); }
    void progress(const engine::Progress& progress) override {
      if (progress.stage == engine::Progress::Stage::control_run) told.emplace_back("control run");
    }
    std::vector<std::string> told;
  } watch;
  runner::LocalRunner local(1);
  local.run({runner::load_text(describe("crashes", "4s"), "it.toml", {})}, watch);
  ASSERT_THAT(watch.told, ::testing::Contains("control run"));
  EXPECT_THAT(watch.told.front(),
              AllOf(::testing::StartsWith("seed 1 has failed: node "), HasSubstr("signal 6")));
}

TEST_F(AnswerInTime, AFailureStandsThoughNoReadShowsAnything) {
  const Ended ended = hearsay({"run", directory_.write("it.toml", describe("sleeps", "4s")), "--repeat=1",
                               "--set=nodes.read.match='none (.+)'", "--set=nodes.forbid='polled'"});
  EXPECT_EQ(ended.exit_code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("logged a forbidden line"));
}

TEST_F(AnswerInTime, ACheckThatDoesNotFitIntoItsTimeIsNoPass) {
  const std::string file = directory_.write("it.toml", describe("ticks", "60s"));
  const Ended ended = hearsay(
      {"check", file, "--update", "--baseline", directory_.path("it.json"), "--repeat=5000", "--for=0s"});
  EXPECT_EQ(ended.exit_code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("it.json was not written"));
}

}  // namespace
}  // namespace hearsay::cli
