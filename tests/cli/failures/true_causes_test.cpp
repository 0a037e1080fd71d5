// A result names the true cause of a failure once, and its report tells the run that is saved.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <string_view>

#include "scenario/pattern.hpp"
#include "tests/cli/catalogue.hpp"
#include "tests/cli/findings.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;

class ToldCauses : public WithCatalogues {
 protected:
  /// Each of two nodes has one thread for each port, and no read has a timeout. The caller "asks" sends
  /// requests to port 8001 of its peer. The caller "dawdles" connects to port 8000, and sends a second later.
  std::string without_timeouts(const std::string& caller) const {
    directory_.write("blocks.py", R"(import _thread, socket, sys, time
have = set()
def serve(port):
    door = socket.create_server(("", port))
    while True:
        with door.accept()[0] as client:
            for word in client.recv(999).decode().split():
                if word[0] == "v" and word not in have:
                    have.add(word)
                    print("has", word)
            if port == 8001: client.send(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
for port in (8000, 8001): _thread.start_new_thread(serve, (port,))
def asks():
    with socket.create_connection((sys.argv[1], 8001)) as peer:
        body = " ".join(sorted(have))
        peer.send(f"PUT / HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        peer.recv(99)
    time.sleep(1)
def dawdles():
    with socket.create_connection((sys.argv[1], 8000)) as peer:
        time.sleep(1)
        peer.send(" ".join(sorted(have)).encode())
while True:
    try: globals()[sys.argv[2]]()
    except OSError: time.sleep(0.1)
)");
    return "cluster.nodes = 2\nclients.quiet = '40s'\n"
           "publish = { versions = 4, interval = '2s', deadline = '5s' }\n[nodes]\nport = 8000\n"
           "write = { send = 'v{version}' }\nread = { log = 'has v(\\d+)' }\n"
           "command = 'python3 -S blocks.py {peers} " +
           caller + "'\n";
  }
};

using SlowToldCauses = ToldCauses;

TEST_F(ToldCauses, ASenderWhoseRequestVanishedIsNamedByItsConnection) {
  const nlohmann::json result =
      one_run(without_timeouts("asks") +
              fault("loss", "drop", "probability = 1\nprotocol = 'http'\nat = '0s'\nfor = '1500ms'"));
  EXPECT_EQ(result["verdict"], "fail");
  EXPECT_THAT(result["programs"]["findings"][0]["text"].get<std::string>(), HasSubstr("8001"));
}

TEST_F(SlowToldCauses, AListenerThatReadsFromADeadPeerIsNamed_AndItsWriteIsNotBlamed) {
  const nlohmann::json result = one_run(
      without_timeouts("dawdles") + fault("off", "power-off", "nodes = 1\nat = '5s'\nrestart_after = '1s'"));
  EXPECT_EQ(result["verdict"], "fail");
  EXPECT_THAT(result["programs"]["findings"].dump(),
              ::testing::AllOf(HasSubstr("8000"), ::testing::Not(HasSubstr(R"(\"until\")"))));
}

TEST_F(ToldCauses, NoStallCutsTheReportOfARace) {
  directory_.write("races.py", R"(import os, sys, time
lines = open(sys.argv[1], "rb").readlines()
print("up")
time.sleep(1)
for line in lines: os.write(2, line)
time.sleep(1e6)
)");
  const std::string scenario =
      "cluster.nodes = 1\nrun.length = '20s'\nclients.quiet = '2s'\n[nodes]\nport = 1\n"
      "ready = { log = '^up' }\ninvariants.well = { run = 'true' }\n"
      "command = 'python3 -S races.py " HEARSAY_SOURCE_DIR "/tests/checks/reports/go-race.txt'\n" +
      fault("late", "stall", "nodes = 0\nprobability = '25%'\ndelay = '2s'\nfor = '20s'");
  for (const char* seed : {"--seed=1", "--seed=2", "--seed=3"})
    EXPECT_EQ(one_run(scenario, {seed})["programs"]["findings"][0]["signature"],
              "data-race: main.count and main.report");
}

/// The node loses its key with its power, and its peers take no other key from its address.
TEST_F(SlowToldCauses, OneLostFileExcusesAllThatFollowsFromIt) {
  const std::string keys = std::string(kByKeys) +
                           "agree = { http = 'GET /members', jq = '.[] | select(.up) | .key' }\n" +
                           fault("off", "power-off", "nodes = 1\nat = '1s'\nrestart_after = '5s'");
  const nlohmann::json result = one_run(catalogue("keeps pins", keys));
  EXPECT_EQ(result["verdict"], "pass");
  std::set<std::string> tolerated;
  for (const nlohmann::json& finding : result["programs"]["findings"]) {
    if (finding["excused"].is_null()) continue;
    tolerated.insert(finding["excused"]["figure"].get<std::string>());
    EXPECT_EQ(finding["signature"], "not-synced");
    EXPECT_THAT(finding["text"].get<std::string>(), HasSubstr("\"key\""));
  }
  EXPECT_THAT(tolerated, ::testing::ElementsAre("disagreements", "mistaken"));
  EXPECT_EQ(one_run(catalogue("pins", keys))["verdict"], "fail") << "it would have a new key anyway";
}

TEST_F(SlowToldCauses, AReportHasTheTimesOfTheSavedRunThoughItsFirstRoundFails) {
  const std::string cut = "between = [1, '*']\nfor = '6s'\nat = ";
  const nlohmann::json result =
      one_run(server("shuns", kMembers) + fault("first", "partition", cut + "'1s'") +
                  fault("rest", "settle", "at = '8s'") + fault("second", "partition", cut + "'12s'"),
              {"--keep=kept"});
  ASSERT_EQ(result["verdict"], "fail");
  const scenario::Pattern times(R"(\b\d+\.\d+s)");
  const std::string report = text_of(directory_.path("kept/report.md"));
  const std::string failure = findings_of(result, "mistaken").at(0)["text"];
  ASSERT_FALSE(times.all_in(failure).empty());
  for (const std::string_view time : times.all_in(failure)) EXPECT_THAT(report, HasSubstr(std::string(time)));
  EXPECT_EQ(nlohmann::json::parse(text_of(directory_.path("kept/result.json")))["trace_digest"],
            result["trace_digest"]);
}

}  // namespace
}  // namespace hearsay::cli
