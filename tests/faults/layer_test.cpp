#include "faults/fault_layer.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "tests/faults/nodes.hpp"
#include "tests/faults/stream.hpp"
#include "tests/faults/traffic.hpp"

namespace hearsay::faults {
namespace {

const std::string kTakeAll = "[[fault]]\nname = \"all\"\nkind = \"drop\"\nprobability = 1\n";

TEST(Layer, WithoutFaultsEverythingGoesOn) {
  FaultLayer layer({}, 1, kNodes);
  EXPECT_EQ(judged(layer, traffic()), messages_in(traffic()));
  EXPECT_EQ(layer.next_action(), kNever);
}

TEST(Layer, AMessageIsTakenByTheFirstFaultThatHitsIt) {
  FaultLayer layer =
      layer_of("[[fault]]\nname = \"one\"\nkind = \"drop\"\nprobability = 1\nto = 3\n" + kTakeAll);
  for (const Message& message : judged(layer, traffic())) EXPECT_EQ(message.fate, message.to == 3 ? 1 : 2);
}

TEST(Layer, EvidenceCountsWhatReachedAFaultMatchedItAndCameInItsWindow) {
  FaultLayer layer = layer_of(kTakeAll + "from = 4\nat = \"1s\"\nfor = \"1s\"\n" +
                              "[[fault]]\nname = \"half\"\nkind = \"drop\"\nprobability = \"50%\"\n");
  judged(layer, traffic(0));
  judged(layer, traffic(kSecond));
  const auto evidence = layer.hits(2 * kSecond);
  EXPECT_EQ(evidence[0].eligible, 3U);
  EXPECT_EQ(evidence[0].hit, 3U);
  EXPECT_EQ(evidence[0].expected_hits, 3);
  EXPECT_EQ(evidence[1].eligible, 63U + 60U);
  EXPECT_EQ(evidence[1].expected_hits, 61.5);
  EXPECT_EQ(evidence[1].chance, 0.5);
  EXPECT_TRUE(evidence[1].independent);
}

TEST(Layer, SaysWhetherItDelayedAnyMessage) {
  for (const auto& [fault, delays] : {std::pair(a_fault("delay", "delay = \"5ms\""), true),
                                      {a_fault("reorder", "probability = 1\ndelay = \"5ms\""), true},
                                      {a_fault("drop", "probability = 1"), false}}) {
    FaultLayer layer = layer_of(fault);
    MessageBatch batch = traffic();
    EXPECT_EQ(layer.apply(batch), delays) << fault;
  }
}

// With a limit, or with a chance that changes, the number of hits is not binomial.
TEST(Layer, LimitsAndRampsMakeDrawsNoSampleOfOneChance) {
  const std::string some = "[[fault]]\nname = \"some\"\nkind = \"drop\"\n";
  EXPECT_TRUE(layer_of(some + "probability = 0.5\n").hits(0)[0].independent);
  EXPECT_FALSE(layer_of(some + "probability = 0.5\nlimit = 3\n").hits(0)[0].independent);
  const auto ramped = layer_of(some + "ramp = { from = 0.1, to = 0.9, over = \"10s\" }\n").hits(0)[0];
  EXPECT_FALSE(ramped.independent);
  EXPECT_EQ(ramped.chance, std::nullopt);
}

TEST(Layer, EvidenceNamesItsFaultAndKeepsTheirOrder) {
  const auto evidence = layer_of("[[fault]]\nname = \"b\"\nkind = \"kill\"\nnodes = 1\n" + kTakeAll).hits(0);
  EXPECT_EQ(evidence[0].name, "b");
  EXPECT_EQ(evidence[0].kind, "kill");
  EXPECT_EQ(evidence[1].name, "all");
  EXPECT_EQ(evidence[1].kind, "drop");
}

TEST(Layer, AWindowHasOpenedWhenTheRunGotThere) {
  const FaultLayer layer =
      layer_of(kTakeAll + "at = \"1s\"\n[[fault]]\nname = \"k\"\nkind = \"kill\"\nnodes = 1\nat = \"2s\"");
  EXPECT_FALSE(layer.hits(kSecond - 1)[0].opened);
  EXPECT_TRUE(layer.hits(kSecond)[0].opened);
  EXPECT_FALSE(layer.hits(kSecond)[1].opened);
  EXPECT_TRUE(layer.hits(2 * kSecond)[1].opened);
}

/// Which faults open (+) or close (-) at an instant, by their places.
std::vector<std::string> window_changes(const FaultLayer& layer, Tick at) {
  std::vector<std::string> changes;
  layer.for_each_window_change(at, [&](const metrics::Event& event) {
    changes.push_back((event.kind == metrics::Event::Kind::open ? "+" : "-") +
                      std::to_string(event.fault - 1));
  });
  return changes;
}

TEST(Layer, TellsWhenWindowsOpenAndClose) {
  using ::testing::ElementsAre;
  const std::string off = "[[fault]]\nname = \"off\"\nkind = \"drop\"\nprobability = 0\nat = \"2s\"\n";
  FaultLayer layer =
      layer_of(kTakeAll + "at = \"1s\"\nfor = \"1s\"\nevery = \"10s\"\n" + off +
               "[[fault]]\nname = \"k\"\nkind = \"pause\"\nnodes = 1\nat = \"2s\"\nfor = \"5s\"\n");
  EXPECT_EQ(layer.next_window(0), kSecond);
  EXPECT_THAT(window_changes(layer, 0), ::testing::IsEmpty());
  EXPECT_THAT(window_changes(layer, kSecond), ElementsAre("+0"));
  EXPECT_EQ(layer.next_window(kSecond), 2 * kSecond);
  EXPECT_THAT(window_changes(layer, 2 * kSecond), ElementsAre("-0", "+2"));
  EXPECT_EQ(layer.next_window(2 * kSecond), 7 * kSecond);
  EXPECT_THAT(window_changes(layer, 7 * kSecond), ElementsAre("-2"));
  EXPECT_EQ(layer.next_window(7 * kSecond), 11 * kSecond);
  EXPECT_EQ(layer.open_until(3 * kSecond), 11 * kSecond) << "only faults on messages count";
}

// If nodes do not differ otherwise, it does not matter to a version which of them were drawn.
TEST(Layer, ARandomSelectorTiesVersionsOnlyWhereNodesDiffer) {
  const auto ties = [](const std::string& more, bool nodes_differ = false) {
    const std::string text = "[[fault]]\nname = \"a\"\nkind = \"drop\"\nprobability = ";
    return FaultLayer(faults_of(text + more), 1, 100, nodes_differ).hits(0)[0].shared;
  };
  const std::string also = "\n[[fault]]\nname = \"b\"\nkind = \"drop\"\nprobability = ";
  EXPECT_FALSE(ties("0.5\nfrom = [1, 2]"));
  EXPECT_FALSE(ties("0.5\nfrom = { count = 2 }"));
  EXPECT_TRUE(ties("0.5\nfrom = { count = 2 }", true)) << "latency groups make nodes differ";
  EXPECT_TRUE(ties("0.5\nfrom = { count = 2 }\nto = { count = 2 }"));
  EXPECT_TRUE(ties("0.5\nfrom = { count = 2 }\nto = 7"));
  EXPECT_TRUE(ties("0.5\nfrom = { count = 2 }\nfor = \"1s\"\nevery = \"2s\""));
  EXPECT_TRUE(ties("0.5\nfrom = { count = 2 }" + also + "0.5\nto = 7"));
  EXPECT_FALSE(ties("0.5\nfrom = { count = 2 }" + also + "0\nto = 7")) << "fault b is off";
}

TEST(Layer, ARandomSelectorIsDrawnAnewForEachOpening) {
  FaultLayer layer = layer_of(kTakeAll + "from = { count = 10 }\nfor = \"1s\"\nevery = \"1s\"\n");
  const auto now = judged(layer, traffic(0));
  EXPECT_EQ(judged(layer, traffic(kSecond - 1)), now);
  EXPECT_NE(judged(layer, traffic(kSecond)), now);
  EXPECT_EQ(judged(layer, traffic(0)), now);
  EXPECT_EQ(layer.hits(0)[0].hit, 4U * 30);
}

/// `count` faults with places as in a JSON array. Their names are numbers from `first` on.
std::vector<scenario::Fault> numbered(std::size_t first, std::size_t count) {
  std::vector<scenario::Fault> faults;
  for (std::size_t i = 0; i < count; ++i) {
    faults.push_back(bare(std::to_string(first + i), "drop"));
    faults.back().parameters = {{"probability", 0.5}, {"what", std::string("request")}};
    faults.back().where.file = "/faults/" + std::to_string(i);
  }
  return faults;
}

// A fate is one byte that names the fault which dropped a message. The name stays taken for the whole run.
TEST(Layer, TheFirstFaultForWhichThereIsNoFateLeftIsRefusedByItsPlace) {
  FaultLayer layer({}, 1, kNodes);
  Nodes nodes;
  layer.replace(numbered(0, 250), 0, nodes);
  layer.replace(numbered(250, 3), 0, nodes);
  try {
    layer.replace(numbered(252, 3), 0, nodes);
    FAIL() << "there is room for fault 253, but not for fault 254";
  } catch (const InputError& refusal) {
    ASSERT_EQ(refusal.problems().size(), 1U);
    const InputProblem& problem = refusal.problems()[0];
    EXPECT_EQ(to_string(problem.where), "/faults/2");
    EXPECT_THAT(problem.what, ::testing::HasSubstr("fault \"254\" is one too many"));
    EXPECT_EQ(problem.allowed, "at most 254 names of faults in one run");
  }
  EXPECT_EQ(layer.hits(0).size(), 253U);
  layer.replace(numbered(252, 2), 0, nodes);
  EXPECT_EQ(layer.hits(0).size(), 254U);
}

TEST(Layer, ARuleMayBecomeOneOfAnotherKind) {
  FaultLayer layer = layer_of("[[fault]]\nname = \"all\"\nkind = \"kill\"\nnodes = 1\n");
  EXPECT_TRUE(layer.hits(0)[0].on_nodes);
  Nodes nodes;
  layer.replace(faults_of(kTakeAll), 0, nodes);
  EXPECT_EQ(layer.hits(0)[0].kind, "drop");
  EXPECT_FALSE(layer.hits(0)[0].on_nodes);
}

TEST(Layer, AnUnknownKindIsABug) { EXPECT_THROW(FaultLayer({bare("a", "gremlin")}, 1, kNodes), Bug); }

scenario::Selector any_selector() {
  using Kind = scenario::Selector::Kind;
  scenario::Selector selector{.kind = *rc::gen::element(Kind::all, Kind::initiator, Kind::ids, Kind::count)};
  const auto first = *rc::gen::inRange<NodeId>(0, kNodes);
  if (selector.kind == Kind::ids) selector.ranges = {{first, *rc::gen::inRange<NodeId>(first, kNodes)}};
  selector.count = *rc::gen::inRange(1U, kNodes + 1);
  return selector;
}

/// Times so short that windows open and close during the traffic below.
scenario::Window any_window() {
  scenario::Window window{.at = *rc::gen::inRange(0, 5)};
  if (*rc::gen::arbitrary<bool>()) window.length = *rc::gen::inRange(1, 4);
  if (window.length != kNever) window.every = window.length + *rc::gen::inRange(0, 4);
  return window;
}

/// A random fault of a kind without memory.
scenario::Fault any_fault(std::string_view name) {
  const std::string kind =
      *rc::gen::element<std::string>("drop", "delay", "corrupt", "reset", "reorder", "partition");
  scenario::Fault fault = bare(name, kind);
  fault.window = any_window();
  if (kind == "partition") {
    const std::vector<scenario::PartitionSides> sides = {{any_selector(), any_selector()}};
    const auto direction = *rc::gen::element<std::string>("both", "one-way");
    fault.parameters = {{"between", sides}, {"direction", direction}};
    return fault;
  }
  fault.from = any_selector();
  fault.to = any_selector();
  if (kind != "delay") fault.parameters.emplace("probability", *rc::gen::inRange(0, 11) / 10.0);
  if (kind == "drop")
    fault.parameters.emplace("what", *rc::gen::element<std::string>("request", "response", "both"));
  const Duration low = *rc::gen::inRange(0, 10);
  if (kind == "delay" || kind == "reorder")
    fault.parameters.emplace("delay", DurationModel{.low = low, .high = low + *rc::gen::inRange(0, 10)});
  if (kind == "delay") fault.parameters.emplace("correlation", 0.0);
  return fault;
}

/// What becomes of some traffic under these faults: two versions at ten instants, in one batch each.
std::vector<Message> outcome(const std::vector<scenario::Fault>& faults) {
  FaultLayer layer(faults, 1, kNodes);
  std::vector<Message> all;
  for (Tick at = 0; at < 10; ++at)
    for (const Version version : {1, 2}) {
      const auto some = judged(layer, traffic(at, {.fanout = 5, .version = version}));
      all.insert(all.end(), some.begin(), some.end());
    }
  return all;
}

// What several faults do together follows from what each does alone. So adding, removing or moving a fault
// changes no draw of the others.
RC_GTEST_PROP(Layer, WhatFaultsDoTogetherFollowsFromWhatEachDoesAlone, ()) {
  std::vector<scenario::Fault> faults;
  for (const char* name : {"a", "b", "wifi", "bad wifi"})
    if (*rc::gen::arbitrary<bool>()) faults.push_back(any_fault(name));
  if (*rc::gen::arbitrary<bool>()) std::ranges::reverse(faults);

  std::vector<Message> expected = outcome({});
  for (std::size_t index = 0; index < faults.size(); ++index) {
    const std::vector<Message> alone = outcome({faults[index]});
    for (std::size_t i = 0; i < expected.size(); ++i) {
      if (expected[i].dropped()) continue;
      expected[i].delay += alone[i].delay;
      expected[i].marks |= alone[i].marks;
      if (alone[i].dropped()) expected[i].fate = static_cast<FaultId>(index + 1);
    }
  }
  RC_ASSERT(outcome(faults) == expected);
}

/// Whether the fault drops every message that it hits.
bool always_takes(const scenario::Fault& rule) {
  if (rule.kind == "drop") return rule.get<std::string>("what") == "request";
  return rule.kind == "partition" || rule.kind == "reset";
}

RC_GTEST_PROP(Layer, EvidenceAgreesWithWhatHappened, ()) {
  const std::vector<scenario::Fault> faults = {any_fault("a"), any_fault("b")};
  FaultLayer layer(faults, 1, kNodes);
  std::vector<std::uint64_t> dropped(3);
  for (Tick at = 0; at < 10; ++at)
    for (const Message& message : judged(layer, traffic(at))) ++dropped[message.fate];
  const auto evidence = layer.hits(10);
  for (std::size_t i = 0; i < faults.size(); ++i) {
    RC_ASSERT(evidence[i].hit <= evidence[i].eligible);
    RC_ASSERT(dropped[i + 1] <= evidence[i].hit);
    if (always_takes(faults[i])) RC_ASSERT(dropped[i + 1] == evidence[i].hit);
  }
}

}  // namespace
}  // namespace hearsay::faults
