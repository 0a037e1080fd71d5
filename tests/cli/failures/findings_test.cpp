// A finding says what happened, can be opened again, and is not Hearsay's own doing.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "scenario/pattern.hpp"
#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class Findings : public WithServers {
 protected:
  /// Each node logs a free port. It asks its peer each second, and waits for the answer without a timeout.
  std::string asking_nodes(const std::string& wait = "pass") const {
    directory_.write("asks.py", R"(
import _thread, socket, sys, time
print(socket.create_server(("", 0)).getsockname()[1])
server = socket.create_server(("", 8000))
def serve():
    while True:
        with server.accept()[0] as client:
            client.send(client.recv(9))
_thread.start_new_thread(serve, ())
while True:
    time.sleep(1)
    print("down", sys.argv[1])
    try:
        with socket.create_connection((sys.argv[1], 8000)) as peer:
            peer.send(b"ping")
            )" + wait + R"(
            peer.recv(9)
            print("up", sys.argv[1])
    except OSError:
        pass
)");
    return "cluster.nodes = 2\nclients.quiet = '40s'\n[nodes]\nport = 8000\nlogs = 'logs'\n"
           "command = 'python3 -S asks.py {peers}'\nmembers = { log = 'up (\\S+)', gone = 'down (\\S+)' }\n";
  }

  /// Node 0 dials once, after `first`, and then only listens. Node 1 starts slowly, and sends it each write.
  std::string subscriber(const std::string& first) const {
    directory_.write("feed.py", R"(
import select, sys, time
from _socket import *
door, link = socket(), socket()
door.bind(("", 8000))
if sys.argv[1] == "n1":
    time.sleep(0.5)
    door.listen()
    for line in sys.stdin:
        if select.select([door], [], [], 0)[0]: link = socket(fileno=door._accept()[0])
        try: link.send(line.encode())
        except OSError: pass
        print("ok")
door.listen()
)" + first + R"(
if link.connect_ex(("n1", 8000)): time.sleep(9999)
while True:
    if select.select([link], [], [], 20)[0]: print("got", link.recv(99).decode())
)");
    return R"(cluster.nodes = 2
clients = { quiet = '35s', last_writes = false }
publish.versions = 3
[nodes]
port = 8000
command = 'python3 -S feed.py {name}'
write = { stdin = "{version}\n", match = '^ok' }
read = { log = 'got (\d+)' }
[[nodes.group]]
name = 'reader'
nodes = 0
write = false
[[nodes.group]]
name = 'writer'
nodes = 1
read = false
write = { stdin = "{version}\n", match = '^ok' }
)";
  }
};

TEST_F(Findings, AWaitInPollOrSelectIsNamedToo) {
  for (const char* const wait : {"import select; select.select([peer], [], [])",
                                 "import select; it = select.poll(); it.register(peer, 1); it.poll()"}) {
    const nlohmann::json result =
        result_of(asking_nodes(wait) + fault("freeze", "pause", "nodes = 1\nat = '1500ms'\nfor = '5s'") +
                      fault("off", "power-off", "nodes = 1\nat = '5s'\nrestart_after = '5s'"),
                  {"--repeat", "1"});
    EXPECT_THAT(result.dump(), ::testing::ContainsRegex("Node 0 still waits .* port 8000 of node 1, since 2"))
        << wait;
  }
}

TEST_F(Findings, AConnectionThatOnlyOneSideHasIsNamedInAnEventLoop) {
  const nlohmann::json result = result_of(
      subscriber("time.sleep(1)") + fault("off", "power-off", "nodes = 1\nat = '2s'\nrestart_after = '1s'"),
      {"--repeat", "1"});
  EXPECT_THAT(result.dump(),
              ::testing::ContainsRegex("Node 0 still holds .* port 8000 of node 1, .*node 1 no longer has"));
}

TEST_F(Findings, ARefusalWithoutASecondTryIsNamed_AndThePatternIsNot) {
  EXPECT_THAT(command("run", subscriber("pass")).err,
              ::testing::AllOf(HasSubstr("node 0 was refused by port 8000 of node 1"), HasSubstr("\"after\""),
                               Not(HasSubstr("pattern"))));
}

