#include "http_nodes/control/api.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "faults/kinds.hpp"
#include "gossip/protocol/protocols.hpp"
#include "metrics/commit_counter.hpp"
#include "scenario/fault_times.hpp"
#include "tests/control/fake_cluster.hpp"

namespace hearsay::control {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;
using Json = nlohmann::json;

scenario::Registry known() {
  scenario::Registry known;
  known.worlds = {"live"};
  known.endless = true;
  for (const faults::Kind& kind : faults::kinds()) known.faults.push_back(kind.known);
  for (const protocol::Kind& protocol : protocol::protocols())
    known.protocols.push_back(protocol.declaration);
  return known;
}

class ApiTest : public ::testing::Test {
 protected:
  ApiTest()
      : scenario_(
            scenario::read_text("[cluster]\nnodes = 6\n[[fault]]\nname = \"bad wifi\"\nkind = \"drop\"\n"
                                "probability = \"10%\"\n",
                                "six.toml", known())),
        cluster_(6),
        api_(scenario_, known(), "secret", cluster_) {}

  Response ask(const std::string& method, const std::string& path, const std::string& body = {}) {
    return api_.answer({.method = method,
                        .path = path,
                        .host = "127.0.0.1:9000",
                        .origin = {},
                        .authorization = "Bearer secret",
                        .body = body});
  }

  Json faults() { return Json::parse(ask("GET", "/faults").body)["faults"]; }

  scenario::Scenario saved() {
    return scenario::read_text(ask("GET", "/scenario").body, "again.toml", known());
  }

  scenario::Scenario scenario_;
  FakeCluster cluster_;
  Api api_;
};

Json first_error(const Response& response) { return Json::parse(response.body)["errors"][0]; }

TEST_F(ApiTest, ShowsTheRulesOfTheScenarioWithTheirEvidence) {
  cluster_.seen = {{.name = "bad wifi", .kind = "drop", .eligible = 100, .hit = 9}};
  EXPECT_EQ(faults(), Json::parse(R"([{"kind": "drop", "name": "bad wifi", "probability": "10%",
                                       "evidence": {"eligible": 100, "hit": 9, "off": false}}])"));
}

TEST_F(ApiTest, AnAddedRuleIsInForceAndOpensNow) {
  cluster_.now = 1'234'567;
  const Response added =
      ask("POST", "/faults", R"({"name": "slow link", "kind": "delay", "delay": "100ms"})");
  EXPECT_EQ(added.status, 201);
  ASSERT_EQ(cluster_.faults.size(), 2U);
  EXPECT_EQ(cluster_.faults[0].name, "bad wifi");
  EXPECT_EQ(cluster_.faults[1].name, "slow link");
  EXPECT_EQ(cluster_.faults[1].window.at, 1'234'567);
  EXPECT_EQ(faults().size(), 2U);
}

/// The answer lists every kind of fault, with its parameters.
TEST_F(ApiTest, TellsWhichFaultsThereAre) {
  const Json kinds = Json::parse(ask("GET", "/kinds").body);
  ASSERT_EQ(kinds.size(), faults::kinds().size() - 13) << "all but those that need programs";
  const auto drop = std::ranges::find(kinds, "drop", [](const Json& kind) { return kind["name"]; });
  std::vector<std::string> names;
  for (const Json& parameter : (*drop)["parameters"]) names.push_back(parameter["name"]);
  EXPECT_THAT(names, ElementsAre("probability", "what", "from", "to", "for"));
}

