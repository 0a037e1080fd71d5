#include "questions/try/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "questions/try/draws.hpp"
#include "questions/try/ingredients.hpp"
#include "questions/try/ladder.hpp"

namespace hearsay::questions {
namespace {

constexpr Duration kQuietOfTry = 90 * kSecond;  // many servers repair, or try a lost peer, twice a minute
constexpr Duration kFirstFault = kSecond;
constexpr std::uint64_t kWritesOfRung = 20;
constexpr std::uint64_t kWritesOfBacklog = 1'000;

Attempt for_servers(std::string_view name, std::string about, std::uint64_t seed, NodeId nodes) {
  return {.name = std::string(name),
          .about = std::move(about),
          .seed = seed,
          .nodes = nodes,
          .clients = {.quiet = kQuietOfTry}};
}

/// Spreads the writes over `during`.
void write_during(Attempt& attempt, const Subject& subject, std::uint64_t versions, Duration during) {
  attempt.length = during;
  attempt.versions = subject.server && subject.server->has_versions ? versions : 0;
  attempt.interval =
      std::max<Duration>(during / static_cast<Duration>(versions) / kMillisecond, 1) * kMillisecond;
}

PlannedFault with_keys(PlannedFault fault, std::string keys) {
  fault.keys = [keys = std::move(keys)](NodeId, Duration) { return keys; };
  return fault;
}

/// The ingredients that one process allows: it has no sender, and no node that fails alone.
constexpr std::array<std::string_view, 5> kForOneProcess = {"deaf", "loss", "resets", "delays", "bursts"};

/// The main faults of a lap. Those that the ladder lacks come first.
constexpr std::array<std::string_view, 11> kForMachines = {
    "one way", "alone", "bridge", "delays", "freeze", "bursts", "split", "clock", "loss", "late", "resets"};

std::vector<std::string_view> ingredients_for(const Subject& subject) {
  if (subject.server && subject.server->one_process) return {kForOneProcess.begin(), kForOneProcess.end()};
  return {kForMachines.begin(), kForMachines.end()};
}

class ServerLadder {
 public:
  ServerLadder(const Subject& subject, std::uint64_t seed)
      : subject_(subject),
        server_(subject.server.value_or(Subject::Server())),
        seed_(seed),
        draw_(Key(seed, "ladder")) {}

  std::vector<Attempt> all() {
    add("calm", "Nothing is wrong.", 10 * kSecond);
    add("slow links", "Every packet takes 100 ms.", 10 * kSecond).latency = "100ms";
    add("loss", "One in five datagrams, packets of TCP or requests of HTTP is dropped.", 30 * kSecond,
        with_keys(fault("loss", 30 * kSecond), "probability = \"20%\""));
    add_partition();
    add("copies", "Every datagram arrives twice.", 10 * kSecond,
        with_keys(fault("copies", 10 * kSecond), "probability = \"100%\""));
    add("resets", "Connections break.", kMinute,
        with_keys(fault("resets", kMinute), "probability = \"20%\""));
    if (!server_.one_process) add_faults_on_nodes();
    if (server_.has_versions) add_backlog();
    add_mixture();
    return std::move(rungs_);
  }

 private:
  PlannedFault fault(std::string_view name, Duration length) const {
    return planned(name, draw_, kFirstFault, length);
  }

  Attempt& add(std::string_view name, const char* about, Duration during,
               std::optional<PlannedFault> fault = {}) {
    Attempt& rung =
        rungs_.emplace_back(for_servers(name, about, seed_, subject_.nodes.value_or(kUsualNodes)));
    write_during(rung, subject_, kWritesOfRung, during);
    if (fault) rung.faults.push_back(*std::move(fault));
    return rung;
  }

  /// A round time would fall in step with the timers of a server.
  Duration about_a_minute() const {
    return draw_.time("minute", 50 * kSecond, 70 * kSecond) / kSecond * kSecond;
  }

  void add_partition() {
    const Duration length = about_a_minute();
    if (server_.one_process)
      add("partition", "Nothing reaches one node for about a minute.", length, fault("deaf", length));
    else
      add("partition", "The cluster is split in two for about a minute.", length, fault("split", length));
  }

