// The user's own programs as nodes: Hearsay reports their mistakes, and leaves no process behind.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <regex>
#include <string>
#include <thread>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::AnyOf;
using ::testing::HasSubstr;
using ::testing::Not;

const std::string kPrograms = std::string(HEARSAY_SOURCE_DIR) + "/tests/programs/";
const std::string kExamples = std::string(HEARSAY_SOURCE_DIR) + "/examples/";

/// Five nodes of a program, and 40 versions. A run that fails takes two seconds.
std::string with_program(const std::string& command, const std::string& more = "") {
  return fmt::format(R"(
cluster = {{ nodes = 5, commit = "alive" }}
publish = {{ versions = 40, interval = "20ms", deadline = "2s" }}
network.latency = "1ms..5ms"
[nodes]
command = '{}'
{})",
                     command, more);
}

Ended run_program(const std::string& command, const std::string& more = "") {
  const Folder directory;
  const std::string file = directory.write("it.toml", with_program(command, more));
  return Process({"run", file}).wait();
}

/// The text in one line, without indentation.
std::string unwrapped(const std::string& printed) {
  std::string text;
  for (const std::string& line : lines_of(printed))
    text += line.substr(std::min(line.find_first_not_of(" #"), line.size())) + ' ';
  return text;
}

struct Flaw {
  const char* name;
  const char* faults;
  const char* said;
};

class Flaws : public ::testing::TestWithParam<Flaw> {};

constexpr const char* kAllCrash = R"([[fault]]
name = "crash"
kind = "kill"
state = "keep"
nodes = "*"
at = "700ms"
restart_after = "100ms"
)";
constexpr const char* kMuchLost =
    "[[fault]]\nname = \"loss\"\nkind = \"drop\"\nprobability = \"60%\"\nfor = \"1s\"\n";

constexpr const char* kSkew = "[[fault]]\nname = \"fast\"\nkind = \"skew\"\nnodes = 0\nfactor = 2\n";

TEST_P(Flaws, AreNamed) {
  const auto& [name, faults, said] = GetParam();
  const Ended ended = run_program("python3 " + kExamples + "flawed.py " + name, std::string("durable = true\n") + faults);
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(unwrapped(ended.out), HasSubstr(said));
}

INSTANTIATE_TEST_SUITE_P(All, Flaws,
                         ::testing::Values(Flaw{"forgets", kAllCrash,
                                                "It came back without any of its writes"},
                                           Flaw{"never-again", kMuchLost, "and nobody sent it again"},
                                           Flaw{"floods", "", "the nodes flood each other"},
                                           Flaw{"duplicates", "", "; its log ends"}),
                         [](const auto& tested) {
                           std::string name = tested.param.name;
                           std::erase(name, '-');
                           return name;
                         });

// This counter sends each number once, and adds all that arrives. So a copy counts twice, and a loss not at
// all.
TEST(Programs, ThatCountWrongAreToldTheRightSum) {
  const Folder directory;
  const std::string node = directory.write("node.py", R"(
import json, sys
def say(to, **body): print(json.dumps({"src": got["dest"], "dest": to, "body": body}), flush=True)
value = 0
for line in sys.stdin:
    got = json.loads(line)
    body = got["body"]
    value += body.get("delta", 0)
    if body["type"] == "add": say("n1" if got["dest"] == "n0" else "n0", type="plus", delta=body["delta"])
    if body["type"] != "plus": say(got["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], value=value)
)");
  const auto story_with = [&](const std::string& fault) {
    const std::string scenario = fmt::format(R"(
cluster.nodes = 2
nodes = {{ command = "python3 {}", workload = "g-counter" }}
publish = {{ versions = 1, interval = "20ms", deadline = "200ms" }}
fault = [{{ name = "it", kind = "{}", probability = 1.0 }}]
)",
                                             node, fault);
    return hearsay({"shrink", directory.write("it.toml", scenario)}).out;
  };
  EXPECT_THAT(
      story_with("duplicate"),
      AllOf(HasSubstr("a client adds 1 at node"), HasSubstr("sends \"plus\" to node"),
            HasSubstr("a copy arrives"), HasSubstr("has the sum 2 at the end, instead of 1: 1 too high")));
  EXPECT_THAT(story_with("corrupt"), AllOf(HasSubstr("it is corrupted"),
                                           HasSubstr("has the sum 0 at the end, instead of 1: 1 too low")));
}

/// A counter of one node. `does` is Python code that handles unknown requests.
std::string counter_that(const std::string& does) {
  return fmt::format(R"(
import json, sys
value = 0
for line in sys.stdin:
    asked = json.loads(line)
    kind = asked["body"]["type"]
    answer = {{"type": kind + "_ok", "in_reply_to": asked["body"]["msg_id"]}}
    if kind == "add": value += asked["body"].get("delta", 1)
    elif kind == "read": answer["value"] = value
    elif kind != "init":
        {}
    print(json.dumps({{"src": "n0", "dest": asked["src"], "body": answer}}), flush=True)
)",
                     does);
}

