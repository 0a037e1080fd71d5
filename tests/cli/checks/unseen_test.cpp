// What Hearsay did not see is no pass.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

/// Two nodes keep a set or a map, and send it to each other twice a second. Each word of MODE is a flaw.
class Unseen : public ::testing::Test {
 protected:
  Unseen() {
    directory_.write("node.py", R"(import os, select, socket, sys, time
mode, own, peer = os.environ.get('MODE', ''), sys.argv[1], sys.argv[2]
path = os.environ['NODE_DIR'] + '/journal'
journal = open(path, 'a', 1)
items = set() if 'forgets' in mode else set(open(path).read().split())
udp, tcp = socket.socket(2, 2), socket.create_server((own, 7000))
udp.bind((own, 7000))
if 'asserts' in mode: checks = open(os.environ['ANTITHESIS_SDK_LOCAL_OUTPUT'], 'a', 4096 if 'hoards' in mode else -1)
if 'asserts' in mode: checks.write('{"antithesis_assert": {"message": "sane", "condition": false}}\n')
if 'reports' in mode: open('%s.%d' % (path, os.getpid()), 'w', 1).write('a.c:1:2: runtime error: signed integer overflow\n')
if 'cuts' in mode: os.write(1, b'a line\n' * 500 + b'the half of a li')
if 'dots' in mode: os.write(1, b'...')
if 'invents' in mode: items.add('777777')
due, reads, began = 0, 0, time.time()
while True:
    if time.time() >= due: due = time.time() + (240 if 'dawdles' in mode else 0.5); udp.sendto(' '.join(items).encode(), (peer, 7000))
    for ready in select.select([udp, tcp], [], [], due - time.time() + 0.001)[0]:
        if ready is udp: news = udp.recv(60000).decode().split()
        else:
            client = tcp.accept()[0]
            news = client.recv(99).decode().split()[1:]
            shown = sorted(items)
            if 'map' in mode:
                reads += len(shown) > 1
                shown = shown[-2:-1] if 'back' in mode and reads == 3 else shown[-1:]
            if 'blinks' in mode and 7 < time.time() - began < 11: shown = []
            client.sendall(('ok' if news else '\n'.join(shown)).encode() + b'\n')
            client.close()
        if 'deaf' in mode and ready is udp: news = [each for each in news if each != '1']
        if 'halves' in mode and ready is udp: news = [each for each in news if int(each) < 3 or int(each) % 2]
        for each in set(news) - items: items.add(each); print(each, file=journal)
)");
    directory_.write("base.toml", R"(cluster.nodes = 2
publish = { versions = 2, interval = "1s", deadline = "5s" }
clients.quiet = "4s"
[nodes]
command = "python3 -S node.py {address} {peers( ):{address}}"
port = 7000
write = { send = "put {version}\n", match = '^ok' }
read = { send = "all\n", match = '\d+', every = "1s" }
)");
  }

  Ended run(const std::string& mode, const std::string& more = "", const std::string& heading = "") const {
    directory_.write(
        "it.toml", fmt::format("{}extends = 'base.toml'\nnodes.env.MODE = '{}'\n{}\n", heading, mode, more));
    return hearsay({"run", "it.toml", "--repeat=1", "--json=it.json"}, {.directory = directory_.path("")});
  }

  nlohmann::json result() const { return nlohmann::json::parse(text_of(directory_.path("it.json"))); }

  /// The text may be wrapped.
  static void expect(const Ended& ended, int exit_code, const std::string& words = "") {
    std::string text;
    for (const char letter : ended.out + ended.err)
      if (letter != ' ' && letter != '\n')
        text += letter;
      else if (!text.ends_with(' '))
        text += ' ';
    EXPECT_EQ(ended.exit_code, exit_code) << text;
    EXPECT_THAT(text, ::testing::HasSubstr(words));
  }

  static std::string beside(const std::string& job) {
    return fmt::format(
        "nodes.forbid = 'BUG'\nnodes.command = '''{} & exec python3 -S node.py {{address}} "
        "{{peers( ):{{address}}}}'''",
        job);
  }

  static constexpr const char* kBlackout =
      "fault = [{ kind = 'power-off', nodes = '*', at = '3s', restart_after = '1s' }]\n";

  Folder directory_;
};

TEST_F(Unseen, AForbiddenLineDoesNotWaitInTheBufferOfARuntime) {
  expect(run("", beside("(echo BUG; sleep 999) | grep .")), 1, "logged a forbidden line");
  expect(run("", beside(R"(perl -e 'print "BUG\n" unless -t STDOUT; sleep 999' | cat)")), 1,
         "logged a forbidden line");
  expect(run("", beside("(echo fine; sleep 999) | grep .")), 0);
}

