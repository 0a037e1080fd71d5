// `hearsay up --control`: a running cluster, asked and changed over HTTP.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using testing::Response;
using Json = nlohmann::json;

/// A cluster of six nodes with a control port. It publishes a version only when a test asks for it.
class Control : public ::testing::Test {
 protected:
  Control()
      : port_(testing::free_ports(7)),
        up_({"up", "--start-port", std::to_string(port_ + 1), "--interval", "10h", "--set",
             "gossip.interval=\"10ms\"", "--control", fmt::format("127.0.0.1:{}", port_), "--control-token",
             "secret"}) {
    up_.wait_for("Starting server 5");
  }

  Response ask(const std::string& method, const std::string& path, const std::string& body = "",
               const std::string& more = "Authorization: Bearer secret\r\n") {
    return testing::ask(port_, testing::request(method, path, body, more));
  }

  Json status() { return Json::parse(ask("GET", "/status").body); }
  std::uint16_t port_of(int node) const { return static_cast<std::uint16_t>(port_ + 1 + node); }

  std::uint16_t port_;
  Process up_;
};

TEST_F(Control, PublishesAtOnce) {
  EXPECT_EQ(Json::parse(ask("POST", "/publish").body)["version"], 1);
  up_.wait_for("Committed version 1 → count = 6\n");
  EXPECT_EQ(status()["versions"], Json::parse(R"({"published": 1, "committed": 1, "lost": 0})"));
}

TEST_F(Control, AFaultThatIsPostedActsAtOnceAndEndsWhenItIsDeleted) {
  const Response added =
      ask("POST", "/faults", R"({"name": "no way", "kind": "drop", "probability": 1, "to": [4]})");
  EXPECT_EQ(added.status, 201) << added.body;
  ask("POST", "/publish");
  up_.wait_for("Received for 1 → count = 5\n");
  EXPECT_GT(Json::parse(ask("GET", "/faults").body)["faults"][0]["evidence"]["hit"], 0);
  EXPECT_EQ(ask("DELETE", "/faults/no%20way").status, 200);
  up_.wait_for("Fault \"no way\" closes\n");
  ask("POST", "/publish");
  up_.wait_for("Committed version 2 → count = 6\n");
  EXPECT_EQ(Json::parse(ask("GET", "/faults").body)["faults"], Json::array());
}

TEST_F(Control, NodesAreKilledAndRestarted) {
  EXPECT_EQ(ask("POST", "/nodes/2/kill").status, 200);
  EXPECT_FALSE(testing::listens(port_of(2)));
  EXPECT_EQ(status()["nodes"]["down"], Json::parse("[2]"));
  EXPECT_EQ(ask("POST", "/nodes/2/kill").status, 409);
  EXPECT_EQ(ask("POST", "/nodes/2/restart").status, 200);
  EXPECT_TRUE(testing::listens(port_of(2)));
}

TEST_F(Control, NodesArePausedAndResumed) {
  EXPECT_EQ(ask("POST", "/nodes/1/pause").status, 200);
  EXPECT_EQ(status()["nodes"]["paused"], Json::parse("[1]"));
  ask("POST", "/publish");
  up_.wait_for("Received for 1 → count = 5\n");
  EXPECT_EQ(ask("POST", "/nodes/1/resume").status, 200);
  up_.wait_for("Committed version 1 → count = 6\n");
}

TEST_F(Control, ANodeThatAFaultHasPausedIsResumed) {
  ask("POST", "/faults", R"({"name": "nap", "kind": "pause", "nodes": "1..2"})");
  while (status()["nodes"]["paused"] != Json::parse("[1, 2]")) continue;
  EXPECT_EQ(ask("POST", "/nodes/1/resume").status, 200);
  EXPECT_EQ(status()["nodes"]["paused"], Json::parse("[2]"));
  EXPECT_EQ(ask("DELETE", "/faults/nap").status, 200);
  EXPECT_EQ(status()["nodes"]["paused"], Json::array());
}

/// Deleting a kill restarts the nodes that it took down.
TEST_F(Control, DeletingAFaultUndoesWhatItDidToNodes) {
  EXPECT_EQ(ask("POST", "/faults", R"({"name": "crash", "kind": "kill", "nodes": [3]})").status, 201);
  while (status()["nodes"]["down"] != Json::parse("[3]")) continue;
  EXPECT_EQ(ask("DELETE", "/faults/crash").status, 200);
  EXPECT_EQ(status()["nodes"]["down"], Json::array());
  EXPECT_TRUE(testing::listens(port_of(3)));
}

TEST_F(Control, ChangingAKillDoesNotKillAgain) {
  ask("POST", "/faults", R"({"name": "crash", "kind": "kill", "nodes": [3], "restart_after": "1us"})");
  while (Json::parse(ask("GET", "/faults").body)["faults"][0]["evidence"]["eligible"] != 1) continue;
  EXPECT_EQ(ask("PATCH", "/faults/crash", R"({"restart_after": "10h"})").status, 200);
  EXPECT_EQ(status()["nodes"]["down"], Json::array());
  EXPECT_EQ(Json::parse(ask("GET", "/faults").body)["faults"][0]["evidence"]["eligible"], 1);
}

TEST_F(Control, AllFaultsAreReplacedAtOnce) {
  const Response replaced = ask("POST", "/faults:replace",
                                R"({"faults": [{"name": "a", "kind": "drop", "probability": 0.1},
                                               {"name": "b", "kind": "delay", "delay": "1ms"}]})");
  EXPECT_EQ(replaced.status, 200) << replaced.body;
  EXPECT_EQ(Json::parse(replaced.body)["faults"].size(), 2U);
}

