// Programs that were not written for Hearsay: for one laptop, in memory, or with messages of their own.

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <filesystem>
#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class OrdinaryProgram : public WithServers {
 protected:
  OrdinaryProgram() { std::filesystem::create_symlink(HEARSAY_TRUTHFUL, directory_.path("truthful")); }

  /// `top` has keys of the scenario, and `more` continues [nodes].
  static std::string with_client(const std::string& peers, const std::string& top = "",
                                 const std::string& more = "") {
    return fmt::format(
        "cluster.nodes = 3\nclients.quiet = '8s'\n{}\n[nodes]\ncommand = './truthful set {}'\nport = 7000\n"
        "write = {{ send = \"put {{version}} {{version}}\\n\", match = '^ok' }}\n"
        "read = {{ send = \"all\\n\", match = '^v(\\d+)', every = '2s' }}\n{}",
        top, peers, more);
  }

  /// Each node runs this script beside a socket on its port.
  std::string with_script(const std::string& script, const std::string& top = "") const {
    directory_.write("node.py",
                     "import socket, sys, time\nname, *peers = sys.argv[1:]\n"
                     "door = socket.socket(type=socket.SOCK_DGRAM)\ndoor.bind(('', 7000))\n"
                     "door.settimeout(0.5)\nprint('up')\n"
                     "def make(message):\n"
                     "  print('made', message)\n"
                     "  for peer in peers: door.sendto(message.encode(), (peer, 7000))\n"
                     "def listen(seconds):\n"
                     "  end = time.time() + seconds\n"
                     "  while time.time() < end:\n"
                     "    door.settimeout(max(end - time.time(), 0.001))\n"
                     "    try: print('heard', door.recv(99).decode())\n"
                     "    except OSError: pass\n" +
                         script);
    return "cluster.nodes = 3\nclients.quiet = '8s'\n" + top +
           "\n[nodes]\ncommand = 'python3 -S node.py {name} {peer}'\nport = 7000\nready = { log = '^up' }\n"
           "write = { log = '^made (\\S+)' }\nread = { log = '^heard (\\S+)' }\n";
  }

  /// Tries that test on nodes that run `on_error` when a send fails.
  Ended isolated_join(const std::string& on_error) const {
    const std::string script =
        "import os\nfor i in range(999):\n  listen(3)\n  try: make(f'{name}/{i}')\n  except OSError:\n    " +
        on_error + "\n";
    return command("try", with_script(script) + "durable = false\n", {"--only", "isolated join"});
  }

  static constexpr const char* kForEver = "for i in range(999):\n  listen(9)\n  make(f'{name}/{i}')\n";
};

TEST_F(OrdinaryProgram, PeersOnLocalhostAreNoVerdict) {
  const Ended ended = command("run", with_client("0.0.0.0 127.0.0.1"));
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, AllOf(HasSubstr("one_host = true"), HasSubstr("no node has sent anything")));
}

TEST_F(OrdinaryProgram, PeersOnLocalhostAreARegressionBesideABaseline) {
  const std::string shorter = "publish.versions = 3";
  ASSERT_EQ(command("check", with_client("{address} {peer}", shorter), {"--update", "--repeat=12"}).exit_code,
            0);
  const Ended ended = command("check", with_client("0.0.0.0 127.0.0.1", shorter), {"--repeat=12"});
  EXPECT_EQ(ended.exit_code, 1) << ended.out << ended.err;
  EXPECT_EQ(command("check", with_client("0.0.0.0 127.0.0.1", shorter), {"--update"}).exit_code, 69);
}

TEST_F(OrdinaryProgram, AWriteThatEndsWithANodeWithoutFilesNamesDurable) {
  const std::string kill =
      "fault = [{ kind = 'kill', nodes = 2, at = '4s', restart_after = '1s', state = 'wipe' }]";
  const Ended in_memory = command("run", with_client("{address} {peer}", kill));
  EXPECT_EQ(in_memory.exit_code, 2);
  EXPECT_THAT(in_memory.out, HasSubstr("set durable = false in [nodes]"));
  EXPECT_THAT(command("run", with_client("{address} {peer}", kill, "env.SAVE = 1\n")).out,
              HasSubstr("verdict: fail"));
}

