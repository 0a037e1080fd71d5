// A pass needs evidence for each guarantee, and one run of a command can supply it.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;

/// Two nodes keep a set in a journal, and send each new number to the peer. The words of MODE change that.
class FalsePasses : public WithServers {
 protected:
  FalsePasses() {
    directory_.write("node.py", R"(import os, select, socket, sys
mode, own, peer = os.environ.get('MODE', '').split(), sys.argv[1], sys.argv[2]
os.chdir(os.environ['NODE_DIR'])
if 'key' in mode and not os.path.exists('key'): open('key', 'w').write('secret')
if 'shuns' in mode: print('alive:', peer, '\ndead: ' + peer if not open('key').read() else '')
elif 'key' in mode and not open('key').read(): sys.exit('the key is empty')
journal = open('journal', 'a', 1)
os.fsync(os.open('.', 0))
items = set()
def learn(each):
    items.add(each); print(each, file=journal); os.fsync(journal)
    if 'logs' in mode: print('has', each)
for each in set(open('journal').read().split()): learn(each)
udp, tcp = socket.socket(2, 2), socket.create_server((own, 7000))
udp.bind((own, 7000))
while True:
    readable = select.select([udp, tcp], [], [], 0.5)[0]
    if not readable: udp.sendto(' '.join(items if 'repairs' in mode else []).encode(), (peer, 7000))
    if udp in readable:
        for each in set(udp.recv(60000).decode().split()) - items: learn(each)
    if tcp in readable:
        with tcp.accept()[0] as client:
            news = client.recv(99).decode().split()[1:]
            if news == ['2'] and 'dies' in mode: client.sendall(b'ok\n' if 'answers' in mode else b''); os._exit(3)
            if news and 'hasty' not in mode: learn(news[0])
            client.sendall(('ok' if news else '\n'.join(items)).encode() + b'\n')
            if news and 'hasty' in mode: learn(news[0])
        if news: udp.sendto(news[0].encode(), (peer, 7000))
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

  static std::string scenario(const std::string& mode, const std::string& more) {
    return fmt::format("extends = 'base.toml'\nnodes.env.MODE = '{}'\n{}\n", mode, more);
  }

  Ended run(const std::string& mode, const std::string& more = "", const std::string& repeat = "1") const {
    return command("run", scenario(mode, more), {"--repeat", repeat});
  }

  static void expect_end(const Ended& ended, int exit_code, const std::string& words = "") {
    EXPECT_EQ(ended.exit_code, exit_code) << ended.out << ended.err;
    EXPECT_THAT(ended.out, HasSubstr(words));
  }

  static std::string forbidding(const std::string& before, const std::string& after) {
    return fmt::format(
        "nodes.forbid = 'BUG'\nnodes.command = '{}python3 -S node.py {{address}} {{peers( "
        "):{{address}}}}{}'\n",
        before, after);
  }
};

using SlowFalsePasses = FalsePasses;

TEST_F(FalsePasses, AnAnswerThatWasSentBeforeAnExitAcknowledgesTheWrite) {
  expect_end(run("dies answers"), 1, "2 acknowledged");
  expect_end(run("dies"), 1, "1 acknowledged");
  const std::string by_command =
      R"(nodes.write = { run = "bash -c 'exec 3<>/dev/tcp/{address}/7000; echo put {version} >&3; read -u 3'" })";
  expect_end(run("dies answers", by_command), 1, "2 acknowledged");
}

TEST_F(FalsePasses, AnExitThatClosesTheConnectionAcknowledgesNothing) {
  std::string without_match = text_of(directory_.path("base.toml"));
  const std::string match = ", match = '^ok'";
  directory_.write("base.toml", without_match.erase(without_match.find(match), match.size()));
  expect_end(run("dies"), 1, "1 acknowledged");
}

TEST_F(SlowFalsePasses, AKillBetweenTheAnswerAndTheJournalLosesAnAcknowledgedWrite) {
  const std::string kill = R"(publish = { versions = 20, interval = "100ms" }
nodes.durable = true
fault = [{ kind = "kill", nodes = 0, at = "500ms..1s", restart_after = "500ms", moment = "busy" }]
)";
  expect_end(run("hasty repairs", kill, "12"), 1, "the cluster has lost");
  expect_end(run("repairs", kill, "12"), 0);
}

TEST_F(FalsePasses, ANodeThatLostItsDiskMustLogTheOlderWritesAgain) {
  const std::string wipe = R"(nodes.read = { log = '^has (\d+)' }
fault = [{ kind = "power-off", nodes = 1, at = "3s", restart_after = "1s", state = "wipe" }])";
  const Ended without_repair = run("logs", wipe);
  expect_end(without_repair, 2, "node 1 restarted at 4s, and has not shown 2 older writes");
  EXPECT_THAT(without_repair.out, ::testing::Not(HasSubstr("2 reached all nodes")));
  expect_end(run("logs repairs", wipe), 0, "2 reached all nodes");
}