TEST_F(Unseen, ALogThatEndsWithinALineMayHideAForbiddenOne) {
  expect(run("cuts", "nodes.forbid = 'BUG'"), 2, "ends in the middle of a line");
  expect(run("dots", "nodes.forbid = 'BUG'\nnodes.silent_log = true"), 0);
}

TEST_F(Unseen, AnAssertionIsSeenOrGivesNoPass) {
  expect(run("asserts"), 1, "broke the assertion \"sane\"");
  expect(run("asserts hoards"), 2, "A program that writes only failures looks the same");
  expect(run("asserts hoards", "expect = [{ that = 'violations == 0', severity = 'warn' }]"), 0);
}

TEST_F(Unseen, AReportIsSeenWhereverAScriptSendsIt) {
  expect(run("reports",
             "nodes.command = 'UBSAN_OPTIONS=log_path={dir}/journal python3 -S node.py {address} {peers( "
             "):{address}}'"),
         1, "signed integer overflow");
}

TEST_F(Unseen, LongAnswersDoNotAgreeByTheirBeginning) {
  expect(run("", "nodes.agree = { run = 'printf %05000d 0; echo {name}', every = '20s' }"), 1,
         "do not agree");
}

TEST_F(Unseen, ANumberThatNobodyWroteIsNoPass) {
  expect(run("invents"), 2, "showed 777777, which nobody had written");
}

TEST_F(Unseen, AStepThatNeverWorkedHasTestedNothing) {
  const std::string stop =
      "nodes.leave = { run = 'false' }\nfault = [{ kind = 'stop', nodes = 1, at = '1.5s', restart_after = "
      "'1s'";
  expect(run("", stop + " }]"), 2, "So fault \"stop\" has not tested it");
  expect(run("", stop + ", optional = true }]"), 0, "never succeeded");
}

TEST_F(Unseen, ALeaveThatNeverEndsHasTestedNothing) {
  expect(run("",
             "nodes.leave = { run = 'sleep 999' }\nfault = [{ kind = 'stop', nodes = 1, at = '1.5s', grace = "
             "'2s' }]"),
         2, "it still ran when the node was killed");
}

TEST_F(Unseen, AnInvariantWithoutAnAnswerHasNotHeld) {
  expect(run("",
             "nodes.invariants.sane = { run = 'test $(($(date +%s) % 4)) != 0 || exit 2', always = true, "
             "every = '1s' }"),
         2, "gave no answer to the invariant");
}

TEST_F(Unseen, NewWritesThatAreLostWithoutFaultsAreNoPass) {
  expect(run("halves", "fault = [{ kind = 'kill', nodes = 1, at = '1.5s', restart_after = '1s' }]"), 2,
         "also lost without faults");
}

TEST_F(Unseen, NewWritesThatTakeFourMinutesAreNotLost) {
  expect(run("dawdles",
             "fault = [{ kind = 'pause', nodes = 1, at = '1.5s', for = '1s' }]\nclients.quiet = '250s'"),
         0, "verdict: pass");
}

TEST_F(Unseen, EachReadOfASetIsJudged) {
  expect(run("blinks", "publish = { versions = 14, deadline = '10s' }"), 1,
         "had served write 1, but lacked it from");
  EXPECT_EQ(result()["versions"]["lost"], 0);
}

TEST_F(Unseen, NodesThatShareAKeyAreNotBlamedForOverwritingEachOther) {
  directory_.write("map.toml", R"(cluster.nodes = 3
publish.keys = 2
fault = [{ kind = "drop", probability = 0.1 }]
[nodes]
command = "python3 )" HEARSAY_SOURCE_DIR R"(/examples/map.py {address} {port} {peer}"
port = 7000
write = { send = "set k{key} {version}\n", match = '^ok' }
read = { send = "all\n", match = 'k(\d+)=(\d+)', every = "1s" })");
  expect(hearsay({"run", directory_.path("map.toml"), "--repeat=1"}), 0,
         "new writes arrive after the faults");
}

TEST_F(Unseen, EachReadOfAMapIsJudged) {
  const std::string map = R"(publish = { versions = 2, interval = "4s", keys = 1 }
run.length = "16s"
nodes.write = { send = "put{key} {version}\n", match = '^ok' }
nodes.read = { send = "all\n", match = '(\d+)', every = "1s" })";
  expect(run("map back", map), 1, "old value comes back for a while");
  expect(run("map blinks", map), 1, "but served none from");
  expect(run("map", map), 0);
}