/// A run that is judged can be watched, but not changed.
TEST(RunOnAPage, ShowsItAndLetsNobodyChangeIt) {
  const Folder directory;
  Process run({"run", directory.write("it.toml", "cluster.nodes = 5\n"), "--page"});
  run.wait_for("/\n");
  const std::string& address = run.errors();
  const auto port = static_cast<std::uint16_t>(std::stoi(address.substr(address.find("127.0.0.1:") + 10)));
  EXPECT_EQ(Json::parse(testing::ask(port, testing::request("GET", "/recording")).body)["controls"], false);
  EXPECT_EQ(testing::ask(port, testing::request("POST", "/publish")).status, 401);
  run.signal(SIGINT);
  EXPECT_EQ(run.wait().exit_code, 130);
}

/// A browser that goes away in the middle changes nothing for the others.
TEST_F(Control, ShowsItsVersionsToBrowsers) {
  EXPECT_THAT(ask("GET", "/").body, ::testing::StartsWith("<!doctype html>"));
  {
    testing::Connection listener(port_);
    listener.send(testing::request("GET", "/events"));
    ask("POST", "/publish");
    up_.wait_for("Committed version 1 → count = 6\n");
  }
  ask("POST", "/publish");
  up_.wait_for("Committed version 2 → count = 6\n");
  Json versions;
  while (versions.size() < 2) versions = Json::parse(ask("GET", "/recording").body)["versions"];
  // Its end stays "open" while a message still carries it, so the page goes by the time of the commit.
  EXPECT_GT(versions[0]["committed_us"], versions[0]["published_us"]);
  EXPECT_EQ(versions[0]["learned"].size(), 6U);
}

TEST_F(Control, WhatIsWrongIsToldAsJson) {
  const Response refused = ask("POST", "/faults", R"({"name": "a", "kind": "drop", "probability": "often"})");
  EXPECT_EQ(refused.status, 400);
  EXPECT_EQ(Json::parse(refused.body)["errors"][0]["where"], "/probability");
  EXPECT_EQ(ask("POST", "/faults", std::string((1 << 20) + 1, ' ')).status, 413);
  EXPECT_EQ(ask("DELETE", "/status").status, 405);
  EXPECT_EQ(ask("GET", "/nothing").status, 404);
}

TEST_F(Control, OnlyWhoKnowsTheTokenChangesAnything) {
  EXPECT_EQ(ask("POST", "/publish", "", "").status, 401);
  EXPECT_EQ(ask("POST", "/publish", "", "Authorization: Bearer wrong\r\n").status, 401);
  EXPECT_EQ(ask("GET", "/status", "", "").status, 200);
  EXPECT_EQ(ask("GET", "/status", "", "Origin: http://evil.example\r\n").status, 403);
  EXPECT_EQ(testing::ask(port_, "GET /status HTTP/1.1\r\nHost: evil.example\r\n\r\n").status, 403);
}

TEST(ControlAtTheStart, AFreePortAndATokenAreMadeUpAndPrinted) {
  Process up({"up", "--start-port", "0", "--control", "127.0.0.1:0"});
  up.wait_for("Starting server 5");
  up.signal(SIGINT);
  const Ended ended = up.wait();
  EXPECT_EQ(ended.exit_code, 0);
  const std::vector<std::string> lines = lines_of(ended.out);
  EXPECT_THAT(lines[0], ::testing::MatchesRegex("Control on http://127.0.0.1:[0-9]+"));
  EXPECT_THAT(lines[1], ::testing::MatchesRegex("Control token [0-9a-f]{32}"));
}

TEST(ControlAtTheStart, BadAddressesAndTokensAreRefused) {
  for (const char* address :
       {"0.0.0.0:9000", "127.0.0.1:65536", "127.0.0.1:", "127.0.0.1:x", "evil.example:80", "-1"})
    EXPECT_EQ(hearsay({"up", "--control=" + std::string(address)}).exit_code, 64) << address;
  EXPECT_EQ(hearsay({"up", "--control", "0", "--control-token", "two words"}).exit_code, 64);
}

TEST(ControlAtTheStart, ItsTokenMayComeFromAFileOrTheEnvironment) {
  const Folder directory;
  const std::string file = directory.write("token", "secret\n");
  const auto lets_in = [](std::vector<std::string> options, const Surroundings& surroundings) {
    const std::uint16_t port = testing::free_ports(1);
    options.insert(options.begin(),
                   {"up", "--start-port", "0", "--interval", "10h", "--control", std::to_string(port)});
    Process up(options, surroundings);
    up.wait_for("Starting server 5");
    return testing::ask(port, testing::request("POST", "/publish", "", "Authorization: Bearer secret\r\n"))
               .status == 200;
  };
  EXPECT_TRUE(lets_in({"--control-token-file", file}, {}));
  EXPECT_TRUE(lets_in({}, {.environment = {"HEARSAY_CONTROL_TOKEN=secret"}}));
  EXPECT_FALSE(lets_in({"--control-token-file", directory.write("other", "else")},
                       {.environment = {"HEARSAY_CONTROL_TOKEN=secret"}}));
  EXPECT_EQ(hearsay({"up", "--control", "0", "--control-token-file", directory.path("none")}).exit_code, 64);
}

TEST(ControlAtTheStart, ATakenPortEndsWith69) {
  const std::uint16_t port = testing::free_ports(1);
  const testing::Descriptor taken = testing::occupy(port);
  const Ended ended = hearsay({"up", "--start-port", "0", "--control", std::to_string(port)});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr(fmt::format("port {} is already in use", port)));
}

}  // namespace
}  // namespace hearsay::cli