/// The ten messages take far longer than ten writes of clients would.
TEST_F(OrdinaryProgram, ItsOwnMessagesAreTheWrites) {
  const nlohmann::json result = result_of(with_script(kForEver));
  EXPECT_EQ(result["verdict"], "pass");
  EXPECT_EQ(result["versions"]["committed"], 10);
  const Ended lossy =
      command("run", with_script(kForEver, "fault = [{ kind = 'drop', probability = '50%' }]"));
  EXPECT_EQ(lossy.exit_code, 1);
  EXPECT_THAT(lossy.out, ::testing::ContainsRegex(R"(lacks write [0-9]+ \(.n[0-9]/[0-9].\) at the end)"));
}

TEST_F(OrdinaryProgram, WithoutAMessageItCannotRun) {
  const Ended ended = command("run", with_script("listen(9999)\n"));
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("the program made no message in 5m"));
}

TEST_F(OrdinaryProgram, FaultsThatSilenceItAreNoPass) {
  const Ended ended = command("run", with_script("listen(9)\nif name == 'n0': make('only')\nlisten(9999)\n",
                                                 "fault = [{ kind = 'kill', nodes = 0, at = '1s' }]"));
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, HasSubstr("the program made no message under these faults"));
}

TEST_F(OrdinaryProgram, TwoMessagesOfOneNameAreNoPass) {
  const Ended ended = command(
      "run",
      with_script("peers = []\nfor i in range(999):\n  listen(2)\n  make(str(i))\n  print('heard', i)\n"));
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, HasSubstr("must find a name that is unique in the cluster"));
}

TEST_F(OrdinaryProgram, EachNodeGetsTheAddressesOfANameInAnyOrder) {
  const std::string scenario = with_script(
      "listen(2)\nfirst = set()\nfor i in range(30):\n"
      "  question = b'\\0\\1\\0\\0\\0\\1\\0\\0\\0\\0\\0\\0\\3all\\0\\0\\1\\0\\1'\n"
      "  asker = socket.socket(type=socket.SOCK_DGRAM)\n  asker.sendto(question, ('127.0.0.53', 53))\n"
      "  first.add(asker.recv(999)[-1])\n  listen(1)\n"
      "print('orders', len(first))\nmake(name)\nlisten(9999)\n",
      "publish.versions = 3");
  EXPECT_EQ(command("run", scenario + "names.all = '*'\nforbid = 'orders [12]'\n").exit_code, 0);
}

TEST_F(OrdinaryProgram, AStaggeredStartUsesUpNoRestarts) {
  directory_.write("start",
                   "[ $1 = 127.0.1.1 ] && touch up\n[ -e up ] && exec ./truthful set \"$@\"\nexit 1\n");
  std::string scenario =
      with_client("{address} {peer}", "publish.versions = 1", "restart = 'on-failure:1'\nshared = '.'\n");
  scenario.replace(scenario.find("./truthful set"), std::string("./truthful set").size(), "sh start");
  for (const char* seed : {"--seed=1", "--seed=2", "--seed=3"}) {
    std::filesystem::remove(directory_.path("up"));
    EXPECT_EQ(command("run", scenario, {seed, "--repeat=1"}).exit_code, 0) << seed;
  }
}

TEST_F(OrdinaryProgram, AWordInItsLogMakesNoMaelstromProgram) {
  const Ended ended =
      hearsay({"init", "--node", "echo store init_ok; exec ./truthful set {address} {first}", "draft.toml"},
              {.directory = directory_.path("")});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(text_of(directory_.path("draft.toml")), ::testing::ContainsRegex("port *= *7000"));
}

TEST_F(OrdinaryProgram, ARequestCanSignalItsNode) {
  directory_.write("node.sh",
                   "echo $$ >$NODE_DIR/pid\ntrap 'echo has $(cat $NODE_DIR/next)' HUP\necho up\n"
                   "while :; do sleep 0.1; done\n");
  const Ended ended =
      command("run",
              "cluster.nodes = 1\nclients.quiet = '1s'\npublish.versions = 2\n[nodes]\n"
              "command = 'sh node.sh'\nport = 7000\nready.log = '^up'\nread.log = '^has (\\d+)'\n"
              "write.run = 'echo {version} >{dir}/next; kill -HUP $(cat {dir}/pid)'\n");
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("2 reached all nodes"));
}