TEST_F(Unseen, AWriteThatFailsTheRunCountsAsLost) {
  const std::string kill = "fault = [{ kind = 'kill', nodes = '*', at = '3s', restart_after = '1s' }]\n";
  expect(run("forgets", kill + "nodes.durable = true"), 1, "the cluster has lost 2 writes");
  EXPECT_EQ(result()["versions"]["lost"], 2);
  expect(run("deaf", "cluster.nodes = 2\nnodes.durable = true\n" + kill), 1, "nodes lack 1 write");
  EXPECT_EQ(result()["versions"]["lost"], 1);
  EXPECT_EQ(result()["commit_rate"]["value"], 0.5);
}

TEST_F(Unseen, TheDescriptionSaysWhetherABlackoutMayTakeWrites) {
  const std::string blackout = kBlackout;
  expect(run("", blackout), 2, "a loss of power has taken 2 acknowledged writes from all nodes");
  EXPECT_EQ(result()["versions"]["lost"], 2);
  expect(run("", blackout + "expect = [{ that = 'unsynced == 0' }]"), 1);
  expect(run("", blackout + "expect = [{ that = 'unsynced == 0', severity = 'warn' }]"), 0);
}

TEST_F(Unseen, OnlyItsFormatOrAHeadingMakesAFileOld) {
  const std::string kill =
      "fault = [{ kind = 'kill', nodes = '*', at = '3s', restart_after = '1s' }]\nnodes.durable = true\n";
  expect(run("", kill + "expect = [{ absent = 'crash' }]"), 0, "with the same data directory");
  expect(run("", kill + "format = 1"), 1, "\"pass_env\"");
  expect(run("", kill, "# SPDX\n\n# The smallest failure like it.toml, found in 3 runs:\n"), 1);
  const Ended settled = run("", kill + "format = 1\nnodes.pass_env = []");
  EXPECT_THAT(settled.err, ::testing::Not(::testing::HasSubstr("notice")));
}

TEST_F(Unseen, EachFileOfAChainHasItsOwnFormat) {
  const auto run_heir = [this](int format) {
    directory_.write(
        "kill.toml",
        fmt::format("format = {}\nextends = 'base.toml'\nfault = [{{ kind = 'kill', nodes = '*', at = "
                    "'3s', restart_after = '1s' }}]",
                    format));
    directory_.write("heir.toml", "format = 1\nextends = 'kill.toml'");
    return hearsay({"run", "heir.toml", "--repeat=1"}, {.directory = directory_.path("")});
  };
  expect(run_heir(2), 0);
  expect(run_heir(99), 64, "\"format\"");
}

TEST_F(Unseen, ClientsWriteUntilTheLastFaultWhateverTheirInterval) {
  directory_.write("late.toml", R"(cluster.nodes = 2
nodes.command = "true"
publish.interval = "1ms"
fault = [{ kind = "kill", nodes = 1, at = "1h", restart_after = "1s" }])");
  const std::vector<std::string> words = {"run", directory_.path("late.toml"), "--dry-run"};
  expect(hearsay(words), 64, "but the limit is 1000000");
  directory_.write("late.toml", R"(cluster.nodes = 2
nodes.command = "true"
publish.interval = "10ms"
fault = [{ kind = "kill", nodes = 1, at = "59s", restart_after = "1s" }])");
  expect(hearsay(words), 0, "6000 writes");
}

TEST_F(Unseen, ASavedFailureNamesAVariableThatDiffers) {
  directory_.write("it.toml", "extends = 'base.toml'\nnodes = { pass_env = ['MODE', 'API_TOKEN'] }");
  const auto with = [this](const std::string& variables, const std::vector<std::string>& words) {
    return hearsay(words,
                   {.directory = directory_.path(""), .launcher = "exec env " + variables + " \"$@\""});
  };
  expect(with("MODE=asserts API_TOKEN=made-up-token", {"run", "it.toml", "--repeat=1", "--keep=kept"}), 1);
  EXPECT_THAT(text_of(directory_.path("kept/environment.digest")),
              ::testing::HasSubstr("\nAPI_TOKEN secret\n"));
  expect(with("API_TOKEN=made-up-token", {"run", "kept/scenario.toml"}), 0, "the variable MODE is not set");
}

}  // namespace
}  // namespace hearsay::cli