/// The text is a scenario with the same faults at the same times, so that a run can repeat them.
TEST_F(ApiTest, WritesWhatWasDoneAsAScenario) {
  cluster_.now = 2 * kSecond;
  ask("PATCH", "/faults/bad wifi", R"({"probability": "50%"})");
  cluster_.now = 3 * kSecond;
  ask("POST", "/nodes/3/kill", R"({"state": "keep"})");
  cluster_.now = 5 * kSecond;
  ask("POST", "/nodes/3/restart");
  cluster_.now = 6 * kSecond;
  ask("DELETE", "/faults/bad wifi");
  cluster_.on_schedule = 6;
  ask("POST", "/publish");
  const std::string text = ask("GET", "/scenario").body;
  EXPECT_THAT(text, HasSubstr("versions = 7\n")) << "with the one that was published by hand";
  const scenario::Scenario again = scenario::read_text(text, "again.toml", known());
  EXPECT_THAT(again.publish.extra, ElementsAre(6 * kSecond));
  ASSERT_THAT(scenario::names(again.faults), ElementsAre("bad wifi", "bad wifi 2", "kill node 3"));
  EXPECT_EQ(again.faults[0].window, (scenario::Window{0, 2 * kSecond}));
  EXPECT_EQ(again.faults[0].get<double>("probability"), 0.1);
  EXPECT_EQ(again.faults[1].window, (scenario::Window{2 * kSecond, 4 * kSecond}));
  EXPECT_EQ(again.faults[1].get<double>("probability"), 0.5);
  EXPECT_EQ(again.faults[2].window.at, 3 * kSecond);
  EXPECT_EQ(scenario::longest_downtime(again.faults[2]), 2 * kSecond);
  EXPECT_EQ(again.faults[2].get<std::string>("state"), "keep");
}

/// A change or the end of a fault moves none of its other openings.
TEST_F(ApiTest, WritesTheOpeningsThatThereWere) {
  using scenario::Window;
  ask("POST", "/faults",
      R"({"name": "once", "kind": "drop", "probability": "10%", "at": "5s", "for": "60s"})");
  ask("POST", "/faults",
      R"({"name": "often", "kind": "drop", "probability": "10%", "at": "10s", "for": "2s", "every": "10s"})");
  cluster_.now = 31 * kSecond;
  ask("PATCH", "/faults/once", R"({"probability": "50%"})");
  ask("PATCH", "/faults/often", R"({"probability": "50%"})");
  cluster_.now = 40 * kSecond;
  cluster_.on_schedule = 60;
  const scenario::Scenario again = saved();
  std::map<std::string, Window> windows;
  for (const scenario::Fault& fault : again.faults) windows.emplace(fault.name, fault.window);
  windows.erase("bad wifi");
  EXPECT_THAT(windows, ElementsAre(Pair("often", Window{10 * kSecond, 2 * kSecond}),
                                   Pair("often 2", Window{20 * kSecond, 2 * kSecond}),
                                   Pair("often 3", Window{30 * kSecond, kSecond}),
                                   Pair("often 4", Window{31 * kSecond, kSecond}),
                                   Pair("often 5", Window{40 * kSecond, 2 * kSecond, 10 * kSecond}),
                                   Pair("once", Window{5 * kSecond, 26 * kSecond}),
                                   Pair("once 2", Window{31 * kSecond, 34 * kSecond})));
}

TEST_F(ApiTest, WritesTheOutagesThatThereWereOnceSomebodyInterferes) {
  ask("DELETE", "/faults/bad wifi");
  ask("POST", "/faults", R"({"name": "crash", "kind": "kill", "nodes": {"count": 3}, "at": "1s"})");
  ask("POST", "/faults", R"({"name": "nap", "kind": "pause", "nodes": 3, "for": "5s", "every": "10s"})");
  cluster_.now = kSecond;
  for (const NodeId node : {4U, 1U, 2U}) cluster_.kill(node, true);
  EXPECT_THAT(scenario::names(saved().faults), ElementsAre("crash", "nap"));
  cluster_.now = 4 * kSecond;
  ask("POST", "/nodes/2/restart");
  const scenario::Scenario again = saved();
  ASSERT_THAT(scenario::names(again.faults), ElementsAre("nap", "kill node 2", "kill 2 nodes"));
  EXPECT_EQ(scenario::longest_downtime(again.faults[1]), 3 * kSecond);
  EXPECT_FALSE(again.faults[2].has("restart_after"));
  EXPECT_THAT(ask("GET", "/scenario").body, HasSubstr("nodes = [1, 4]\n"));
}