TEST_F(Findings, ASearchWithoutAnyRunIsNoPass) {
  const nlohmann::json result = result_of(server("", kMembers), {"--only", "search", "--for", "0s"}, "try");
  EXPECT_EQ(result["runs"], 0);
  EXPECT_EQ(result["verdict"], "inconclusive");
}

TEST_F(Findings, ANodeThatWaitsForEverIsNamed_AndMachinesChooseDifferentFreePorts) {
  const nlohmann::json result =
      result_of(asking_nodes() + fault("freeze", "pause", "nodes = 1\nat = '1500ms'\nfor = '5s'") +
                    fault("off", "power-off", "nodes = 1\nat = '5s'\nrestart_after = '5s'"),
                {"--repeat", "1"});
  EXPECT_EQ(result["verdict"], "fail");
  EXPECT_THAT(result.dump(), ::testing::ContainsRegex("Node 0 still waits .* port 8000 of node 1, since 2"));

  std::set<std::string> ports;
  for (const char* const log : {"logs/n0.log", "logs/n1.log"})
    ports.emplace(scenario::Pattern(R"(\b([3-6]\d{4})\n)").all_in(text_of(directory_.path(log))).at(0));
  EXPECT_EQ(ports.size(), 2U);
}

TEST_F(Findings, ACommandThatFailsOnlyDuringAFaultIsNoWarning) {
  const std::string acting = server("", kMembers + std::string("actions.odd = { run = 'false' }\n")) +
                             fault("act", "action", "do = 'odd'\nnodes = 0\nat = '2s'");
  const std::string cut = fault("cut", "partition", "between = [0, '*']\nat = '1s'\nfor = '2s'");
  EXPECT_THAT(result_of(acting, {"--repeat", "1"}).dump(), HasSubstr("never succeeded"));
  EXPECT_THAT(result_of(acting + cut, {"--repeat", "1"}).dump(), Not(HasSubstr("never succeeded")));
}

TEST_F(Findings, AWarningIsSavedForOneRun_AndGitIgnoresIt) {
  const std::string described = server("", kMembers + std::string("leave = { run = 'true' }\n"));
  ASSERT_EQ(command("try", described, {"--only", "leave"}).exit_code, 0);
  EXPECT_THAT(text_of(directory_.path("hearsay-warnings/.gitignore")), HasSubstr("*\n"));
  EXPECT_THAT(
      hearsay({"run", "hearsay-warnings/overdue.toml", "--json", "-"}, {.directory = directory_.path("")})
          .out,
      HasSubstr("still ran"));

  directory_.write("hearsay-warnings/overdue.toml", "# mine");
  ASSERT_EQ(command("try", described, {"--only", "calm"}).exit_code, 0);
  EXPECT_EQ(text_of(directory_.path("hearsay-warnings/overdue.toml")), "# mine");
  EXPECT_EQ(text_of(directory_.path("hearsay-warnings/.gitignore")), "*\n");
}

TEST_F(Findings, ASignatureHasNoSecret_AndStillMatchesItsKnownEntry) {
  const std::string leaking =
      "cluster.nodes = 2\n[nodes]\nport = 8000\nenv.API_TOKEN = 'swordfishes'\nforbid = 'refused'\n"
      "command = 'echo refused $API_TOKEN; exec python3 -S " HEARSAY_SOURCE_DIR
      "/tests/programs/server.py {address} {peers}'\n" +
      std::string(kMembers);
  const nlohmann::json signature = result_of(leaking, {"--only", "calm"}, "try")["failure"]["signature"];
  EXPECT_THAT(signature.dump(), ::testing::AllOf(HasSubstr("refused"), Not(HasSubstr("swordfishes"))));
  EXPECT_EQ(command("try", leaking + "[[known]]\nwhy = 'later'\nsignature = " + signature.dump(),
                    {"--only", "calm"})
                .exit_code,
            0);
}

}  // namespace
}  // namespace hearsay::cli