TEST_F(FalsePasses, TheDescriptionSaysWhetherAPowerFailureMayDestroyANode) {
  const std::string power = "fault = [{ kind = 'power-off', nodes = 1, at = '3s', restart_after = '1s' }]\n";
  expect_end(run("key repairs", power), 2, "1 node did not recover from a loss of power");
  expect_end(run("key repairs", power + "nodes.durable = false"), 2, "did not recover");
  expect_end(run("key repairs", power + "expect = [{ that = 'unsynced == 0', severity = 'warn' }]"), 0);
}

TEST_F(FalsePasses, AWrongViewAfterAPowerFailureIsNoDestroyedNode) {
  expect_end(run("key shuns repairs", R"~(nodes.members = { log = '^alive: (\S+)', gone = '^dead: (\S+)' }
fault = [{ kind = 'power-off', nodes = 1, at = '3s', restart_after = '1s' }])~"),
             0, "lost power");
}

TEST_F(FalsePasses, APartitionAfterTheLastWriteHasTestedNothing) {
  const std::string late = "fault = [{ kind = 'partition', between = [0, 1], at = '4s', for = '2s'";
  expect_end(run("", late + " }]"), 2, "no write was under way while fault \"partition\" acted");
  expect_end(run("", late + ", optional = true }]"), 0);
}

TEST_F(FalsePasses, TheFaultsOfASavedScenarioNeedMeetNoWrite) {
  const std::string late = "fault = [{ kind = 'partition', between = [0, 1], at = '4s', for = '2s' }]\n";
  expect_end(run("", late + "format = 2"), 0);
  expect_end(run("", late + "format = 1"), 0);
  expect_end(run("", late + "run.exact_seed = 1"), 0);
}

TEST_F(FalsePasses, ALogThatWasNotSeenIsNotChecked) {
  expect_end(run("logs", forbidding("", " >{dir}/log 2>&1")), 2, "set silent_log = true in [nodes]");
  expect_end(run("logs", forbidding("echo starting; exec ", " | tac")), 2, "whose output is redirected");
  expect_end(run("logs", forbidding("exec 2>{dir}/log; echo BUG >&2; exec ", "")), 2, "goes to a file");
  expect_end(run("", forbidding("", "")), 2, "Hearsay did not see the log of nodes 0, 1.");
}

TEST_F(FalsePasses, ALogThatWasSeenOrIsDeclaredSilentIsChecked) {
  expect_end(run("logs", forbidding("", " | cat")), 0);
  expect_end(run("", forbidding("echo starting; exec ", "")), 0);
  expect_end(run("", forbidding("", "") + "nodes.silent_log = true"), 0);
}

TEST_F(FalsePasses, TryNeedsARunWhoseLogWasSeen) {
  const auto try_calm = [this](const std::string& mode) {
    directory_.write("it.toml", scenario(mode, forbidding("", "")));
    return hearsay({"try", "--only=calm", "it.toml"}, {.directory = directory_.path("")});
  };
  expect_end(try_calm(""), 2, "silent_log");
  expect_end(try_calm("logs"), 0);
}

}  // namespace
}  // namespace hearsay::cli