  void add_faults_on_nodes() {
    const std::string one_node = "nodes = { count = 1 }";
    add("frozen node", "One node is paused for half a minute.", 30 * kSecond,
        with_keys(fault("freeze", 30 * kSecond), one_node));
    const PlannedFault outage = with_keys(fault("outage", 30 * kSecond), "state = \"keep\"\n" + one_node);
    if (server_.has_members) {
      PlannedFault death = outage;
      death.noun = "a dead node";
      death.length.reset();
      add("dead node", "One node is killed for good.", 2 * kFirstFault, death).versions = 0;
      add("restart", "One node is killed, and starts again with its folder.", 30 * kSecond, outage).versions =
          0;
    }
    if (!subject_.crash || !server_.has_versions) return;
    PlannedFault crashes =
        with_keys(fault("outage", 2 * kSecond), "state = \"keep\"\nevery = \"9s\"\nlimit = 3\n" + one_node);
    crashes.at = 3 * kSecond + kMillisecond;  // right after a write
    add("crash", "Nodes are killed among the writes, and start again with their folders.", 30 * kSecond,
        crashes);
  }

  /// What a server keeps for a lost peer has a limit.
  void add_backlog() {
    const Duration length = 2 * about_a_minute();
    Attempt& rung = add("backlog", "One node is cut off while clients write a thousand versions.", length,
                        fault(server_.one_process ? "deaf" : "alone", length));
    write_during(rung, subject_, kWritesOfBacklog, length);
  }

  void add_mixture() {
    const std::vector<std::string_view> names = ingredients_for(subject_);
    Attempt& rung = add(kMixed, "Several random faults.", 30 * kSecond);
    for (const NodeId index : draw_.of("mixture").shuffled(static_cast<NodeId>(names.size()))) {
      const Draw own = draw_.of(names[index]);
      if (rung.faults.size() < 3)
        rung.faults.push_back(planned(names[index], draw_, own.time("at", kSecond, 10 * kSecond),
                                      own.time("for", 5 * kSecond, 20 * kSecond)));
    }
  }

  const Subject& subject_;
  Subject::Server server_;
  std::uint64_t seed_;
  Draw draw_;
  std::vector<Attempt> rungs_;
};

}  // namespace

std::vector<Attempt> ladder_of_servers(const Subject& subject, std::uint64_t seed) {
  return ServerLadder(subject, seed).all();
}

/// Each lap has one run for each main fault. Later laps have longer faults, more of them, and more nodes.
Attempt drawn_for_servers(const Subject& subject, std::uint64_t seed) {
  constexpr std::array kLongestOfLap = {40 * kSecond, 120 * kSecond, 300 * kSecond};
  const Subject::Server server = subject.server.value_or(Subject::Server());
  const Draw draw(Key(seed, "search"));
  const std::vector<std::string_view> names = ingredients_for(subject);
  const std::uint64_t round = round_of_seed(seed);
  const std::uint64_t lap = std::min<std::uint64_t>(round / names.size(), kLongestOfLap.size() - 1);
  const auto nodes = static_cast<NodeId>(draw.number("nodes", kLeastServers, 5 + 2 * lap));
  Attempt attempt =
      for_servers(kSearch, "A run of the search of `hearsay try`.", seed, subject.nodes.value_or(nodes));
  attempt.latency = draw.one_of("latency", {kFastLinks, kFastLinks, "20ms", "1ms..100ms"});

  const Duration at = draw.time("at", kMillisecond, 10 * kSecond);
  const Duration length = draw.time("length", kLongestOfLap.at(lap) / 4, kLongestOfLap.at(lap));
  const auto add = [&](std::string_view name) {
    const Draw own = draw.of(name);
    attempt.faults.push_back(
        planned(name, draw, own.time("at", kMillisecond, at + length), own.time("for", kSecond, length)));
  };
  const std::size_t main = round % names.size();
  attempt.faults.push_back(planned(names[main], draw, at, length));
  const std::uint64_t faults = 1 + draw.number("more", 0, lap);
  for (const NodeId other : draw.of("others").shuffled(static_cast<NodeId>(names.size())))
    if (other != main && attempt.faults.size() < faults) add(names[other]);

  write_during(attempt, subject, draw.number("writes", 10, 40 * (lap + 1)), at + length);
  // A kill loses versions, unless the server stores them. Only --crash says that it does.
  const bool may_kill = !server.one_process && (subject.crash || server.has_members);
  if (!may_kill || !draw.one_in(subject.crash ? 2 : 4, "kills")) return attempt;
  add("outage");
  if (!subject.crash) attempt.versions = 0;
  return attempt;
}

}  // namespace hearsay::questions