TEST_F(ApiTest, AChangedFaultKeepsTheNodesThatItDrew) {
  ask("POST", "/faults:replace",
      R"({"faults": [{"name": "cut", "kind": "partition", "between": [{"count": 2}, "*"],
                      "for": "1s", "every": "2s"}]})");
  const scenario::Fault cut = cluster_.faults.at(0);
  cluster_.now = 9 * kSecond;
  ask("DELETE", "/faults/cut");
  const scenario::Scenario again = saved();
  ASSERT_EQ(again.faults.size(), 5U);
  for (std::size_t k = 0; k < 5; ++k)
    EXPECT_EQ(faults::sides_of(again.faults[k], again.seed, 6), faults::sides_of(cut, scenario_.seed, 6, k));
}

TEST_F(ApiTest, TheScenarioReachesTheLastChangeAndHasNoFaultThatHasNotBegun) {
  ask("POST", "/faults", R"({"name": "later", "kind": "drop", "probability": 0.1, "at": "1h"})");
  cluster_.on_schedule = 2;
  cluster_.now = kMinute;
  EXPECT_THAT(saved().publish.extra, IsEmpty());
  ask("POST", "/nodes/2/kill");
  const scenario::Scenario again = saved();
  EXPECT_THAT(scenario::names(again.faults), ElementsAre("bad wifi", "kill node 2"));
  EXPECT_THAT(again.publish.extra, ElementsAre(kMinute));
}

TEST(ExtraVersions, ComeBetweenThoseOnSchedule) {
  const scenario::PublishConfig publish = {.interval = 10, .extra = {3, 10, 25}};
  std::vector<Tick> times;
  for (std::uint64_t number = 1; number <= 7; ++number) times.push_back(publish.time_of(number));
  EXPECT_THAT(times, ElementsAre(3, 10, 10, 20, 25, 30, 40));
}

TEST_F(ApiTest, AScenarioWithTooManyFaultsIsRefused) {
  ask("POST", "/faults",
      R"({"name": "often", "kind": "drop", "probability": "10%", "for": "5ms", "every": "10ms"})");
  cluster_.now = 10 * kSecond;
  ask("DELETE", "/faults/often");
  EXPECT_EQ(ask("GET", "/scenario").status, 507);
}

TEST_F(ApiTest, WritesWhatWasDoneToEachNode) {
  for (const char* const verb : {"pause", "kill", "resume"}) {
    cluster_.now += kSecond;
    ask("POST", std::string("/nodes/3/") + verb);
  }
  const scenario::Scenario again = saved();
  EXPECT_EQ(again.faults.at(2).window, (scenario::Window{kSecond, 2 * kSecond})) << "the pause";
  EXPECT_FALSE(again.faults.at(1).has("restart_after")) << "the kill";
}

TEST_F(ApiTest, AChangeReplacesValuesAndRemovesKeys) {
  ask("PATCH", "/faults/bad wifi", R"({"to": {"count": 2}, "for": "10s"})");
  EXPECT_EQ(ask("PATCH", "/faults/bad wifi", R"({"to": {"share": "50%"}, "for": null})").status, 200);
  EXPECT_EQ(faults()[0]["to"], Json::parse(R"({"share": "50%"})"));
  EXPECT_FALSE(faults()[0].contains("for"));
}

TEST_F(ApiTest, TellsItsFiguresToPrometheus) {
  cluster_.seen = {{.name = "bad wifi", .kind = "drop", .eligible = 100, .hit = 9}};
  const std::string text = ask("GET", "/metrics").body;
  EXPECT_THAT(text, HasSubstr("hearsay_fault_hits_total{fault=\"bad wifi\"} 9\n"));
  EXPECT_THAT(text, HasSubstr("hearsay_nodes{state=\"all\"} 6\n"));
  EXPECT_THAT(text, HasSubstr("# TYPE hearsay_messages_in_flight gauge\n"));
  EXPECT_THAT(text, HasSubstr("hearsay_messages_total{fate=\"sent\"}"));
  EXPECT_EQ(text.find("fate=\"in_flight\""), std::string::npos);
  EXPECT_TRUE(text.ends_with("# EOF\n"));
}

