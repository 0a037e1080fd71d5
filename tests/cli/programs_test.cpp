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
using ::testing::StartsWith;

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
  const Folder folder;
  const std::string file = folder.write("it.toml", with_program(command, more));
  return Process({"run", file}).wait();
}

/// The text in one line, without indentation.
std::string unwrapped(const std::string& printed) {
  std::string text;
  for (const std::string& line : lines_of(printed))
    text += line.substr(std::min(line.find_first_not_of(' '), line.size())) + ' ';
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
  const Ended ended = run_program("python3 " + kExamples + "flawed.py " + name, faults);
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(unwrapped(ended.out), HasSubstr(said));
}

INSTANTIATE_TEST_SUITE_P(All, Flaws,
                         ::testing::Values(Flaw{"answers-early", kAllCrash, "it answers before it stores"},
                                           Flaw{"forgets", kAllCrash,
                                                "it forgets everything when it restarts"},
                                           Flaw{"never-again", kMuchLost, "and nobody sent it again"},
                                           Flaw{"busy", "", "and did not keep it"},
                                           Flaw{"floods", "", "the nodes flood each other"},
                                           Flaw{"selfish", "", "and sent it to no other node"},
                                           Flaw{"duplicates", "", "again; its log ends"},
                                           Flaw{"crossing", kMuchLost, "and nobody sent it again"}),
                         [](const auto& tested) {
                           std::string name = tested.param.name;
                           std::erase(name, '-');
                           return name;
                         });

// The log of the node that lacks a version does not mention it. The log of the node that acknowledged the
// version may say why that node did not send it.
TEST(Programs, AreQuotedFromTheLogOfTheNodeThatShouldHaveSent) {
  const Folder folder;
  const std::string file = folder.write("mute.py", R"(import json, sys
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "broadcast":
        print("nobody to tell", file=sys.stderr, flush=True)
        seen = seen + [body["message"]]
    elif body["type"] == "init":
        seen = []
    elif body["type"] == "read":
        answer["messages"] = seen
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": answer}), flush=True)
)");
  const std::string said = unwrapped(run_program("python3 " + file).out);
  EXPECT_TRUE(
      std::regex_search(said, std::regex(R"(node (\d) acknowledged it [^;]*;[^;]*; node \1's log ends: )"
                                         R"("nobody to tell")")))
      << said;
}

TEST(Programs, ThatWorkPassWhateverHappens) {
  for (const char* faults : {"", kMuchLost, kAllCrash}) {
    const Ended ended = run_program("python3 " + kExamples + "durable.py", faults);
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  }
}

struct Language {
  const char* name;
  const char* needs;    // the program that runs it; the test is skipped without
  const char* command;  // {} is the folder of examples
};

class Examples : public ::testing::TestWithParam<Language> {};