// Maelstrom's library for Go ends a program that receives a message without a handler.
TEST(Programs, AreTriedThoughTheyDieOfQuestions) {
  const Folder directory;
  const std::string dies = directory.write("dies.py", counter_that("sys.exit('no handler')"));
  const std::string file = directory.path("it.toml");
  EXPECT_EQ(Process({"init", "--node", "python3 " + dies, file}).wait().exit_code, 0);
  EXPECT_THAT(text_of(file), HasSubstr("workload = \"g-counter\""));
  const std::string floods = directory.write("floods.py", counter_that("while True: print('hello' * 1000)"));
  EXPECT_EQ(Process({"init", "--node", "python3 " + floods, directory.path("two.toml")}).wait().exit_code, 0);
}

// The first program answers every message, even those that only broadcast programs understand. The second one
// needs the service seq-kv to add.
TEST(Programs, AreTakenForWhatTheyDoAndNotForWhatTheySay) {
  const Folder directory;
  const std::string agrees = directory.write("agrees.py", counter_that("pass"));
  const std::string asks = directory.write("asks.py", R"(
import json, sys
for line in sys.stdin:
    asked = json.loads(line)
    kind = asked["body"]["type"]
    def say(to, body): print(json.dumps({"src": "n0", "dest": to, "body": body}), flush=True)
    if kind == "add":
        client = asked
        say("seq-kv", {"type": "write", "key": "sum", "value": 1, "msg_id": 1})
    elif kind == "write_ok": say(client["src"], {"type": "add_ok", "in_reply_to": client["body"]["msg_id"]})
    elif kind in ("init", "read"): say(asked["src"], {"type": kind + "_ok", "value": 1, "in_reply_to": asked["body"]["msg_id"]})
)");
  for (const std::string& node : {agrees, asks}) {
    const Ended ended = Process({"init", "--node", "python3 " + node, "-"}).wait();
    EXPECT_THAT(ended.out, HasSubstr("workload = \"g-counter\"")) << ended.err;
  }
}

/// A program that keeps versions in memory, and tells them to the nodes that `greeted` it.
std::string talker(const std::string& at_init, const std::string& to_read) {
  return R"(
import json, sys, time
held, greeted, reads = set(), set(), 0
def say(to, **body): print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)
for line in sys.stdin:
    asked = json.loads(line)
    source, body = asked["src"], asked["body"]
    kind = body["type"]
    answer = {"type": kind + "_ok", "in_reply_to": body.get("msg_id")}
    if kind == "init":
        me, nodes = body["node_id"], body["node_ids"]
        )" +
         at_init + R"(
    if kind == "read":
        reads += 1
        answer["messages"] = list(held)
        )" +
         to_read + R"(
    if kind == "hello": greeted.add(source)
    if kind == "tell": held.add(body["version"])
    if kind == "broadcast":
        held.add(body["message"])
        for node in greeted: say(node, type="tell", version=body["message"])
    if kind not in ("hello", "tell"): say(source, **answer)
)";
}

