// The data of a page must agree with what the run measured.

#include "report/page/recording.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <string>

#include "base/secret_mask.hpp"
#include "faults/kinds.hpp"
#include "gossip/protocol/protocols.hpp"
#include "metrics/run_log.hpp"
#include "report/page/feed.hpp"
#include "report/page/file.hpp"
#include "report/page/traffic.hpp"
#include "scenario/reader.hpp"
#include "sim/simulation.hpp"

namespace hearsay::page {
namespace {

using Json = nlohmann::json;
using ::testing::ElementsAre;

scenario::Scenario read(const std::string& text) {
  scenario::Registry known;
  known.worlds = {"live", "sim"};
  for (const protocol::Kind& kind : protocol::protocols()) known.protocols.push_back(kind.declaration);
  for (const faults::Kind& kind : faults::kinds()) known.faults.push_back(kind.known);
  return scenario::read_text("world = \"sim\"\n" + text, "it.toml", known, {});
}

/// A simulated run, and what the page shows of it.
struct Shown {
  explicit Shown(const std::string& text) : scenario(read(text)) {
    engine::Observer nobody;
    Recorder recorder(nobody, scenario);
    outcome = sim::run(scenario, recorder);
    const report::Result result = {scenario, outcome, verdict::evaluate(scenario, outcome, 1)};
    recording = Json::parse(recording_of(result, outcome, recorder, {}));
  }