/// The second node never gets a message.
TEST_F(OrdinaryProgram, OneLogForAllNodesNamesTheirPorts) {
  directory_.write("all.py",
                   "import socket, time\ndoors = [socket.create_server(('', 7000 + i)) for i in range(3)]\n"
                   "for i in range(99):\n  time.sleep(1)\n  print(f'made m{i}')\n"
                   "  for port in 7000, 7002, 80: print(f'[:{port}] got m{i}')\n");
  const Ended ended = command("run",
                              "cluster.nodes = 3\nclients.quiet = '1s'\npublish.versions = 2\n[nodes]\n"
                              "command = 'python3 -S all.py'\nport = 7000\none_process = true\n"
                              "write.log = '^made (\\S+)'\nread.log = ':(?P<port>\\d+)\\] got (\\S+)'\n");
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("nodes lack 2 writes. For example, node 1 lacks write 1"));
}

TEST_F(OrdinaryProgram, AStarIsToldOfPartialViews) {
  const Ended ended = command(
      "run",
      "cluster.nodes = 3\n[nodes]\nport = 7000\nready.log = '^sees'\nstart_within = '3s'\n"
      "command = 'echo sees n0; sleep 99'\nmembers = { log = '^sees (n\\d)', gone = '^lost (n\\d)' }\n"
      "[[nodes.group]]\nname = 'hub'\nnodes = 0\ncommand = 'echo sees n1; echo sees n2; sleep 99'\n");
  EXPECT_THAT(ended.err, HasSubstr("add view = \"partial\" to \"members\""));
}

TEST_F(OrdinaryProgram, MessagesThatAllComeBeforeAFaultAreNoPass) {
  const auto is_no_pass = [this](const std::string& pause, const std::string& count, const std::string& at) {
    const Ended ended =
        command("run", with_script("for i in range(999):\n  listen(" + pause + ")\n  make(f'{name}/{i}')\n",
                                   "publish = { versions = " + count + ", interval = '1s' }\n" +
                                       "fault = [{ name = 'cut', kind = 'drop', probability = 1, at = '" +
                                       at + "', for = '1s' }]"));
    EXPECT_EQ(ended.exit_code, 2) << at;
    EXPECT_THAT(ended.out, HasSubstr("before \"cut\" began. To count messages for " + count + "s"));
  };
  is_no_pass("0.3", "10", "3s");
  is_no_pass("2", "9", "8s");  // They end only a little early.
}

TEST_F(OrdinaryProgram, MessagesThatStopBeforeAFaultAreNoPass) {
  const std::string script = "for i in range(2):\n  listen(1)\n  make(f'{name}/{i}')\nlisten(9999)\n";
  const auto cut_at = [&](const std::string& at) {
    return command(
        "run",
        with_script(script, "fault = [{ name = 'lag', kind = 'delay', delay = '1ms', at = '" + at + "' }]"));
  };
  const Ended late = cut_at("5s");
  EXPECT_EQ(late.exit_code, 2);
  EXPECT_THAT(late.out, HasSubstr("before \"lag\" began. It made no more"));
  EXPECT_EQ(cut_at("0s").exit_code, 0);
}

TEST_F(OrdinaryProgram, AMakerThatLogsItsOwnMessageLateDeliversItOnce) {
  const Ended ended =
      command("run", with_script("for i in range(999):\n  listen(2)\n  make(f'{name}/{i}')\n"
                                 "  if i == 1: listen(0.1)\n  print('heard', f'{name}/{i}')\n",
                                 "expect = [{ that = 'duplicates == 0' }]"));
  EXPECT_EQ(ended.exit_code, 0) << ended.out;
}