// Node 4 needs longer to start than the others. It must get their greetings nevertheless.
TEST(Programs, MayGreetOthersThatStartLater) {
  const Folder directory;
  const std::string node = directory.write("greets.py", talker(R"(if me == "n4": time.sleep(1)
        for node in nodes: say(node, type="hello"))",
                                                            "pass"));
  const Ended ended = run_program("python3 " + node);
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

// The script runs other programs first. Only if it finds the file does the node read it.
TEST(Programs, MayStartInAnotherWayOnceTheyHaveFiles) {
  const Folder directory;
  const std::string node = directory.write("starts.py",
                                        "import os, runpy, sys\n"
                                        "file = os.environ['NODE_DIR'] + '/versions'\n"
                                        "if sys.argv[1] == 'new' and os.path.exists(file): os.remove(file)\n"
                                        "runpy.run_path('" +
                                            kExamples + "durable.py', run_name='__main__')\n");
  const Ended ended = run_program("cd \"$NODE_DIR\"; if ls | grep -q versions; then exec python3 " + node +
                                      " old; else exec python3 " + node + " new; fi",
                                  kAllCrash);
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

// The kill leaves a lock behind, for which the node waits when it restarts.
TEST(Programs, ThatHangWhenTheyRestartFail) {
  const std::string locks = R"(while [ -e "$NODE_DIR/lock" ]; do sleep 1; done; touch "$NODE_DIR/lock"; )";
  const Ended ended = run_program(locks + "exec python3 " + kExamples + "durable.py", kAllCrash);
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(unwrapped(ended.out), HasSubstr("did not answer \"init\" with \"init_ok\" after a restart"));
}

TEST(Programs, AreJudgedEvenIfTheyMayStopByThemselves) {
  const Ended ended = run_program("python3 " + kExamples + "flawed.py never-again",
                                  "stop_within = \"1s\"\n" + std::string(kMuchLost));
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
}

// Each node creates a file in a random folder that its script made. Two nodes in one folder would fail.
TEST(Programs, HaveWhatTheirScriptGivesEachOfThem) {
  const Folder directory;
  const std::string node = directory.write("own.py",
                                        "import os, runpy, sys\n"
                                        "open(sys.argv[1] + '/mine', 'x')\n"
                                        "runpy.run_path('" +
                                            kExamples + "broadcast.py', run_name='__main__')\n");
  const Ended ended =
      run_program(fmt::format("D=$(mktemp -d -p {}); exec python3 {} $D", directory.path(""), node));
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

// With five nodes the program works. Among three, it computes for ever after the first version.
TEST(Programs, ThatComputeForEverFail) {
  const Folder directory;
  const std::string node = directory.write("loops.py", R"(import io, json, runpy, sys
class Lines(io.TextIOBase):
    few = False
    def __iter__(self):
        return self
    def __next__(self):
        line = sys.__stdin__.readline()
        body = json.loads(line)["body"] if line else {}
        self.few = self.few or len(body.get("node_ids", "12345")) == 3
        while self.few and body.get("type") == "broadcast":
            pass
        if not line:
            raise StopIteration
        return line
sys.stdin = Lines()
runpy.run_path(')" + kExamples + R"(broadcast.py', run_name='__main__')
)");
  const std::string five = directory.write("five.toml", with_program("python3 " + node));
  const std::string three = directory.write(
      "three.toml",
      "extends = \"five.toml\"\ncluster.nodes = 3\npublish.versions = 1\nnodes.hangs_after = '2s'\n");
  const Ended ended = Process({"run", five, three}).wait();
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(unwrapped(ended.out), HasSubstr("computed for seconds without a pause"));
}

// Real time cannot end the loop of a single thread.
TEST(Programs, ThatLoopInTheirOnlyThreadFailInTheirFirstRun) {
  const Folder directory;
  const std::string node = directory.write("loops.py", R"(import json, sys
for line in sys.stdin:
    asked = json.loads(line)
    while asked["body"]["type"] == "broadcast":
        pass
    body = {"type": asked["body"]["type"] + "_ok", "in_reply_to": asked["body"]["msg_id"], "messages": []}
    print(json.dumps({"src": asked["dest"], "dest": asked["src"], "body": body}), flush=True)
)");
  const std::string file = directory.write(
      "it.toml",
      "cluster.nodes = 1\npublish.versions = 1\nnodes.hangs_after = '1s'\nnodes.command = 'python3 " + node +
          "'\n");
  const Ended ended = Process({"run", file}).wait();
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(unwrapped(ended.out), HasSubstr("computed for seconds without a pause"));
}

// `shrink` reduces three nodes, five versions and two faults to two nodes, one version and one lost message.
TEST(Programs, FailInTheSmallestScenario) {
  const Folder directory;
  const std::string program = "python3 " + kExamples + "flawed.py never-again";
  directory.write("it.toml", with_program(program, std::string(kMuchLost) + kAllCrash));
  const std::string file =
      directory.write("three.toml", "extends = \"it.toml\"\ncluster.nodes = 3\npublish.versions = 5\n");
  const Ended small = Process({"shrink", file}).wait();
  EXPECT_EQ(small.exit_code, 0) << small.err;
  for (const char* part :
       {"nodes = 2\n", "versions = 1\n", "limit = 1\n", "with write 1 to node", "A node should send"})
    EXPECT_THAT(small.out, HasSubstr(part));
  EXPECT_THAT(small.out, Not(HasSubstr("\"kill\"")));
  EXPECT_EQ(Process({"run", directory.write("small.toml", small.out)}).wait().exit_code, 1);
}

// This program makes no mistake if there is only one version, or if no message is lost.
TEST(Programs, ThatFailWhenTwoMessagesCrossAreShrunkToThose) {
  const Folder directory;
  const std::string program = "python3 " + kExamples + "flawed.py crossing";
  const Ended small = Process({"shrink", directory.write("it.toml", with_program(program, kMuchLost))}).wait();
  EXPECT_THAT(small.out, HasSubstr("nodes = 2\n"));
  EXPECT_THAT(small.out, HasSubstr("versions = 2\n"));
  EXPECT_THAT(small.out, HasSubstr("with write 1 to node"));
  EXPECT_THAT(small.out, HasSubstr("with write 2 to node"));
}

// If a node is killed soon after it learned a version, it may only have answered too early: another mistake.
TEST(Programs, ThatForgetAllAreShrunkToFewVersionsThatWereKnownForLong) {
  const Folder directory;
  const std::string file = directory.path("it.toml");
  const std::string program = "python3 " + kExamples + "flawed.py forgets";
  ASSERT_EQ(Process({"init", "--node", program, "--with", "crash", file}).wait().exit_code, 0);
  const Ended small = Process({"shrink", file}).wait();
  EXPECT_THAT(unwrapped(small.out), HasSubstr("It came back without any of its writes"));
  EXPECT_TRUE(std::regex_search(small.out, std::regex("\nversions = [123]\n"))) << small.out;
}

TEST(Programs, ThatCannotBecomeNodesSayWhy) {
  const auto error = [](const std::string& command) { return run_program(command).err; };
  EXPECT_THAT(error("./nothing"), HasSubstr("exited with status 127 before it answered \"init\""));
  EXPECT_THAT(error("./nothing"), HasSubstr("No such file"));
  EXPECT_THAT(error("false"), HasSubstr("exited with status 1"));
  const Ended crashed = run_program("kill -SEGV $$; true");
  EXPECT_EQ(crashed.exit_code, 1) << "a fatal signal is a crash, also at the start";
  EXPECT_THAT(unwrapped(crashed.out), HasSubstr("signal 11"));
}

TEST(Programs, DoNotSkipAWrapperThatHasACrash) {
  const Ended ended = run_program(R"(sh -c "kill -SEGV \$\$"; exec )" HEARSAY_EXAMPLE_NODE);
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(unwrapped(ended.out), HasSubstr("signal 11"));
}

TEST(Programs, SayWhenTheRecoveryPeriodEndsAFault) {
  const Ended ended = run_program(HEARSAY_EXAMPLE_NODE,
                                  "[[fault]]\nkind = \"drop\"\nprobability = \"10%\"\nfor = \"100s\"\n");
  EXPECT_THAT(unwrapped(ended.out), HasSubstr("It ended early, at 2."));
}

TEST(Programs, DoNotBlameTheRecoveryPeriodForAFaultThatSettleEnded) {
  const Ended ended = run_program(HEARSAY_EXAMPLE_NODE,
                                  "[[fault]]\nkind = \"drop\"\nprobability = \"10%\"\nfor = \"100s\"\n"
                                  "[[fault]]\nkind = \"settle\"\nat = \"400ms\"\n");
  EXPECT_THAT(unwrapped(ended.out), AllOf(HasSubstr("It hit"), Not(HasSubstr("ended early"))));
}

// Both programs run under the same faults. A program that fails in each of 17 runs is surely worse.
TEST(Programs, AreHeldToOlderOnes) {
  const Folder directory;
  const std::string good = "python3 " + kExamples + "durable.py";
  const std::string bad = "python3 " + kExamples + "flawed.py never-again";
  const std::string file = directory.write("it.toml", with_program(bad, kMuchLost));
  const std::string quick =
      directory.write("quick.toml",
                   "extends = \"it.toml\"\ncluster.nodes = 2\n[publish]\nversions = 5\ninterval = "
                   "\"1ms\"\ndeadline = \"300ms\"\n");
  const Ended ended = Process({"check", quick, "--against", good, "--repeat", "17"}).wait();
  EXPECT_EQ(ended.exit_code, 1) << ended.out << ended.err;
  EXPECT_THAT(Process({"check", file}).wait().err,
              HasSubstr("baseline.json: no such file; --update writes it"));
}

// In real time, an unchanged program would look slower than its baseline.
TEST(Programs, AreNotHeldToABaselineOfAnotherTime) {
  const Folder directory;
  const std::string file = directory.write("it.toml", with_program(HEARSAY_EXAMPLE_NODE));
  const auto check = [&](const std::string& option) {
    return hearsay({"check", file, "--baseline", directory.path("it.json"), "--repeat", "1", option});
  };
  ASSERT_EQ(check("--update").exit_code, 0);
  const Ended ended = check("--set=nodes.time=real");
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("in real time cannot be compared with the earlier ones in virtual time"));
}

// Two runs of half a minute must give the same figures. Even latencies are equal to the microsecond.
TEST(Programs, GiveTheSameResultInVirtualTime) {
  const Folder directory;
  directory.write("short.toml", with_program("python3 " + kExamples + "durable.py",
                                          "time = \"virtual\"\n[[fault]]\nname = \"loss\"\nkind = "
                                          "\"drop\"\nprobability = \"30%\"\n"));
  const std::string file =
      directory.write("it.toml", "extends = \"short.toml\"\n[publish]\nversions = 30\ninterval = \"1s\"\n");
  const auto result = [&] {
    const Ended ended = Process({"run", file, "--json", directory.path("it.json")}).wait();
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
    return text_of(directory.path("it.json"));
  };
  const std::string first = result();
  EXPECT_THAT(first, HasSubstr("processes in virtual time"));
  EXPECT_EQ(first, result());
}

// Some seeds fail. Hearsay runs the first of them again.
TEST(Programs, GiveTheSameResultSideBySide) {
  const Folder directory;
  const std::string file = directory.write(
      "it.toml", with_program("python3 " + kExamples + "flawed.py never-again",
                              "[[fault]]\nname = \"loss\"\nkind = \"drop\"\nprobability = \"1%\"\n"));
  const auto result = [&](const char* jobs) {
    return Process({"run", file, "--repeat", "8", "--jobs", jobs}).wait().out;
  };
  const std::string alone = result("1");
  EXPECT_THAT(alone, HasSubstr("repeats exactly"));
  EXPECT_EQ(alone, result("4"));
}

// Each node needs 100 ms for each message from another node, so no version can commit sooner.
TEST(Programs, MayBeSlow) {
  const std::string slow = "[[fault]]\nname = \"old\"\nkind = \"slow\"\nnodes = \"*\"\ndelay = \"100ms\"\n";
  const std::string late = "[[expect]]\nthat = \"commit_latency.min >= 100ms\"\n";
  const Folder directory;
  const std::string file =
      directory.write("it.toml", with_program("python3 " + kExamples + "broadcast.py", slow + late));
  const Ended ended =
      Process({"run", file, "--set", "publish.versions=5", "--set", "publish.interval=2s"}).wait();
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

// A real server answers in real time, so programs that connect to one cannot have virtual time. On a busy
// machine the result of a good program may be inconclusive (2), but never a failure (1).
TEST(Programs, ThatTalkToOthersHaveRealTime) {
  const Folder directory;
  const std::string node = directory.write("node.py", fmt::format(R"(
import socket
socket.socket().connect_ex(('127.0.0.1', 9))
exec(open('{}durable.py').read())
)",
                                                               kExamples));
  const Ended ended = run_program("python3 " + node);
  EXPECT_THAT(ended.exit_code, AnyOf(0, 2)) << ended.out << ended.err;
  EXPECT_THAT(ended.err, AllOf(HasSubstr("in real time: node "),
                               HasSubstr("cannot have virtual time, since it connects")));
  EXPECT_EQ(run_program("python3 " + node, "time = \"virtual\"\n").exit_code, 69);
  EXPECT_THAT(run_program("python3 " + node, kSkew).err,
              HasSubstr("fault \"fast\" needs virtual time, but node "));
}

TEST(Programs, RunInNoSimulation) {
  const Folder directory;
  const std::string file = directory.write("it.toml", with_program("true"));
  EXPECT_THAT(Process({"run", file, "--world", "sim"}).wait().err, HasSubstr("programs cannot be simulated"));
  EXPECT_THAT(Process({"up", file}).wait().err, HasSubstr("cannot run programs"));
  EXPECT_THAT(run_program("true", std::string("time = \"real\"\n") + kSkew).err,
              HasSubstr("fault \"fast\" needs virtual time: remove time = \"real\" from [nodes]"));
}

/// How many processes have `mark` in their environment.
int processes_with(const std::string& mark) {
  int found = 0;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", error)) {
    std::ifstream file(entry.path() / "environ");
    std::string text((std::istreambuf_iterator<char>(file)), {});
    found += text.find(mark) != std::string::npos ? 1 : 0;
  }
  return found;
}