TEST_F(ApiTest, HasNoLatencyBeforeTheFirstCommit) {
  EXPECT_EQ(Json::parse(ask("GET", "/status").body)["commit_latency_ms"],
            Json::parse(R"({"min": null, "p50": null, "p90": null, "p99": null, "max": null})"));
  EXPECT_THAT(ask("GET", "/metrics").body, HasSubstr("hearsay_commit_latency_seconds_count 0\n"));
}

TEST_F(ApiTest, TellsTheCommitLatency) {
  metrics::CommitCounter ledger(1, metrics::RequiredNodes::every_node, 5 * kSecond);
  ledger.open(1, 0);  // misses its deadline
  ledger.record_delivery(ledger.open(2, 0), 0, kSecond);
  ledger.settle(ledger.open(3, 0), kSecond);  // dies out
  const VersionIndex slow = ledger.open(4, kSecond);
  cluster_.measured.update(ledger, kSecond);
  EXPECT_EQ(cluster_.measured.lost(), 1U);
  ledger.record_delivery(ledger.open(5, kSecond), 0, kSecond + 2'500);
  ledger.record_delivery(slow, 0, kSecond + 2'501);
  ledger.open(6, 2 * kSecond);  // is still on its way
  cluster_.measured.update(ledger, 6 * kSecond);

  const Json status = Json::parse(ask("GET", "/status").body);
  EXPECT_EQ(status["versions"]["lost"], 2);
  EXPECT_EQ(status["commit_latency_ms"],
            Json::parse(R"({"min": 2.5, "p50": 1000, "p90": null, "p99": null, "max": null})"));
  const std::string text = ask("GET", "/metrics").body;
  EXPECT_THAT(text, HasSubstr("hearsay_versions_total{state=\"lost\"} 2\n"));
  for (const std::string line :
       {R"(bucket{le="0.001"} 0)", R"(bucket{le="0.0025"} 1)", R"(bucket{le="0.5"} 2)",
        R"(bucket{le="1.0"} 3)", R"(bucket{le="+Inf"} 3)", "sum 1.005001", "count 3"})
    EXPECT_THAT(text, HasSubstr("hearsay_commit_latency_seconds_" + line + "\n"));
}

TEST_F(ApiTest, AChangeKeepsTheOtherKeys) {
  EXPECT_EQ(ask("PATCH", "/faults/bad wifi", R"({"probability": 0.5, "to": [1, 2]})").status, 200);
  EXPECT_EQ(cluster_.faults[0].get<double>("probability"), 0.5);
  EXPECT_EQ(faults()[0]["to"], Json::parse("[1, 2]"));
  EXPECT_EQ(faults()[0]["kind"], "drop");
}

TEST_F(ApiTest, ARemovedRuleIsGone) {
  EXPECT_EQ(ask("DELETE", "/faults/bad wifi").status, 200);
  EXPECT_THAT(cluster_.faults, IsEmpty());
  EXPECT_EQ(ask("DELETE", "/faults/bad wifi").status, 404);
}

TEST_F(ApiTest, AllRulesAreReplacedAtOnceOrNotAtAll) {
  const Response wrong = ask("POST", "/faults:replace",
                             R"({"faults": [{"name": "a", "kind": "drop", "probability": 0.1},
                                            {"name": "b", "kind": "drop", "probability": 2}]})");
  EXPECT_EQ(wrong.status, 400);
  EXPECT_EQ(cluster_.replaced, 0);
  EXPECT_EQ(faults()[0]["name"], "bad wifi");
  EXPECT_EQ(ask("POST", "/faults:replace", R"({"faults": []})").status, 200);
  EXPECT_THAT(faults(), IsEmpty());
}