TEST_P(Examples, PassWhenMuchIsLost) {
  const auto& [name, needs, command] = GetParam();
  ASSERT_EQ(std::system(fmt::format("command -v {} >/dev/null", needs).c_str()), 0)
      << "there is no " << needs << " here; tools/setup installs it";
  const Folder folder;
  ASSERT_EQ(std::system(fmt::format("cp {}broadcast.* {}", kExamples, folder.path("")).c_str()), 0);
  if (std::string_view(name) == "Go") {
    const std::string build = fmt::format("cd {} && HOME=$PWD go build broadcast.go", folder.path(""));
    ASSERT_EQ(std::system(build.c_str()), 0);
  }
  const Ended ended = run_program(fmt::format(fmt::runtime(command), folder.path("")), kMuchLost);
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

INSTANTIATE_TEST_SUITE_P(All, Examples,
                         ::testing::Values(Language{"Python", "python3", "python3 {}/broadcast.py"},
                                           Language{"JavaScript", "node", "node {}/broadcast.js"},
                                           Language{"Go", "go", "{}/broadcast"},
                                           Language{"Cpp", "true", HEARSAY_EXAMPLE_NODE}),
                         [](const auto& tested) { return tested.param.name; });

// `try` sends questions to the program and recognises its workload by the answers. The nodes of this program
// exchange their sums through seq-kv, a service that Hearsay provides.
TEST(Programs, AreTriedInWhatTheyDo) {
  const Ended ended = Process({"try", "--for", "3s", "python3", kPrograms + "counter.py"}).wait();
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  EXPECT_THAT(unwrapped(ended.out), HasSubstr("a program for Maelstrom's \"g-counter\""));
}

// This counter reads the sum from seq-kv and writes it back without "cas". Only writes that overlap show
// that.
TEST(Programs, ThatOverwriteEachOtherFailWhenAllWritesComeAtOnce) {
  const Folder folder;
  const std::string node = folder.write("node.py", R"(
import json, sys
def say(me, to, **body): print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)
waiting = []
for line in sys.stdin:
    got = json.loads(line)
    me, kind = got["dest"], got["body"]["type"]
    if kind == "init": say(me, got["src"], type="init_ok", in_reply_to=got["body"]["msg_id"])
    elif kind in ("add", "read"):
        waiting.append(got)
        say(me, "seq-kv", type="read", key="sum")
    elif kind in ("read_ok", "error"):
        asked, value = waiting.pop(0), got["body"].get("value", 0)
        body = asked["body"]
        if "delta" in body: say(me, "seq-kv", type="write", key="sum", value=value + body["delta"])
        say(me, asked["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], value=value)
)");
  const auto exit_code_with = [&](const std::string& rung) {
    const std::string file = folder.path(rung + ".toml");
    hearsay({"init", "--node", "python3 " + node, "--with", rung, file});
    return hearsay({"run", file, "--set", "publish.deadline=1s"}).exit_code;
  };
  EXPECT_EQ(exit_code_with("calm"), 0);
  EXPECT_EQ(exit_code_with("many writes"), 1);
}

// This counter sends each number once, and adds all that arrives. So a copy counts twice, and a loss not at
// all.
TEST(Programs, ThatCountWrongAreToldTheRightSum) {
  const Folder folder;
  const std::string node = folder.write("node.py", R"(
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
    return hearsay({"shrink", folder.write("it.toml", scenario)}).out;
  };
  EXPECT_THAT(story_with("duplicate"),
              AllOf(HasSubstr("a client adds 1 at node"), HasSubstr("sends \"plus\" to node"),
                    HasSubstr("a copy arrives"),
                    HasSubstr("has the sum 2 in the end, instead of 1: it counts too much")));
  EXPECT_THAT(story_with("corrupt"),
              AllOf(HasSubstr("it is garbled"), HasSubstr("has the sum 0 in the end, instead of 1.")));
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

// Node 3 drops version 3, so nobody can tell it to nodes 0 to 2.
TEST(Programs, AreBlamedForTheCauseAndNotForWhatFollows) {
  const Folder folder;
  const std::string program = "python3 " + kExamples + "flawed.py busy";
  const std::string file =
      folder.write("it.toml", "seed = 2\n" + with_program(program, "topology = \"line\"\n"));
  EXPECT_THAT(
      unwrapped(Process({"run", file}).wait().out),
      HasSubstr("node 3 lacks version 3 in the end: it received the version at 61ms and did not keep it"));
}

// This program answers with the versions that it learned in the last 1.5 s, and tells no other node.
TEST(Programs, ThatLoseAVersionLaterAreToldWhen) {
  const Folder folder;
  const std::string node = folder.write("forgets.py", R"(
import json, sys, time
known = {}
for line in sys.stdin:
    asked = json.loads(line)
    kind = asked["body"]["type"]
    answer = {"type": kind + "_ok", "in_reply_to": asked["body"]["msg_id"]}
    if kind == "broadcast": known[asked["body"]["message"]] = time.monotonic()
    elif kind == "read": answer["messages"] = [v for v, at in known.items() if time.monotonic() < at + 1.5]
    print(json.dumps({"src": "n0", "dest": asked["src"], "body": answer}), flush=True)
)");
  EXPECT_THAT(
      unwrapped(run_program("python3 " + node).out),
      HasSubstr("node 4 acknowledged version 1 at 20ms, and in the end no node has it; that node still had "
                "it at 1.5s, and no longer at 1.55s"));
}

// Maelstrom's library for Go ends a program that receives a message without a handler.
TEST(Programs, AreTriedThoughTheyDieOfQuestions) {
  const Folder folder;
  const std::string dies = folder.write("dies.py", counter_that("sys.exit('no handler')"));
  const std::string file = folder.path("it.toml");
  EXPECT_EQ(Process({"init", "--node", "python3 " + dies, file}).wait().exit_code, 0);
  EXPECT_THAT(text_of(file), HasSubstr("workload = \"g-counter\""));
  const std::string floods = folder.write("floods.py", counter_that("while True: print('hello')"));
  EXPECT_EQ(Process({"init", "--node", "python3 " + floods, folder.path("two.toml")}).wait().exit_code, 0);
}

// The first program answers every message, even those that only broadcast programs understand. The second one
// needs the service seq-kv to add.
TEST(Programs, AreTakenForWhatTheyDoAndNotForWhatTheySay) {
  const Folder folder;
  const std::string agrees = folder.write("agrees.py", counter_that("pass"));
  const std::string asks = folder.write("asks.py", R"(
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

TEST(Programs, HaveTimeToAnswerWhatTheyAreAsked) {
  const Folder folder;
  const std::string node = folder.write("slow.py", R"(
import json, sys, threading
known = []
for line in sys.stdin:
    asked = json.loads(line)
    kind = asked["body"]["type"]
    answer = {"type": kind + "_ok", "in_reply_to": asked["body"]["msg_id"]}
    if kind == "broadcast": known.append(asked["body"]["message"])
    if kind == "read": answer["messages"] = known
    text = json.dumps({"src": "n0", "dest": asked["src"], "body": answer})
    threading.Timer(1 if kind == "broadcast" else 0, print, [text], {"flush": True}).start()
)");
  const std::string file = folder.write("it.toml", with_program("python3 " + node));
  EXPECT_THAT(unwrapped(Process({"run", file, "--set", "cluster.nodes=1"}).wait().out),
              HasSubstr("40 published: 40 committed"));
}

TEST(Programs, SayWhatTheyHold) {
  const Folder folder;
  const std::string node =
      folder.write("counts.py", counter_that("pass"));  // a g-set must answer with a list
  const Ended ended = run_program("python3 " + node, "workload = \"g-set\"\n");
  EXPECT_THAT(ended.err + ended.out, HasSubstr("answered \"read\" without saying what it holds"));
}

/// A program whose nodes tell each other all versions they know. `does` is Python code that handles a
/// client's write.
std::string gossip_that(const std::string& does) {
  const std::string program = R"(
import json, sys, threading, time
me, peers, known = "", [], []
def say(to, body): print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)
def gossip():
    while True:
        time.sleep(0.2)
        for peer in peers: say(peer, {"type": "tell", "known": list(known)})
threading.Thread(target=gossip).start()
for line in sys.stdin:
    asked = json.loads(line)
    body = asked["body"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "init": me, peers = body["node_id"], body["node_ids"]
    elif body["type"] == "read": answer["messages"] = known
    elif body["type"] == "tell":
        known += [version for version in body["known"] if version not in known]
        continue
    elif body["type"] == "broadcast":
        DOES
    say(asked["src"], answer)
)";
  return std::regex_replace(program, std::regex("DOES"), does);
}

// The nodes of these programs spread all acknowledged versions. Only their answers to clients are wrong.
TEST(Programs, ThatDoNotServeTheirClientsFail) {
  const std::string keeps = "known.append(body['message'])";
  const auto said = [](const std::string& does) {
    const Folder folder;
    const Ended ended = run_program("python3 " + folder.write("node.py", gossip_that(does)));
    return fmt::format("{} {}", ended.exit_code, unwrapped(ended.out));
  };
  EXPECT_THAT(said(keeps), StartsWith("0 "));
  EXPECT_THAT(said(keeps + "; known[7:] and [][0]"),
              AllOf(StartsWith("1 "), HasSubstr("still sends messages, but did not answer the last read; its "
                                                "log ends: \"IndexError: list index out of range\"")));
  EXPECT_THAT(said("if body['message'] % 3 == 0: continue\n        " + keeps),
              AllOf(StartsWith("1 "), HasSubstr("never answered the client that sent it version 3")));
  EXPECT_THAT(said("answer['type'], answer['text'] = 'error', 'no room'"),
              AllOf(StartsWith("1 "), HasSubstr("no node accepted any version"), HasSubstr("no room")));
  EXPECT_THAT(said(keeps + "; answer['in_reply_to'] = 77"),
              AllOf(StartsWith("1 "), HasSubstr("it sent \"broadcast_ok\" with \"in_reply_to\" 77")));
  EXPECT_THAT(said("known.append(str(body['message']))"),
              AllOf(StartsWith("1 "), HasSubstr("where a number should be")));
  EXPECT_THAT(said(keeps + "; me = 'zz'"),
              AllOf(StartsWith("1 "), HasSubstr("sent a message with \"src\" \"zz\", not \"n")));
  EXPECT_THAT(said(keeps + "; " + keeps),
              AllOf(StartsWith("1 "), HasSubstr("answered \"read\" with a list that has")));
}

// After 800 ms all versions are published, and were read soon after that. A kill that comes later still
// counts.
TEST(Programs, ThatForgetInTheEndFail) {
  const std::string late = std::regex_replace(kAllCrash, std::regex("700ms"), "1500ms");
  const Ended ended = run_program("python3 " + kExamples + "flawed.py forgets", late);
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(unwrapped(ended.out), HasSubstr("it forgets everything when it restarts"));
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

// After a restart, it refuses the first read. What it held before says nothing then.
TEST(Programs, ThatForgetAndRefuseTheNextReadFail) {
  const Folder folder;
  const std::string node = folder.write(
      "refuses.py",
      talker("greeted = set(nodes) - {me}",
             R"(if reads == 1: answer = {"type": "error", "code": 11, "in_reply_to": body["msg_id"]})"));
  const std::string late = std::regex_replace(kAllCrash, std::regex("700ms"), "1500ms");
  EXPECT_EQ(run_program("python3 " + node).exit_code, 0);
  const Ended ended = run_program("python3 " + node, late);
  EXPECT_EQ(ended.exit_code, 1) << ended.out;
  EXPECT_THAT(unwrapped(ended.out), HasSubstr("it forgets everything when it restarts"));
}

// Node 4 needs longer to start than the others. It must get their greetings nevertheless.
TEST(Programs, MayGreetOthersThatStartLater) {
  const Folder folder;
  const std::string node = folder.write("greets.py", talker(R"(if me == "n4": time.sleep(1)
        for node in nodes: say(node, type="hello"))",
                                                            "pass"));
  const Ended ended = run_program("python3 " + node);
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

// The script runs other programs first. Only if it finds the file does the node read it.
TEST(Programs, MayStartInAnotherWayOnceTheyHaveFiles) {
  const Folder folder;
  const std::string node = folder.write("starts.py",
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
  EXPECT_THAT(unwrapped(ended.out), HasSubstr("did not answer \"init\" after a restart"));
}

TEST(Programs, AreJudgedEvenIfTheyMayStopByThemselves) {
  const Ended ended = run_program("python3 " + kExamples + "flawed.py never-again",
                                  "stop_within = \"1s\"\n" + std::string(kMuchLost));
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
}

// Each node creates a file in a random folder that its script made. Two nodes in one folder would fail.
TEST(Programs, HaveWhatTheirScriptGivesEachOfThem) {
  const Folder folder;
  const std::string node = folder.write("own.py",
                                        "import os, runpy, sys\n"
                                        "open(sys.argv[1] + '/mine', 'x')\n"
                                        "runpy.run_path('" +
                                            kExamples + "broadcast.py', run_name='__main__')\n");
  const Ended ended =
      run_program(fmt::format("D=$(mktemp -d -p {}); exec python3 {} $D", folder.path(""), node));
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

// Version 1 is known everywhere when other versions are on their way. The number of hops is no version.
TEST(Programs, MaySendOtherNumbersThanVersions) {
  const Folder folder;
  const std::string file = folder.write("once.py", R"(import json, sys
known, me, peers = [], "", []
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "init":
        me, peers = body["node_id"], body["node_ids"]
    elif body["type"] == "read":
        answer["messages"] = known
    elif body["type"] == "broadcast":
        known.append(body["message"])
        for peer in peers:
            if peer != me:
                tell = {"type": "tell", "message": body["message"], "hops": 1}
                print(json.dumps({"src": me, "dest": peer, "body": tell}), flush=True)
    elif body["type"] == "tell":
        known.append(body["message"])
        continue
    print(json.dumps({"src": me, "dest": message["src"], "body": answer}), flush=True)
)");
  const std::string said = unwrapped(run_program("python3 " + file, kMuchLost).out);
  EXPECT_THAT(said, HasSubstr("dropped the only message that carried it, and nobody sent it again"));
}

// With five nodes the program works. Among three, it computes for ever after the first version.
TEST(Programs, ThatComputeForEverFail) {
  const Folder folder;
  const std::string node = folder.write("loops.py", R"(import io, json, runpy, sys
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
  const std::string five = folder.write("five.toml", with_program("python3 " + node));
  const std::string three =
      folder.write("three.toml", "extends = \"five.toml\"\ncluster.nodes = 3\npublish.versions = 1\n");
  const Ended ended = Process({"run", five, three}).wait();
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(unwrapped(ended.out), HasSubstr("computed for seconds without a pause"));
}

// `shrink` reduces three nodes, five versions and two faults to two nodes, one version and one lost message.
TEST(Programs, FailInTheSmallestScenario) {
  const Folder folder;
  const std::string program = "python3 " + kExamples + "flawed.py never-again";
  folder.write("it.toml", with_program(program, std::string(kMuchLost) + kAllCrash));
  const std::string file =
      folder.write("three.toml", "extends = \"it.toml\"\ncluster.nodes = 3\npublish.versions = 5\n");
  const Ended small = Process({"shrink", file}).wait();
  EXPECT_EQ(small.exit_code, 0) << small.err;
  for (const char* part : {"nodes = 2\n", "versions = 1\n", "limit = 1\n", "with version 1 to node",
                           "A node should send a version again"})
    EXPECT_THAT(small.out, HasSubstr(part));
  EXPECT_THAT(small.out, Not(HasSubstr("\"kill\"")));
  EXPECT_EQ(Process({"run", folder.write("small.toml", small.out)}).wait().exit_code, 1);
}

// This program makes no mistake if there is only one version, or if no message is lost.
TEST(Programs, ThatFailWhenTwoMessagesCrossAreShrunkToThose) {
  const Folder folder;
  const std::string program = "python3 " + kExamples + "flawed.py crossing";
  const Ended small = Process({"shrink", folder.write("it.toml", with_program(program, kMuchLost))}).wait();
  EXPECT_THAT(small.out, HasSubstr("nodes = 2\n"));
  EXPECT_THAT(small.out, HasSubstr("versions = 2\n"));
  EXPECT_THAT(small.out, HasSubstr("with version 1 to node"));
  EXPECT_THAT(small.out, HasSubstr("with version 2 to node"));
}

// If a node is killed soon after it learned a version, it may only have answered too early: another mistake.
TEST(Programs, ThatForgetAllAreShrunkToFewVersionsThatWereKnownForLong) {
  const Folder folder;
  const std::string file = folder.path("it.toml");
  const std::string program = "python3 " + kExamples + "flawed.py forgets";
  ASSERT_EQ(Process({"init", "--node", program, "--with", "crash", file}).wait().exit_code, 0);
  const Ended small = Process({"shrink", file}).wait();
  EXPECT_THAT(unwrapped(small.out), HasSubstr("it forgets everything"));
  EXPECT_TRUE(std::regex_search(small.out, std::regex("\nversions = [123]\n"))) << small.out;
}

TEST(Programs, ThatCannotBecomeNodesSayWhy) {
  const auto error = [](const std::string& command) { return run_program(command).err; };
  EXPECT_THAT(error("./nothing"), HasSubstr("exited with status 127 before it answered \"init\""));
  EXPECT_THAT(error("./nothing"), HasSubstr("No such file"));
  EXPECT_THAT(error("false"), HasSubstr("exited with status 1"));
  EXPECT_THAT(error("kill -SEGV $$; true"), HasSubstr("signal 11"));
}

// Both programs run under the same faults. A program that fails in each of 17 runs is surely worse.
TEST(Programs, AreHeldToOlderOnes) {
  const Folder folder;
  const std::string good = "python3 " + kExamples + "durable.py";
  const std::string bad = "python3 " + kExamples + "flawed.py never-again";
  const std::string file = folder.write("it.toml", with_program(bad, kMuchLost));
  const std::string quick =
      folder.write("quick.toml",
                   "extends = \"it.toml\"\ncluster.nodes = 2\n[publish]\nversions = 5\ninterval = "
                   "\"1ms\"\ndeadline = \"300ms\"\n");
  const Ended ended = Process({"check", quick, "--against", good, "--repeat", "17"}).wait();
  EXPECT_EQ(ended.exit_code, 1) << ended.out << ended.err;
  EXPECT_THAT(Process({"check", file}).wait().err,
              HasSubstr("baseline.json: no such file; --update writes it"));
}

// In real time, an unchanged program would look slower than its baseline.
TEST(Programs, AreNotHeldToABaselineOfAnotherTime) {
  const Folder folder;
  const std::string file = folder.write("it.toml", with_program(HEARSAY_EXAMPLE_NODE));
  const auto check = [&](const std::string& option) {
    return hearsay({"check", file, "--baseline", folder.path("it.json"), "--repeat", "1", option});
  };
  ASSERT_EQ(check("--update").exit_code, 0);
  const Ended ended = check("--set=nodes.time=real");
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("in real time cannot be compared with the earlier ones in virtual time"));
}

// Two runs of half a minute must give the same figures. Even latencies are equal to the microsecond.
TEST(Programs, GiveTheSameResultInVirtualTime) {
  const Folder folder;
  folder.write("short.toml", with_program("python3 " + kExamples + "durable.py",
                                          "time = \"virtual\"\n[[fault]]\nname = \"loss\"\nkind = "
                                          "\"drop\"\nprobability = \"30%\"\n"));
  const std::string file =
      folder.write("it.toml", "extends = \"short.toml\"\n[publish]\nversions = 30\ninterval = \"1s\"\n");
  const auto result = [&] {
    const Ended ended = Process({"run", file, "--json", folder.path("it.json")}).wait();
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
    return text_of(folder.path("it.json"));
  };
  const std::string first = result();
  EXPECT_THAT(first, HasSubstr("processes in virtual time"));
  EXPECT_EQ(first, result());
}

// Some seeds fail. Hearsay runs the first of them again.
TEST(Programs, GiveTheSameResultSideBySide) {
  const Folder folder;
  const std::string file = folder.write(
      "it.toml", with_program("python3 " + kExamples + "flawed.py never-again",
                              "[[fault]]\nname = \"loss\"\nkind = \"drop\"\nprobability = \"1%\"\n"));
  const auto result = [&](const char* jobs) {
    return Process({"run", file, "--repeat", "8", "--jobs", jobs}).wait().out;
  };
  const std::string alone = result("1");
  EXPECT_THAT(alone, HasSubstr("repeats exactly"));
  EXPECT_EQ(alone, result("4"));
}

TEST(Programs, FailTheSameWayTwice) {
  const Ended ended = run_program("python3 " + kExamples + "flawed.py never-again", kMuchLost);
  EXPECT_THAT(ended.out, HasSubstr("repeats exactly"));
}

// Each node needs 100 ms for each message from another node, so no version can commit sooner.
TEST(Programs, MayBeSlow) {
  const std::string slow = "[[fault]]\nname = \"old\"\nkind = \"slow\"\nnodes = \"*\"\ndelay = \"100ms\"\n";
  const std::string late = "[[expect]]\nthat = \"commit_latency.min >= 100ms\"\n";
  const Folder folder;
  const std::string file =
      folder.write("it.toml", with_program("python3 " + kExamples + "broadcast.py", slow + late));
  const Ended ended =
      Process({"run", file, "--set", "publish.versions=5", "--set", "publish.interval=2s"}).wait();
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

// A real server answers in real time, so programs that connect to one cannot have virtual time. On a busy
// machine the result of a good program may be inconclusive (2), but never a failure (1).
TEST(Programs, ThatTalkToOthersHaveRealTime) {
  const Folder folder;
  const std::string node = folder.write("node.py", fmt::format(R"(
import socket
socket.socket().connect_ex(('127.0.0.1', 9))
exec(open('{}durable.py').read())
)",
                                                               kExamples));
  const Ended ended = run_program("python3 " + node);
  EXPECT_THAT(ended.exit_code, AnyOf(0, 2)) << ended.out << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("in real time: node 0 cannot have virtual time, since it connects"));
  EXPECT_EQ(run_program("python3 " + node, "time = \"virtual\"\n").exit_code, 69);
  EXPECT_THAT(run_program("python3 " + node, kSkew).err,
              HasSubstr("fault \"fast\" needs virtual time, but node 0 cannot have virtual time"));
}

TEST(Programs, RunInNoSimulation) {
  const Folder folder;
  const std::string file = folder.write("it.toml", with_program("true"));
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
    const Folder folder;
    const std::string nodes = "python3 " + kPrograms + "clinging.py " + kExamples + "durable.py";
    const std::string file = folder.write("it.toml", with_program(nodes));
    const std::string long_one = folder.write(
        "long.toml", "extends = \"it.toml\"\n[publish]\nversions = 1000\ninterval = \"100ms\"\n");
    const std::string files = folder.path("files");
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