/// Waits until `holds` is true five times in a row. Once is not enough: during exec, a process has no
/// environment.
bool comes_true(const std::function<bool()>& holds) {
  int times = 0;
  for (int i = 0; i < 3000 && times < 5; ++i) {
    times = holds() ? times + 1 : 0;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return times == 5;
}

// Each node forks twice, leaves its session and ignores signals: 3 processes a node, and a guard for all.
TEST(Programs, LeaveNothingBehindHoweverHearsayEnds) {
  for (const int signal : {SIGKILL, SIGINT, SIGTERM}) {
    const std::string mark = fmt::format("HEARSAY_MARK={}-{}", getpid(), signal);
    const Folder directory;
    const std::string nodes = "python3 " + kPrograms + "clinging.py " + kExamples + "durable.py";
    const std::string file = directory.write("it.toml", with_program(nodes));
    const std::string long_one =
        directory.write("long.toml",
                     "extends = \"it.toml\"\nnodes.pass_env = \"HEARSAY_MARK\"\n[publish]\nversions = "
                     "1000\ninterval = \"100ms\"\n");
    const std::string files = directory.path("files");
    std::filesystem::create_directory(files);
    const Process hearsay({"run", long_one}, {.environment = {mark, "TMPDIR=" + files}});
    EXPECT_TRUE(comes_true([&] { return processes_with(mark) >= 15; }));
    hearsay.signal(signal);
    EXPECT_TRUE(comes_true([&] { return processes_with(mark) == 0; })) << signal;
    EXPECT_TRUE(comes_true([&] { return std::filesystem::is_empty(files); })) << signal;
  }
}

}  // namespace
}  // namespace hearsay::cli