TEST_F(ApiTest, WhatIsWrongIsToldWithItsPlaceAndWhatIsAllowed) {
  const Response response = ask("POST", "/faults", R"({"name": "x", "kind": "drop", "probability": "130%"})");
  EXPECT_EQ(response.status, 400);
  EXPECT_EQ(first_error(response)["where"], "/probability");
  EXPECT_THAT(first_error(response)["what"], HasSubstr("\"probability\" in fault \"x\" must be"));
  EXPECT_THAT(first_error(response)["allowed"], HasSubstr("30%"));
}

TEST_F(ApiTest, EveryRefusalOfAFaultSaysWhereAndWhatIsAllowed) {
  for (const char* rule : {
           R"("kind": "drop", "ramp": 3)",
           R"("kind": "drop", "probability": 0.1, "ramp": {"from": 0, "to": 1, "over": "1s"})",
           R"("kind": "partition", "between": [0, 1], "from": 2)",
           R"("kind": "partition", "between": [0, 1], "ramp": 3)",
           R"("kind": "kill", "nodes": 0, "to": 2)",
           R"("kind": "kill", "nodes": 0, "for": "1s")",
           R"("kind": "kill", "nodes": 0, "every": "1us")",
           R"("kind": "drop", "probability": 0.1, "for": "1s", "until": "9h")",
           R"("kind": "drop", "probability": 0.1, "at": "2s", "until": "1s")",
           R"("kind": "drop", "probability": 0.1, "every": "1s")",
           R"("kind": "drop", "probability": 0.1, "for": "2s", "every": "1s")",
           R"("kind": "delay", "delay": "2h")",
           R"("kind": "throttle")",
           R"("kind": "throttle", "rate": 1, "bytes": 1)",
           R"("kind": "reorder", "probability": 0.1, "behind": 1, "at_most": "0s")",
           R"("kind": "reorder", "probability": 0.1, "delay": "1s", "at_most": "1s")",
           R"("kind": "reorder", "probability": 0.1, "delay": "1s", "scope": "all")",
           R"("kind": "burst", "probability": 0.1)",
           R"("kind": "burst", "probability": 0.9, "burst_length": 2)",
           R"("kind": "burst", "p": 0.1, "r": 0.1, "burst_length": 2)",
           R"("kind": "duplicate", "probability": 0.1, "copies": 1001)",
       }) {
    const Response response = ask("POST", "/faults", std::string(R"({"name": "x", )") + rule + "}");
    ASSERT_EQ(response.status, 400) << rule;
    const Json answer = Json::parse(response.body);
    for (const Json& error : answer["errors"])
      for (const char* key : {"what", "where", "allowed"}) EXPECT_NE(error[key], "") << rule << error;
  }
  EXPECT_EQ(cluster_.replaced, 0);
}

TEST_F(ApiTest, AFaultAsAWholeIsWrongAtItsPlaceInTheBody) {
  EXPECT_EQ(first_error(ask("POST", "/faults", R"({"name": "x", "kind": "throttle"})"))["where"], "/");
  EXPECT_EQ(first_error(ask("PATCH", "/faults/bad wifi", R"({"kind": "kill"})"))["where"], "/");
  EXPECT_EQ(first_error(ask("POST", "/faults:replace",
                            R"({"faults": [{"name": "a", "kind": "drop", "probability": 0.1},
                                           {"name": "b", "kind": "throttle"}]})"))["where"],
            "/faults/1");
}

TEST_F(ApiTest, MisspeltKeysAreTold) {
  EXPECT_THAT(
      first_error(ask("POST", "/faults", R"({"name": "x", "kind": "drop", "probabilty": 0.1})"))["what"],
      HasSubstr("did you mean \"probability\"?"));
  EXPECT_EQ(cluster_.replaced, 0);
}

