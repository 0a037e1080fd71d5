#include "questions/try/ladder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "questions/try/draws.hpp"
#include "questions/try/releases.hpp"
#include "questions/try/servers.hpp"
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

std::vector<Attempt> ladder_of_maelstrom(const Subject& subject, std::uint64_t seed) {
  std::vector<Attempt> rungs;
  const auto add = [&](std::string_view name, const char* about, std::vector<PlannedFault> faults = {}) {
    rungs.push_back(
        {.name = std::string(name),
         .about = about,
         .seed = seed,
         .nodes = subject.nodes.value_or(kUsualNodes),
         .versions = static_cast<std::uint64_t>(workload::kind_named(subject.workload).usual_versions),
         .faults = std::move(faults)});
  };
  add("calm", "Nothing is wrong.");
  add("slow links", "Every message takes 100 ms.");
  rungs.back().latency = "100ms";
  add("loss", "One message in five between nodes is dropped.",
      {{"loss", "drop", "loss", always("probability = \"20%\"")}});
  add("partition", "The first nodes are cut off from all others for five seconds.", {first_nodes_cut_off()});
  add("copies", "Every message arrives twice.",
      {{"copies", "duplicate", "copies", always("probability = \"100%\"")}});
  add("frozen node", "One node is paused for a second.", {middle_node_paused()});
  add("many writes", "Clients send all versions at the same time.");
  rungs.back().interval = 0;
  rungs.back().clients.count = static_cast<std::uint32_t>(rungs.back().versions);
  if (subject.crash)
    add("crash", "Nodes are killed, and start again with what they wrote to $NODE_DIR.", {three_kills()});
  add(kMixed, "Several random faults.", mixture(seed, subject.crash));
  return rungs;
}

}  // namespace

std::vector<Attempt> ladder(const Subject& subject, std::uint64_t seed) {
  std::vector<Attempt> rungs =
      subject.server ? ladder_of_servers(subject, seed) : ladder_of_maelstrom(subject, seed);
  return subject.from.empty() ? rungs : with_both_releases(std::move(rungs), subject);
}

std::vector<std::string> attempt_names() {
  std::vector<std::string> names;
  Subject any = {
      .command = "", .workload = std::string(workload::kinds().front().name), .crash = true, .from = "old"};
  for (const Attempt& rung : ladder(any, 1)) names.push_back(rung.name);
  any.server = {.has_members = true};
  for (const Attempt& rung : ladder(any, 1))
    if (std::ranges::count(names, rung.name) == 0) names.push_back(rung.name);
  names.emplace_back(kSearch);
  return names;
}

Attempt attempt_named(std::string_view name, Subject subject, std::uint64_t seed) {
  if (name == kSearch) return drawn_attempt(subject, seed);
  subject.crash |= name == "crash";
  const std::vector<Attempt> rungs = ladder(subject, seed);
  const auto found = std::ranges::find(rungs, name, &Attempt::name);
  if (found != rungs.end()) return *found;
  std::vector<std::string_view> names;
  names.reserve(rungs.size());
  for (const Attempt& rung : rungs) names.emplace_back(rung.name);
  throw InputError(fmt::format("there is no test {} for this program and these options; there are {}",
                               quote(name), listed(names, "and")));
}

}  // namespace hearsay::questions
