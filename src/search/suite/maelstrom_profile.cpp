// What `hearsay try` does for programs that speak Maelstrom's protocol.

#include <fmt/format.h>

#include <array>

#include "base/text.hpp"
#include "search/suite/profile.hpp"
#include "workload/kinds.hpp"

namespace hearsay::search {
namespace {

constexpr Duration kSoon = 300 * kMillisecond;
constexpr std::string_view kBusyKill = "state = \"keep\"\nmoment = \"busy\"\nnodes = { count = 1 }";

/// One kill in each round. Within one round, a later restart may mend what an earlier kill has lost.
std::vector<testgen::Step> rounds_of_kills() {
  constexpr Duration kRounds = 6;
  constexpr Duration kRound = 150 * kMillisecond;
  std::vector<testgen::Step> steps;
  for (Duration round = 0; round < kRounds; ++round) {
    if (round > 0)
      steps.push_back(testgen::step_of(fmt::format("settle {}", round), "settle", "", round * kRound));
    steps.push_back(testgen::step_of(fmt::format("crash {}", round + 1), "kill", std::string(kBusyKill),
                                     round * kRound + 10 * kMillisecond, 120 * kMillisecond));
  }
  return steps;
}

/// Two to four short faults that also work in real time. With --crash, one of them kills nodes.
std::vector<testgen::Step> mixture(const testgen::TestCase& test, const Subject& subject) {
  constexpr std::array<std::string_view, 11> kInRealTime = {"loss",   "bursts",   "split",  "alone",
                                                            "bridge", "one way",  "copies", "late",
                                                            "delays", "disorder", "freeze"};
  const faults::Draw draw(Key(test.seed, "mixture"));
  const std::vector<NodeId> order = draw.of("others").shuffled(kInRealTime.size());
  std::vector<testgen::Step> steps;
  for (std::uint64_t left = draw.number("faults", 2, 4); left > 0; --left) {
    const std::string_view way = subject.crash && left == 1 ? "crash" : kInRealTime.at(order[left - 1]);
    if (test.nodes >= testgen::Way::named(way).drawing->least_nodes)
      steps.push_back(drawn_step(way, test, subject,
                                 draw.of(way).time("at", 100 * kMillisecond, 600 * kMillisecond),
                                 draw.of(way).time("for", 200 * kMillisecond, 1'500 * kMillisecond)));
  }
  return steps;
}

std::vector<Test> tests_of_maelstrom(const Subject& subject, std::uint64_t seed) {
  using testgen::Step;
  using testgen::step_of;
  testgen::TestCase blank = blank_test(subject, seed);
  blank.versions = static_cast<std::uint64_t>(workload::kind_named(subject.workload).usual_versions);
  blank.interval = 20 * kMillisecond;
  std::vector<Test> rows;
  const auto add = [&](std::string_view name, const char* about,
                       std::vector<Step> steps = {}) -> testgen::TestCase& {
    rows.push_back({std::string(name), about, blank});
    rows.back().test.steps = std::move(steps);
    return rows.back().test;
  };
  testgen::TestCase& calm = add(kCalm, "The cluster runs undisturbed.");
  if (!demands_of(subject, false)
           .empty())  // Only many writes of each node tell a mute one from an unlucky one.
    calm.versions = std::max(calm.versions, std::uint64_t{15} * calm.nodes);
  add("loss", "One message in five between nodes is dropped.",
      {step_of("loss", "drop", "probability = \"20%\"")});
  add("partition", "The first nodes are cut off from all others for {five seconds}.",
      {step_of("split", "partition", blank.nodes > 3 ? R"(between = ["0..1", "*"])" : R"(between = [0, "*"])",
               kSoon, 5 * kSecond)})
      .steps.resize(blank.nodes > 1 ? 1 : 0);
  if (subject.crash) {  // all kills fall among the writes
    add("crash", "Nodes are killed, and start again with what they wrote to $NODE_DIR.",
        {step_of("crash", "kill", fmt::format("{}\nevery = \"300ms\"\nlimit = 3", kBusyKill),
                 100 * kMillisecond, 200 * kMillisecond)});
    add("crash rounds", "Nodes are killed one at a time, and the cluster is checked after each kill.",
        rounds_of_kills())
        .nodes = subject.nodes.value_or(3);  // each of them gets more of the writes
  }
  add("copies", "Every message arrives twice.", {step_of("copies", "duplicate", "probability = \"100%\"")});
  add("slow links", "Every message takes 100 ms.").latency = kSlowLinks;
  add("frozen node", "One node is paused for {a second}.",
      {step_of("freeze", "pause", fmt::format("nodes = {}", blank.nodes / 2), kSoon, kSecond)});
  testgen::TestCase& at_once = add("many writes", "Clients send all writes at the same time.");
  at_once.clients = static_cast<std::uint32_t>(blank.versions);
  at_once.interval = 0;

  add(kMixed, "Several random faults.", mixture(blank, subject));
  return rows;
}

/// Maelstrom's only fault is a partition in both directions. It changes after 10 s on average.
std::string beyond_maelstrom(const std::vector<testgen::Step>& steps) {
  constexpr Duration kLongestPartition = 20 * kSecond;
  for (const testgen::Step& step : steps) {
    if (step.drawing == nullptr) continue;
    if (!step.drawing->maelstrom_has_it)
      return fmt::format("Maelstrom has no fault like {}", quote(step.name));
    if (step.length() > kLongestPartition) return "Maelstrom's partitions last about 10s";
  }
  return "";
}

}  // namespace

Profile maelstrom_profile() {
  return {.title =
              [](const Subject& subject) {
                return fmt::format("a program for Maelstrom's \"{}\"", subject.workload);
              },
          .fixed_tests = tests_of_maelstrom,
          .quiet = kUsualQuiet,
          .scale = testgen::scale_of_maelstrom,

          .work = 300'000,
          .least_runs = 10,
          .beyond = beyond_maelstrom};
}

}  // namespace hearsay::search