TEST_F(ApiTest, TakenNamesAreTold) {
  const auto expect_taken = [](const Response& response, const std::string& name) {
    EXPECT_EQ(response.status, 400);
    EXPECT_EQ(first_error(response)["where"], "/name");
    EXPECT_EQ(first_error(response)["what"], "another fault is called \"" + name + "\" already");
  };
  expect_taken(ask("POST", "/faults", R"({"name": "bad wifi", "kind": "drop", "probability": 0.1})"),
               "bad wifi");
  EXPECT_EQ(ask("POST", "/faults", R"({"name": "b", "kind": "drop", "probability": 0.1})").status, 201);
  expect_taken(ask("PATCH", "/faults/bad wifi", R"({"name": "b"})"), "b");
  expect_taken(ask("PATCH", "/faults/b", R"({"name": "bad wifi"})"), "bad wifi");
  EXPECT_EQ(cluster_.replaced, 1);
  EXPECT_EQ(ask("PATCH", "/faults/b", R"({"name": "b"})").status, 200);
  EXPECT_EQ(ask("PATCH", "/faults/b", R"({"name": "c"})").status, 200);
}

TEST_F(ApiTest, OfTwoThatTakeOneNameTheFirstIsPointedTo) {
  const Response response = ask("POST", "/faults:replace",
                                R"({"faults": [{"name": "a", "kind": "drop", "probability": 0.1},
                                               {"name": "a", "kind": "drop", "probability": 0.1}]})");
  EXPECT_EQ(first_error(response)["where"], "/faults/1/name");
  EXPECT_EQ(first_error(response)["what"], "a second fault is called \"a\"; the first is at /faults/0/name");
}

TEST_F(ApiTest, JsonThatIsNoneOrNoObjectIsRefused) {
  for (const char* body :
       {"", "{", "[]", "3", "\"x\"", "null", R"({"a": null})", R"({"name": "a", "name": "b"})"})
    EXPECT_EQ(ask("POST", "/faults", body).status, 400) << body;
  EXPECT_EQ(ask("POST", "/faults", std::string(100, '[') + std::string(100, ']')).status, 400);
  EXPECT_EQ(cluster_.replaced, 0);
}