TEST_F(OrdinaryProgram, AFailureIsToldAndRepeatedWithItsOwnMessages) {
  const std::string program = with_script("for i in range(999):\n  listen(0.2)\n  make(f'{name}/{i}')\n");
  EXPECT_THAT(command("try", program, {"--only", "partition"}).out,
              AllOf(HasSubstr("the program makes a write"), Not(HasSubstr("a client makes"))));
  const std::string known =
      "[[known]]\nsignature = 'lost-version: it never arrives, after a fault'\nwhy = 'x'\n";
  EXPECT_THAT(command("try", program + known, {"--only", "partition", "--json", "-"}).out,
              ::testing::ContainsRegex("run hearsay-repeat.toml [^\"]*--set publish.versions=7[0-9][0-9]"));
}

/// The nodes send an empty datagram twice a second, so the fault hits. Their messages come every 9 s.
TEST_F(OrdinaryProgram, AFaultBetweenTwoOfItsMessagesIsNoPass) {
  const auto cut_for = [this](const std::string& length) {
    return command(
        "run",
        with_script(
            "for i in range(999):\n  for _ in range(18):\n    listen(0.5)\n"
            "    for peer in peers: door.sendto(b'', (peer, 7000))\n  make(f'{name}/{i}')\n",
            "fault = [{ kind = 'partition', between = [0, '*'], at = '11s', for = '" + length + "' }]"),
        {"--repeat=1"});
  };
  const Ended brief = cut_for("3s");
  EXPECT_EQ(brief.exit_code, 2);
  EXPECT_THAT(brief.out, AllOf(HasSubstr("no write was under way while fault \"partition\" acted"),
                               HasSubstr("Give it a longer \"for\"")));
  EXPECT_EQ(cut_for("10s").exit_code, 1);
}

/// The program never repeats a message, so any cut that meets one loses it.
TEST_F(OrdinaryProgram, TryLetsAFaultOutlastThePausesBetweenMessages) {
  const Ended ended =
      command("try", with_script("for i in range(999):\n  listen(100)\n  make(f'{name}/{i}')\n"),
              {"--only", "partition"});
  EXPECT_EQ(ended.exit_code, 1) << ended.out;
}

/// Three messages would last as long as the test, but they come in one burst, and often before the fault.
TEST_F(OrdinaryProgram, AWrittenTestCountsMoreThanOneBurst) {
  directory_.write("bursts.toml", with_script("for i in range(999):\n  listen(20)\n  make(f'{name}/{i}')\n"));
  const Ended written = hearsay({"init", "--node=bursts.toml", "--with=missing-route", "-"},
                                {.directory = directory_.path("")});
  EXPECT_THAT(written.out, HasSubstr("versions = 7\n")) << written.err;
}

TEST_F(OrdinaryProgram, ANewNodeMayGiveUpByAPanicButNotByAFatalSignal) {
  const Ended panic = isolated_join("if name == 'n2': raise");
  EXPECT_EQ(panic.exit_code, 0);
  EXPECT_THAT(panic.out, HasSubstr("This test only warns"));
  EXPECT_EQ(isolated_join("if name == 'n2': os.abort()").exit_code, 0);
  const Ended signal = isolated_join("if name == 'n2': os.kill(os.getpid(), 11)");
  EXPECT_EQ(signal.exit_code, 1);
  EXPECT_THAT(signal.out, HasSubstr("Segmentation fault"));
}

/// An old node that does not catch the error of a send panics, but it has no join to give up.
TEST_F(OrdinaryProgram, AnOldNodeMayNotPanicInAJoin) {
  const Ended ended = isolated_join("if name == 'n0': raise");
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("node 0 crashes"), Not(HasSubstr("This test only warns"))));
}

TEST_F(OrdinaryProgram, ASidecarIsNoPeerOnLocalhost) {
  const Ended ended = command(
      "run", with_script("door.sendto(b'hello', ('127.0.0.1', 7010))\npeers = []\n" + std::string(kForEver)));
  EXPECT_THAT(ended.err, HasSubstr("nothing was delivered"));
  EXPECT_THAT(ended.out + ended.err, Not(HasSubstr("one_host")));
}

TEST_F(OrdinaryProgram, AFixedAddressInItsSourceIsNamed) {
  const Ended ended = command("run", with_client("192.168.1.2 {peer}"));
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("tries to listen on 192.168.1.2, but its address is 127.0.1."));
}

}  // namespace
}  // namespace hearsay::cli
