// The fixed tests and the search budget of `hearsay try` for programs that speak Maelstrom's protocol.

#include <fmt/format.h>

#include <array>

#include "base/text.hpp"
#include "search/suite/profile.hpp"
#include "workload/kinds.hpp"

namespace hearsay::search {
namespace {

constexpr Duration kSoon = 300 * kMillisecond;
constexpr std::string_view kBusyKill = "state = \"keep\"\nmoment = \"busy\"\nnodes = { count = 1 }";

/// Returns several rounds with one kill each. If the kills shared a round, a later restart could repair what
/// an earlier kill has lost.
std::vector<testgen::TestStep> rounds_of_kills() {
  constexpr Duration kRounds = 6;
  constexpr Duration kRound = 150 * kMillisecond;
  std::vector<testgen::TestStep> steps;
  for (Duration round = 0; round < kRounds; ++round) {
    if (round > 0)
      steps.push_back(testgen::step_of(fmt::format("settle {}", round), "settle", "", round * kRound));
    steps.push_back(testgen::step_of(fmt::format("crash {}", round + 1), "kill", std::string(kBusyKill),
                                     round * kRound + 10 * kMillisecond, 120 * kMillisecond));
  }
  return steps;
}

/// Returns two to four short random faults that also work in real time. With `--crash`, one of them kills
/// nodes.
std::vector<testgen::TestStep> mixture(const testgen::TestCase& test, const ProgramUnderTest& program) {
  constexpr std::array<std::string_view, 11> kInRealTime = {"loss",   "bursts",   "split",  "alone",
                                                            "bridge", "one way",  "copies", "late",
                                                            "delays", "disorder", "freeze"};
  const faults::RandomSource random(RandomKey(test.seed, "mixture"));
  const std::vector<NodeId> order = random.of("others").shuffled(kInRealTime.size());
  std::vector<testgen::TestStep> steps;
  for (std::uint64_t left = random.number("faults", 2, 4); left > 0; --left) {
    const std::string_view generator_name =
        program.crash && left == 1 ? "crash" : kInRealTime.at(order[left - 1]);
    if (test.nodes >= testgen::StepGenerator::named(generator_name).generator->min_nodes)
      steps.push_back(
          drawn_step(generator_name, test, program,
                     random.of(generator_name).time("at", 100 * kMillisecond, 600 * kMillisecond),
                     random.of(generator_name).time("for", 200 * kMillisecond, 1'500 * kMillisecond)));
  }
  return steps;
}

std::vector<Test> tests_of_maelstrom(const ProgramUnderTest& program, std::uint64_t seed) {
  using testgen::step_of;
  using testgen::TestStep;
  testgen::TestCase blank = blank_test(program, seed);
  blank.versions = static_cast<std::uint64_t>(workload::kind_named(program.workload).usual_versions);
  blank.interval = 20 * kMillisecond;
  std::vector<Test> tests;
  const auto add = [&](std::string_view name, const char* about,
                       std::vector<TestStep> steps = {}) -> testgen::TestCase& {
    tests.push_back({std::string(name), about, blank});
    tests.back().test.steps = std::move(steps);
    return tests.back().test;
  };
  testgen::TestCase& fault_free = add(kFaultFree, "The cluster runs undisturbed.");
  // It takes many writes per node to distinguish a node that spreads none from an unlucky one.
  if (!demands_of(program, false).empty())
    fault_free.versions = std::max(fault_free.versions, std::uint64_t{15} * fault_free.nodes);
  add("loss", "One message in five between nodes is dropped.",
      {step_of("loss", "drop", "probability = \"20%\"")});
  add("partition", "The first nodes are cut off from all others for {five seconds}.",
      {step_of("split", "partition", blank.nodes > 3 ? R"(between = ["0..1", "*"])" : R"(between = [0, "*"])",
               kSoon, 5 * kSecond)})
      .steps.resize(blank.nodes > 1 ? 1 : 0);
  if (program.crash) {  // All kills happen while clients write.
    add("crash", "Nodes are killed, and start again with what they wrote to $NODE_DIR.",
        {step_of("crash", "kill", fmt::format("{}\nevery = \"300ms\"\nlimit = 3", kBusyKill),
                 100 * kMillisecond, 200 * kMillisecond)});
    add("crash rounds", "Nodes are killed one at a time, and the cluster is checked after each kill.",
        // In a small cluster, each node gets more of the writes.
        rounds_of_kills())
        .nodes = program.nodes.value_or(3);
  }
  add("copies", "Every message arrives twice.", {step_of("copies", "duplicate", "probability = \"100%\"")});
  add("slow links", "Every message takes 100 ms.").latency = kSlowLinks;
  add("frozen node", "One node is paused for {a second}.",
      {step_of("freeze", "pause", fmt::format("nodes = {}", blank.nodes / 2), kSoon, kSecond)});
  testgen::TestCase& concurrent = add("many writes", "Clients send all writes at the same time.");
  concurrent.clients = static_cast<std::uint32_t>(blank.versions);
  concurrent.interval = 0;

  add(kMixed, "Several random faults.", mixture(blank, program));
  return tests;
}

/// Returns what these steps do that Maelstrom would not, or "". Maelstrom's only fault is a two-way
/// partition, which changes after 10 s on average.
std::string beyond_maelstrom(const std::vector<testgen::TestStep>& steps) {
  constexpr Duration kLongestPartition = 20 * kSecond;
  for (const testgen::TestStep& step : steps) {
    if (step.generator == nullptr) continue;
    if (!step.generator->maelstrom_has_it)
      return fmt::format("Maelstrom has no fault like {}", quote(step.name));
    if (step.length() > kLongestPartition) return "Maelstrom's partitions last about 10s";
  }
  return "";
}

}  // namespace

TestProfile maelstrom_profile() {
  return {.title =
              [](const ProgramUnderTest& program) {
                return fmt::format("a program for Maelstrom's \"{}\"", program.workload);
              },
          .fixed_tests = tests_of_maelstrom,
          .recovery_period = kDefaultRecoveryPeriod,
          .scale = testgen::scale_of_maelstrom,

          .work = 300'000,
          .min_runs = 10,
          .beyond = beyond_maelstrom};
}

}  // namespace hearsay::search