  scenario::Scenario scenario;
  metrics::Outcome outcome;
  Json recording;
};

std::string split(int nodes) {
  return "cluster.nodes = " + std::to_string(nodes) + R"(
name = "<script>alert(1)</script>"
gossip.rounds = 3
publish.versions = 30
[[fault]]
name = "bad wifi"
kind = "drop"
probability = "40%"
[[fault]]
name = "split"
kind = "partition"
between = ["0..9", "*"]
at = "5s"
for = "4s"
)";
}

/// Each node is two letters. The first two stand for the initiator.
std::vector<int> nodes_of(const Json& column) {
  const auto letters = column.get<std::string>();
  std::vector<int> nodes;
  for (std::size_t i = 0; i < letters.size(); i += 2)
    nodes.push_back((letters[i] - '0') * 40 + letters[i + 1] - '0' - 1);
  return nodes;
}

/// For each fault, how many messages it dropped on their way to nodes that never learned the version.
std::map<std::size_t, std::uint64_t> taken_in_vain(const Json& version) {
  const auto learned = version["learned"].get<std::vector<Tick>>();
  std::map<std::size_t, std::uint64_t> taken;
  const std::vector<int> receivers = nodes_of(version["losses"][2]);
  for (std::size_t i = 0; i < receivers.size(); ++i)
    if (learned.at(static_cast<std::size_t>(receivers[i])) == -1)
      ++taken[version["losses"][3][i].get<std::size_t>()];
  for (const Json& unshown : version["unshown"])
    for (std::size_t node = 0; node < learned.size(); ++node)
      if (learned[node] == -1) taken[unshown[0].get<std::size_t>()] += unshown[1][node].get<std::uint64_t>();
  return taken;
}

TEST(Recording, HasEveryVersionAsTheRunEndedIt) {
  const Shown shown(split(20));
  ASSERT_EQ(shown.recording["versions"].size(), 30U);
  for (std::size_t i = 0; i < 30; ++i) {
    const Json& version = shown.recording["versions"][i];
    const metrics::VersionRecord& record = shown.outcome.versions[i];
    const auto learned = version["learned"].get<std::vector<Tick>>();
    EXPECT_EQ(version["end"], record.end == metrics::VersionEnd::lost ? "lost" : "committed");
    EXPECT_EQ(20 - std::ranges::count(learned, -1), record.holding);
    const Tick last = std::ranges::max(learned);
    EXPECT_EQ(last, (record.last_learned - record.published) / shown.recording["tick_us"].get<Tick>());
  }
}

TEST(Recording, HasTheQuantilesOfCommitLatency) {
  const Shown shown(split(20));
  const Json& quantiles = shown.recording["commit_latency_us"];
  EXPECT_EQ(quantiles["p50"], metrics::latency(metrics::summarize(shown.outcome), 0.5).value_or(-1));
  EXPECT_TRUE(quantiles["p99"].is_null()) << "it falls on a lost version";
  EXPECT_EQ(shown.recording["runs"], 1);
}

/// The page explains a loss by the same messages as the run does, even if there are too many to draw them
/// all.
TEST(Recording, CountsTheMessagesThatWouldHaveSavedAVersion) {
  for (const int nodes : {20, 400}) {
    const Shown shown(split(nodes));
    std::uint64_t lost = 0;
    for (std::size_t i = 0; i < 30; ++i) {
      const auto taken = taken_in_vain(shown.recording["versions"][i]);
      for (const metrics::DroppedMessages& by : shown.outcome.versions[i].dropped) {
        EXPECT_EQ(taken.at(by.fault), by.messages);
        ++lost;
      }
    }
    EXPECT_GT(lost, 0U) << "no version was lost: this shows nothing";
    EXPECT_EQ(shown.recording["versions"][0]["unshown"].empty(), nodes == 20);
  }
}

TEST(Recording, KnowsTheSidesOfAPartition) {
  const Json fault = Shown(split(20)).recording["faults"][1];
  ASSERT_EQ(fault["sides"].size(), 1U);
  EXPECT_THAT(fault["sides"][0][0], ElementsAre(0, 1, 2, 3, 4, 5, 6, 7, 8, 9));
  EXPECT_THAT(fault["sides"][0][1], ElementsAre(10, 11, 12, 13, 14, 15, 16, 17, 18, 19));
  EXPECT_EQ(fault["windows"], Json::parse("[[5000000, 9000000]]"));
}

/// A fault may open any number of times. The recording has the last thousand windows.
TEST(Recording, HasTheLastWindowsOfAFault) {
  const Json recording = Shown(R"(
cluster.nodes = 5
publish.versions = 3
[[fault]]
name = "blinks"
kind = "drop"
probability = "1%"
every = "1ms"
for = "500us"
)")
                             .recording;
  const Json& windows = recording["faults"][0]["windows"];
  const Tick end = recording["duration_us"].get<Tick>();
  ASSERT_EQ(windows.size(), 1'000U);
  EXPECT_GT(windows.back()[0].get<Tick>(), end - kMillisecond);
  EXPECT_LE(windows.back()[0].get<Tick>(), end);
}

TEST(Recording, ShowsVeryManyNodesAsShares) {
  const Json recording = Shown("cluster.nodes = 50_000\npublish.versions = 1\n").recording;
  const auto learned = recording["versions"][0]["learned"].get<std::vector<Tick>>();
  EXPECT_EQ(recording["weight"], 50);
  EXPECT_EQ(learned.size(), 1'000U);
  EXPECT_TRUE(std::ranges::is_sorted(learned));
  EXPECT_GE(learned.front(), 0);
}

/// Ten versions must take less than 87.5 KB. So a report of 1,000 nodes and 100 versions has about 1 MB, of
/// which the page itself takes a fifth. At this loss, most messages are lost on their way to nodes that
/// still need them.
TEST(Recording, IsSmall) {
  const Shown shown(R"(
cluster.nodes = 1_000
publish.versions = 10
gossip.protocol = "rumor"
[[fault]]
name = "bad wifi"
kind = "drop"
probability = "80%"
)");
  EXPECT_GT(shown.recording["versions"][0]["losses"][0].size(), 300U);
  EXPECT_LT(file_with(shown.recording.dump()).size() - file_with("").size(), 87'500U);
}

/// A cluster may run for ever. Its page begins with the last versions, and with the values that nodes still
/// serve.
TEST(Feed, KeepsTheLastValueOfEachKey) {
  const scenario::Scenario scenario = read(R"(
cluster.nodes = 5
[publish]
versions = 400
entries = 1
keys = 60
)");
  engine::Observer nobody;
  Recorder recorder(nobody, scenario);
  const metrics::Outcome outcome = sim::run(scenario, recorder);
  Feed feed(scenario, recorder, true);
  std::map<std::string, Version> last;
  for (const metrics::VersionRecord& record : outcome.versions) {
    EXPECT_TRUE(feed.has_news(record, true, record.published));
    EXPECT_FALSE(feed.has_news(record, true, record.published + kMinute)) << "nothing happened since";
    last[record.write->entries[0].key] = record.version;
  }
  std::set<Version> kept;
  const Json recording = Json::parse(feed.recording({}));
  for (const Json& version : recording["versions"]) kept.insert(version["version"].get<Version>());
  EXPECT_EQ(kept.size(), 100U);
  ASSERT_EQ(last.size(), 60U);
  for (const auto& [key, version] : last) EXPECT_TRUE(kept.contains(version)) << key;
}

/// Otherwise the page could not tell that a version was lost because a node forgot it.
TEST(Feed, SaysWhichNodesForgotAll) {
  const scenario::Scenario scenario = read(R"(
cluster.nodes = 5
publish.versions = 1
[[fault]]
name = "crash"
kind = "kill"
nodes = 2
at = "1500ms"
restart_after = "100ms"
)");
  engine::Observer nobody;
  Recorder recorder(nobody, scenario);
  const metrics::Outcome outcome = sim::run(scenario, recorder);
  Feed feed(scenario, recorder, true);
  EXPECT_TRUE(feed.have_nodes_news());
  EXPECT_FALSE(feed.have_nodes_news());
  const Json events = Json::parse(R"([[1500000, 2, "down"], [1500000, 2, "wiped"], [1600000, 2, "up"]])");
  EXPECT_EQ(Json::parse(feed.node_events()), events);
  EXPECT_EQ(Json::parse(feed.recording({.at = kMinute, .hits = {{}}}))["node_events"], events);
}

/// A version that will be lost settles only at its deadline. The page must not wait for that.
TEST(Feed, ShowsAVersionBeforeItSettles) {
  const scenario::Scenario scenario =
      read("cluster.nodes = 5\npublish = { versions = 5, interval = \"1s\" }\n");
  engine::Observer nobody;
  Recorder recorder(nobody, scenario);
  const metrics::Outcome outcome = sim::run(scenario, recorder);
  Feed feed(scenario, recorder, true);
  const Json open = Json::parse(feed.status({}))["open"];
  EXPECT_EQ(open["version"], 5);
  EXPECT_EQ(open["published_us"], outcome.versions[4].published);
  metrics::VersionRecord last = {.version = 5, .published = outcome.versions[4].published};
  EXPECT_FALSE(feed.has_news(last, false, 0));
  last.end = metrics::VersionEnd::lost;
  EXPECT_TRUE(feed.has_news(last, false, 0)) << "its deadline has passed";
  EXPECT_FALSE(feed.has_news(last, false, kMinute));
  for (const metrics::VersionRecord& record : outcome.versions) feed.has_news(record, true, kMinute);
  EXPECT_TRUE(Json::parse(feed.status({}))["open"].is_null());
}

TEST(Feed, WatchesTheVersionThatCameLastWhateverClientsHaveWritten) {
  const scenario::Scenario scenario = read("cluster.nodes = 5\n");
  engine::Observer nobody;
  Recorder recorder(nobody, scenario);
  Feed feed(scenario, recorder, true);
  Tick now = 0;
  for (const Version version : {777, 1, 9})
    recorder.events()->happened({.at = ++now, .kind = metrics::Event::Kind::publish, .version = version});
  feed.has_news({.version = 9, .write = std::make_shared<Write>()}, false, now);
  EXPECT_EQ(Json::parse(feed.status({}))["open"]["version"], 1);
}

/// Clients may write more at once than the page keeps, and in any order of stamps.
TEST(Feed, HasNoNewsOfWhatItForgot) {
  const scenario::Scenario scenario =
      read("cluster.nodes = 5\npublish = { versions = 400, entries = 1, keys = 1 }\n");
  engine::Observer nobody;
  Recorder recorder(nobody, scenario);
  const metrics::Outcome outcome = sim::run(scenario, recorder);
  Feed feed(scenario, recorder, true);
  for (auto record = outcome.versions.rbegin(); record != outcome.versions.rend(); ++record)
    if (feed.has_news(*record, true, record->published)) {
      EXPECT_TRUE(Json::parse(feed.version(*record)).contains("version"));
    }
  for (const metrics::VersionRecord& record : outcome.versions) feed.has_news(record, true, kHour);
  EXPECT_EQ(Json::parse(feed.recording({}))["versions"].size(), 100U);
}

TEST(Recording, ShowsANodeAsDownOnlyWhileItsProgramDoesNotRun) {
  Shown shown("cluster.nodes = 4\n");
  shown.outcome.programs.emplace().run_log = std::make_shared<metrics::RunLog>(metrics::RunLog{
      .processes = {{0, -9, -5}, {1, -9, -5, 10}, {2, -9, -5, 20}, {2, 20, 20}, {1, 30, 70}, {3, 40, 40}}});
  engine::Observer nobody;
  const Json recording = Json::parse(
      recording_of({shown.scenario, shown.outcome, {}}, shown.outcome, Recorder(nobody, shown.scenario), {}));
  EXPECT_EQ(recording["node_events"],
            Json::parse(R"([[0, 3, "down"], [10, 1, "down"], [20, 2, "down"], [20, 2, "up"],
                                                      [30, 1, "up"], [40, 3, "up"]])"));
  EXPECT_EQ(recording["traffic"]["starts"], Json::parse("[[1, 30, 70, 1]]"));
}

/// The traffic of a simulated run, as if programs had written this journal in it.
Json traffic_with(const std::string& scenario, metrics::RunLog journal) {
  Shown shown(scenario);
  shown.outcome.programs.emplace().run_log = std::make_shared<metrics::RunLog>(std::move(journal));
  engine::Observer nobody;
  return Json::parse(traffic_of(shown.scenario, shown.outcome, Recorder(nobody, shown.scenario)).dump());
}

TEST(Traffic, HasALineOfJsonWithoutItsTime) {
  const Json traffic =
      traffic_with("cluster.nodes = 2\n", {.lines = {{7, 1, R"({"ts":4,"msg":"peer down","host":"b"})"}}});
  EXPECT_EQ(traffic["lines"], Json::parse(R"([[7, 1, "peer down host=b"]])"));
}

TEST(Traffic, HasEachMessageWithAnyBytes) {
  using End = metrics::RunLog::Message::End;
  const Json traffic =
      traffic_with("cluster.nodes = 2\n",
                   {.messages = {{.from = "c1", .to = "n1", .sent = -5, .type = "a", .body = "\x01\x80\xff"},
                                 {.from = "n1",
                                  .to = "n0",
                                  .sent = 7,
                                  .ended = 9,
                                  .end = End::dropped,
                                  .fault = 1,
                                  .type = "b",
                                  .versions = {3}}}});
  EXPECT_EQ(traffic["names"], Json::parse(R"(["n0", "n1", "c1"])"));
  EXPECT_EQ(traffic["messages"], Json::parse(R"([[-5, -1, 2, 1, 0, 0, -1, 0, 3, "\u0101\u0080\u00ff", []],
                                                 [12, 2, 1, 0, 1, 2, 0, 0, 0, "", [3]]])"));
}

TEST(Traffic, MasksASecretBeforeThePageIsPacked) {
  Shown shown("cluster.nodes = 2\n");
  shown.scenario.programs.command = "serve";
  const std::string secret = "Zk3mQ9xTb7LwP2vR" + std::string(4, 'c');
  register_secrets({secret});
  shown.outcome.programs.emplace().run_log = std::make_shared<metrics::RunLog>(
      metrics::RunLog{.messages = {{.from = "n0", .to = "n1", .body = "is " + secret + "."}}});
  engine::Observer nobody;
  const report::Result result = {shown.scenario, shown.outcome, {}};
  const Json recording =
      Json::parse(recording_of(result, shown.outcome, Recorder(nobody, shown.scenario), {}));
  EXPECT_EQ(recording["traffic"]["messages"][0][9], "is ***.");
}

TEST(Traffic, CutsOnlyTheLongestBodies) {
  const Json messages =
      traffic_with("cluster.nodes = 2\n",
                   {.messages = {{.from = "n0", .to = "n1", .body = std::string(kMaxBodyBytes, 'x')},
                                 {.from = "n0", .to = "n1", .body = "short"}}})["messages"];
  EXPECT_EQ(messages[0][8], kMaxBodyBytes);
  EXPECT_EQ(messages[0][9].get<std::string>().size(), kMaxBodyBytes - 5);
  EXPECT_EQ(messages[1][9], "short");
}

TEST(Traffic, SaysWhichNodeWasPaused) {
  const Json traffic = traffic_with(R"(
cluster.nodes = 5
publish.versions = 5
fault = [{ name = "nap", kind = "pause", nodes = 3, at = "1s", for = "500ms" }]
)",
                                    {.steps = {{1, kSecond}}});
  EXPECT_EQ(traffic["holds"], Json::parse("[[1000000, 1500000, 3, 0]]"));
}

TEST(Page, IsOneFileWithoutAnyTextOfTheRecording) {
  const std::string page = file_with(Shown(split(20)).recording.dump());
  const auto has = [&page](const char* text) { return page.find(text) != std::string::npos; };
  EXPECT_TRUE(has("<script type=\"text/plain\" id=\"recording\">"));
  EXPECT_FALSE(has("alert(1)"));
  EXPECT_FALSE(has(" src=") || has("page.css")) << "it needs another file";
}

}  // namespace
}  // namespace hearsay::page
