// What `hearsay try` does for programs that speak Maelstrom's protocol.

#include <fmt/format.h>

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "questions/try/draws.hpp"
#include "questions/try/profile.hpp"
#include "workload/kinds.hpp"

namespace hearsay::questions {
namespace {

constexpr Duration kSoon = 300 * kMillisecond;

auto always(const char* keys) {
  return [keys](NodeId, Duration) { return std::string(keys); };
}

PlannedFault first_nodes_cut_off() {
  const auto sides = [](NodeId nodes, Duration) {
    return fmt::format(R"(between = [{}, "*"])", nodes > 3 ? R"("0..1")" : "0");
  };
  return {"split", "partition", "a partition", sides, kSoon, 5 * kSecond, 2, true};
}

PlannedFault middle_node_paused() {
  const auto middle = [](NodeId nodes, Duration) { return fmt::format("nodes = {}", nodes / 2); };
  return {"freeze", "pause", "a pause", middle, kSoon, kSecond};
}

/// All three fall among the writes.
PlannedFault three_kills() {
  return {"crash",
          "kill",
          "a downtime",
          always("state = \"keep\"\nmoment = \"busy\"\nnodes = { count = 1 }\nevery = \"300ms\"\nlimit = 3"),
          100 * kMillisecond,
          200 * kMillisecond};
}

constexpr std::array<std::string_view, 11> kInRealTime = {"loss",   "bursts",   "split",  "alone",
                                                          "bridge", "one way",  "copies", "late",
                                                          "delays", "disorder", "freeze"};

/// Two to four short faults that also work in real time. If `crash`, one of them kills nodes.
std::vector<PlannedFault> mixture(std::uint64_t seed, bool crash) {
  const faults::Draw draw(Key(seed, "mixture"));
  std::vector<std::string_view> names = other_faults(draw, kInRealTime, draw.number("faults", 2, 4), {});
  if (crash) names.back() = "crash";
  std::vector<PlannedFault> faults;
  faults.reserve(names.size());
  for (const std::string_view name : names)
    faults.push_back(planned(name, draw, draw.of(name).time("at", 100 * kMillisecond, 600 * kMillisecond),
                             draw.of(name).time("for", 200 * kMillisecond, 1'500 * kMillisecond)));
  return faults;
}

std::vector<TestCase> tests_of_maelstrom(const Subject& subject, std::uint64_t seed) {
  std::vector<TestCase> rows;
  const auto add = [&](std::string_view name, const char* about, std::vector<PlannedFault> faults = {}) {
    rows.push_back(
        {.name = std::string(name),
         .about = about,
         .seed = seed,
         .nodes = subject.nodes.value_or(kUsualNodes),
         .versions = static_cast<std::uint64_t>(workload::kind_named(subject.workload).usual_versions),
         .faults = std::move(faults)});
  };
  add("calm", "Nothing is wrong.");
  add("loss", "One message in five between nodes is dropped.",
      {{"loss", "drop", "loss", always("probability = \"20%\"")}});
  add("partition", "The first nodes are cut off from all others for five seconds.", {first_nodes_cut_off()});
  if (subject.crash)
    add("crash", "Nodes are killed, and start again with what they wrote to $NODE_DIR.", {three_kills()});
  add("copies", "Every message arrives twice.",
      {{"copies", "duplicate", "copies", always("probability = \"100%\"")}});
  add("slow links", "Every message takes 100 ms.");
  rows.back().latency = "100ms";
  add("frozen node", "One node is paused for a second.", {middle_node_paused()});
  add("many writes", "Clients send all versions at the same time.");
  rows.back().interval = 0;
  rows.back().clients.count = static_cast<std::uint32_t>(rows.back().versions);
  add(kMixed, "Several random faults.", mixture(seed, subject.crash));
  return rows;
}

/// Maelstrom's only fault is a partition in both directions. It changes after 10 s on average.
std::string beyond_maelstrom(const std::vector<PlannedFault>& faults) {
  constexpr Duration kLongestPartition = 20 * kSecond;
  for (const PlannedFault& fault : faults) {
    if (!fault.maelstrom_has_it) return fmt::format("Maelstrom has no fault like {}", quote(fault.name));
    if (fault.length > kLongestPartition) return "Maelstrom's partitions last about 10s";
  }
  return "";
}

}  // namespace

Profile maelstrom_profile() {
  return {.speaks = "maelstrom",
          .title =
              [](const Subject& subject) {
                return fmt::format("a program for Maelstrom's \"{}\"", subject.workload);
              },
          .fixed_tests = tests_of_maelstrom,
          .quiet = kUsualQuiet,
          .turn = kSecond,
          .never_rests = false,
          .has_clients = true,
          .beyond = beyond_maelstrom,
          .laps = {{24 * kSecond, 2 * kSecond, 60 * kSecond, 250, 9, 25'000},
                   {60 * kSecond, 5 * kSecond, 120 * kSecond, 500, 9, 40'000},
                   {120 * kSecond, 10 * kSecond, 180 * kSecond, 1'000, 9, 60'000},
                   {120 * kSecond, 30 * kSecond, 300 * kSecond, 1'000, 9, 100'000},
                   {120 * kSecond, 60 * kSecond, 300 * kSecond, 1'000, 9, 200'000}},
          .faults = {.mains = {{},
                               {"split"},
                               {"alone"},
                               {"copies", "late"},
                               {"one way"},
                               {"delays"},
                               {"bridge"},
                               {"freeze"},
                               {"loss"},
                               {"clock"},
                               {"alone", "disorder"}},
                     .others = {kInRealTime.begin(), kInRealTime.end()}},
          .kill = "crash",
          .least_nodes = 2,
          .least_rounds = 11,
          .has_extremes = true};
}

}  // namespace hearsay::questions