/// Values that are not JSON, or that no key accepts, as written in a body.
std::vector<std::string> nasty_values() {
  const std::string deep(1000, '[');
  return {"1e999",
          "-1e999",
          "[1e999]",
          "1e308",
          "18446744073709551615",
          "18446744073709551616",
          "-9223372036854775809",
          std::string(10'000, '9'),
          "NaN",
          "Infinity",
          "0x10",
          "01",
          "+1",
          ".5",
          "null",
          "{}",
          "[]",
          "[[[[1]]]]",
          R"({"a": 1, "a": 2})",
          deep,
          deep + std::string(1000, ']'),
          R"("\u0000")",
          R"("30%\u0000")",
          R"("1s\u0000")",
          R"("\ud800")",
          R"("\x41")",
          std::string("\"a\0b\"", 5),
          "\"\xff\"",
          "\"\xc0\xaf\"",
          "\"\xed\xa0\x80\"",
          "\"open"};
}

TEST_F(ApiTest, NastyValuesOfAnyKeyAreToldWithTheirPlace) {
  for (const std::string& value : nasty_values())
    for (const char* key : {"name", "kind", "probability", "from", "at", "limit", "ramp", "unheard of"}) {
      const std::string body = "{\"" + std::string(key) + "\": " + value + "}";
      if (value != "null") {  // that removes a key
        const Response response = ask("PATCH", "/faults/bad wifi", body);
        ASSERT_EQ(response.status, 400) << body;
        for (const char* part : {"what", "where", "allowed"})
          EXPECT_NE(first_error(response)[part], "") << body << response.body;
      }
      EXPECT_EQ(ask("POST", "/faults", body).status, 400) << body;
      EXPECT_EQ(ask("POST", "/nodes/3/kill", body).status, 400) << body;
    }
  EXPECT_EQ(cluster_.replaced, 0);
  EXPECT_THAT(cluster_.down, IsEmpty());
}

TEST_F(ApiTest, ANumberThatIsTooLargeIsToldInWordsOfOurOwn) {
  const Response response = ask("POST", "/faults", R"({"name": "a", "kind": "drop", "probability": 1e999})");
  EXPECT_EQ(response.status, 400);
  EXPECT_EQ(first_error(response)["what"], "holds a number that is too large");
}

TEST_F(ApiTest, NodesAreKilledRestartedPausedAndResumed) {
  EXPECT_EQ(ask("POST", "/nodes/3/kill").status, 200);
  EXPECT_TRUE(cluster_.wiped);
  EXPECT_EQ(ask("POST", "/nodes/3/kill").status, 409);
  EXPECT_EQ(ask("POST", "/nodes/4/kill", R"({"state": "keep"})").status, 200);
  EXPECT_FALSE(cluster_.wiped);
  EXPECT_THAT(cluster_.down, ElementsAre(3, 4));
  EXPECT_EQ(ask("POST", "/nodes/3/restart").status, 200);
  EXPECT_EQ(ask("POST", "/nodes/0/pause").status, 200);
  EXPECT_THAT(cluster_.paused, ElementsAre(0));
  EXPECT_EQ(ask("POST", "/nodes/0/resume").status, 200);
  EXPECT_THAT(cluster_.paused, IsEmpty());
}

TEST_F(ApiTest, NodesAndVerbsThatAreNoneAreTold) {
  for (const char* path : {"/nodes/6/kill", "/nodes/-1/kill", "/nodes/3x/kill", "/nodes//kill",
                           "/nodes/99999999999/kill", "/nodes/3/explode", "/nodes/3", "/nodes", "/", "/x"})
    EXPECT_EQ(ask("POST", path).status, 404) << path;
  EXPECT_EQ(ask("POST", "/nodes/3/kill", R"({"state": "lose"})").status, 400);
  EXPECT_EQ(ask("POST", "/nodes/3/kill", R"({"how": "hard"})").status, 400);
  EXPECT_THAT(cluster_.down, IsEmpty());
}

TEST_F(ApiTest, WhatTakesNoParametersRefusesThem) {
  for (const char* path : {"/nodes/3/pause", "/nodes/3/resume", "/nodes/3/restart", "/publish"}) {
    EXPECT_EQ(ask("POST", path, "nonsense").status, 400) << path;
    const Response response = ask("POST", path, R"({"state": "keep"})");
    EXPECT_EQ(response.status, 400) << path;
    EXPECT_EQ(first_error(response)["where"], "/state");
    EXPECT_EQ(first_error(response)["allowed"], "no body, or {}");
  }
  EXPECT_THAT(cluster_.paused, IsEmpty());
  EXPECT_EQ(cluster_.published, 0U);
  EXPECT_EQ(ask("POST", "/nodes/3/pause", "{}").status, 200);
}

TEST_F(ApiTest, PublishesTheNextVersion) {
  EXPECT_EQ(Json::parse(ask("POST", "/publish").body)["version"], 1);
  cluster_.full = true;
  EXPECT_EQ(ask("POST", "/publish").status, 507);
}

TEST_F(ApiTest, TellsTheStatus) {
  cluster_.down = {2};
  cluster_.now = 2500;
  const Json status = Json::parse(ask("GET", "/status").body);
  EXPECT_EQ(status["now_ms"], 2.5);
  EXPECT_EQ(status["nodes"], Json::parse(R"({"count": 6, "down": [2], "paused": []})"));
}

TEST_F(ApiTest, OtherMethodsAreRefusedWithWhatIsAllowed) {
  EXPECT_EQ(ask("DELETE", "/status").status, 405);
  EXPECT_EQ(ask("DELETE", "/status").allow, "GET, HEAD");
  EXPECT_EQ(ask("PUT", "/faults").allow, "GET, HEAD, POST");
  EXPECT_EQ(ask("GET", "/faults/bad wifi").allow, "PATCH, DELETE");
}

TEST_F(ApiTest, HeadIsAnsweredAsGetIs) {
  for (const char* path : {"/status", "/faults", "/nothing"}) {
    EXPECT_EQ(ask("HEAD", path).status, ask("GET", path).status) << path;
    EXPECT_EQ(ask("HEAD", path).body, ask("GET", path).body) << path;
  }
}

TEST_F(ApiTest, ABodyMayHaveItsLimitAndNoMore) {
  EXPECT_EQ(ask("POST", "/nodes/3/pause", "{}" + std::string(kMaxBody - 2, ' ')).status, 200);
  const Response refused = ask("POST", "/nodes/3/resume", "{}" + std::string(kMaxBody - 1, ' '));
  EXPECT_EQ(refused.status, 413);
  EXPECT_EQ(first_error(refused)["allowed"], "at most 1048576 bytes");
  EXPECT_THAT(cluster_.paused, ElementsAre(3));
}

TEST_F(ApiTest, NamesAreTakenWithAllTheirBytes) {
  const std::string name("/faults/bad wifi\0x", 18);
  EXPECT_EQ(ask("PATCH", name, R"({"probability": 0.5})").status, 404);
  EXPECT_EQ(first_error(ask("DELETE", name))["where"], std::string("bad wifi\0x", 10));
  EXPECT_EQ(ask("POST", std::string("/nodes/3\0/kill", 14)).status, 404);
  EXPECT_EQ(cluster_.replaced, 0);
}

TEST_F(ApiTest, ChangesNeedTheToken) {
  Request request = {.method = "POST", .path = "/publish", .host = "localhost:9000"};
  for (const char* authorization : {"", "secret", "Bearer secreT", "Bearer secret ", "Basic secret"}) {
    request.authorization = authorization;
    EXPECT_EQ(api_.answer(request).status, 401) << authorization;
  }
  EXPECT_EQ(cluster_.published, 0U);
  request.method = "GET";
  request.path = "/status";
  EXPECT_EQ(api_.answer(request).status, 200);
}

TEST_F(ApiTest, ForeignHostsAndOriginsMayAskForNothing) {
  Request request = {.method = "GET", .path = "/status", .authorization = "Bearer secret"};
  for (const char* host :
       {"", "evil.example", "127.evil.example", "localhost.evil.example:80", "10.0.0.1:9000"}) {
    request.host = host;
    EXPECT_EQ(api_.answer(request).status, 403) << host;
  }
  request.host = "[::1]:9000";
  EXPECT_EQ(api_.answer(request).status, 200);
  for (const char* origin : {"http://evil.example", "null", "https://[::1]:9000", "http://[::1]:9001"}) {
    request.origin = origin;
    EXPECT_EQ(api_.answer(request).status, 403) << origin;
  }
  request.origin = "http://[::1]:9000";
  EXPECT_EQ(api_.answer(request).status, 200);
}

TEST(Tokens, AreLongAndNeverTheSame) {
  EXPECT_EQ(make_token().size(), 32U);
  EXPECT_NE(make_token(), make_token());
}

TEST_F(ApiTest, TheScenarioKeepsARampAndALongName) {
  const std::string name(64, 'x');
  ask("POST", "/faults",
      R"({"name": ")" + name + R"(", "kind": "drop", "ramp": {"from": "0%", "to": "100%", "over": "4s"}})");
  cluster_.now = kSecond;
  ask("PATCH", "/faults/" + name, R"({"to": "0..1"})");
  const scenario::Scenario again = saved();
  EXPECT_EQ(again.faults.back().ramp, (scenario::Ramp{"probability", 0.25, 1, 3 * kSecond}));
}

}  // namespace
}  // namespace hearsay::control
