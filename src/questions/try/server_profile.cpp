// What `hearsay try` does for servers. Their timers count in seconds, and each virtual second costs far more
// than that of a small program. So faults last longer, and there are fewer runs.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "questions/try/changes.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/repeats.hpp"

namespace hearsay::questions {
namespace {

constexpr Duration kQuietOfTry = 90 * kSecond;  // many servers repair, or try a lost peer, twice a minute
constexpr Duration kFirstFault = kSecond;
constexpr std::uint64_t kWritesOfRow = 20;
constexpr std::uint64_t kWritesOfBacklog = 1'000;

TestCase for_servers(std::string_view name, std::string about, std::uint64_t seed, NodeId nodes) {
  return {.name = std::string(name),
          .about = std::move(about),
          .seed = seed,
          .nodes = nodes,
          .clients = {.quiet = kQuietOfTry}};
}

/// Spreads the writes over `during`.
void write_during(TestCase& test, const Subject& subject, std::uint64_t versions, Duration during) {
  test.length = during;
  test.versions = subject.has_versions ? versions : 0;
  test.interval =
      std::max<Duration>(during / static_cast<Duration>(versions) / kMillisecond, 1) * kMillisecond;
}

PlannedFault with_keys(PlannedFault fault, std::string keys) {
  fault.keys = [keys = std::move(keys)](NodeId, Duration) { return keys; };
  return fault;
}

/// The faults that one process allows: it has no sender, and no node that fails alone.
constexpr std::array<std::string_view, 5> kForOneProcess = {"deaf", "loss", "resets", "delays", "bursts"};

/// The main faults of a lap. Those that the fixed rows lack come first.
constexpr std::array<std::string_view, 11> kForMachines = {
    "one way", "alone", "bridge", "delays", "freeze", "bursts", "split", "clock", "loss", "late", "resets"};

std::vector<std::string_view> faults_for(const Subject& subject) {
  if (subject.one_process) return {kForOneProcess.begin(), kForOneProcess.end()};
  return {kForMachines.begin(), kForMachines.end()};
}

class ServerTests {
 public:
  ServerTests(const Subject& subject, std::uint64_t seed)
      : subject_(subject), seed_(seed), draw_(Key(seed, "ladder")) {}

  std::vector<TestCase> all() {
    add("calm", "Nothing is wrong.", 10 * kSecond);
    add_partition();
    add("loss", "One in five datagrams, packets of TCP or requests of HTTP is dropped.", 30 * kSecond,
        with_keys(fault("loss", 30 * kSecond), "probability = \"20%\""));
    if (!subject_.one_process) add_faults_on_nodes();
    if (subject_.is_map()) add_rows_of_maps();
    add("resets", "Connections break.", kMinute, with_keys(fault("resets", kMinute), "probability = \"20%\""))
        .if_idle = "nothing over TCP";
    TestCase blank = for_servers("", "", seed_, subject_.nodes.value_or(kUsualNodes));
    write_during(blank, subject_, kWritesOfRow, 30 * kSecond);
    add_changing_rows(subject_, seed_, blank, rows_);
    add("copies", "Every datagram arrives twice.", 10 * kSecond,
        with_keys(fault("copies", 10 * kSecond), "probability = \"100%\""))
        .if_idle = "no datagrams";
    add("slow links", "Every packet takes 100 ms.", 10 * kSecond).latency = "100ms";
    add_mixture();
    if (subject_.has_versions) add_backlog();
    add_repeating_rows(subject_, blank, rows_);
    return std::move(rows_);
  }

 private:
  PlannedFault fault(std::string_view name, Duration length) const {
    return planned(name, draw_, kFirstFault, length);
  }

  TestCase& add(std::string_view name, const char* about, Duration during,
                std::optional<PlannedFault> fault = {}) {
    TestCase& row = rows_.emplace_back(for_servers(name, about, seed_, subject_.nodes.value_or(kUsualNodes)));
    write_during(row, subject_, kWritesOfRow, during);
    if (fault) row.faults.push_back(*std::move(fault));
    return row;
  }

  /// A round time would fall in step with the timers of a server.
  Duration about_a_minute() const {
    return draw_.time("minute", 50 * kSecond, 70 * kSecond) / kSecond * kSecond;
  }

  void add_partition() {
    const Duration length = about_a_minute();
    if (subject_.one_process)
      add("partition", "Nothing reaches one node for about a minute.", length, fault("deaf", length));
    else
      add("partition", "The cluster is split in two for about a minute.", length, fault("split", length));
  }

  void add_faults_on_nodes() {
    const std::string one_node = "nodes = { count = 1 }";
    const PlannedFault outage = with_keys(fault("outage", 30 * kSecond), "state = \"keep\"\n" + one_node);
    if (subject_.has_members) {
      PlannedFault death = outage;
      death.noun = "a dead node";
      death.length.reset();
      add("dead node", "One node is killed for good.", 2 * kFirstFault, death).versions = 0;
      add("restart", "One node is killed, and starts again with its folder.", 30 * kSecond, outage).versions =
          0;
    }
    if (subject_.crash && subject_.has_versions) {
      PlannedFault crashes =
          with_keys(fault("outage", 2 * kSecond), "state = \"keep\"\nevery = \"9s\"\nlimit = 3\n" + one_node);
      crashes.at = 3 * kSecond + kMillisecond;  // right after a write
      add("crash", "Nodes are killed among the writes, and start again with their folders.", 30 * kSecond,
          crashes);
    }
    add("frozen node", "One node is paused for half a minute.", 30 * kSecond,
        with_keys(fault("freeze", 30 * kSecond), one_node));
  }

  /// All nodes have the first values before the fault begins, and no later write hides what it did.
  void add_rows_of_maps() {
    constexpr std::uint64_t kWrites = 120;
    constexpr std::uint32_t kKeys = 25;
    PlannedFault absence = fault(subject_.one_process ? "deaf" : "alone", 2 * about_a_minute());
    absence.at = 20 * kSecond;
    write_during(
        add("old values", "One node is cut off for two minutes, and keeps values that the others replace.",
            kMinute, absence),
        subject_, kWrites, 40 * kSecond);
    rows_.back().keys = kKeys;
    if (subject_.one_process) return;
    write_during(add("wrong clock", "The wall clock of one node is set back.", kMinute,
                     with_keys(fault("step", 0), "nodes = { count = 1 }\nstep = \"-90s\"")),
                 subject_, kWrites, kMinute);
    rows_.back().keys = kKeys;
  }

  /// What a server keeps for a lost peer has a limit.
  void add_backlog() {
    const Duration length = 2 * about_a_minute();
    TestCase& row = add("backlog", "One node is cut off while clients write a thousand versions.", length,
                        fault(subject_.one_process ? "deaf" : "alone", length));
    write_during(row, subject_, kWritesOfBacklog, length);
    row.is_extra = true;
  }

  void add_mixture() {
    const std::vector<std::string_view> names = faults_for(subject_);
    TestCase& row = add(kMixed, "Several random faults.", 30 * kSecond);
    for (const NodeId index : draw_.of("mixture").shuffled(static_cast<NodeId>(names.size()))) {
      const faults::Draw own = draw_.of(names[index]);
      if (row.faults.size() < 3)
        row.faults.push_back(planned(names[index], draw_, own.time("at", kSecond, 10 * kSecond),
                                     own.time("for", 5 * kSecond, 20 * kSecond)));
    }
  }

  const Subject& subject_;
  std::uint64_t seed_;
  faults::Draw draw_;
  std::vector<TestCase> rows_;
};

FaultMenu menu_of(std::span<const std::string_view> names) {
  FaultMenu menu = {{}, {names.begin(), names.end()}};
  for (const std::string_view name : names) menu.mains.push_back({name});
  return menu;
}

std::string title_of_server(const Subject& subject) {
  std::vector<std::string_view> parts;
  if (subject.has_versions)
    parts.emplace_back(!subject.is_map() ? "versions" : subject.has_deletes ? "keys and deletes" : "keys");
  if (subject.has_members) parts.emplace_back("members");
  if (subject.has_agree) parts.emplace_back("a text to agree on");
  return fmt::format("a server with {}, on a virtual network",
                     fmt::join(parts, parts.size() > 2 || subject.has_deletes ? ", and " : " and "));
}

}  // namespace

Profile server_profile() {
  return {.speaks = "",
          .title = title_of_server,
          .fixed_tests = [](const Subject& subject,
                            std::uint64_t seed) { return ServerTests(subject, seed).all(); },
          .quiet = kQuietOfTry,
          .turn = 10 * kSecond,
          .never_rests = true,
          .has_clients = false,
          .laps = {{40 * kSecond, 10 * kSecond, kQuietOfTry, 40, 5},
                   {120 * kSecond, 10 * kSecond, kQuietOfTry, 80, 7},
                   {300 * kSecond, 10 * kSecond, kQuietOfTry, 120, 9}},
          .short_runs = Lap{10 * kSecond, 3 * kSecond, kQuietOfTry, 12, 4},
          .faults = menu_of(kForMachines),
          .faults_of_one_process = menu_of(kForOneProcess),
          .changes = changes_for,
          .kill = "outage",
          .least_nodes = 3,  // many refuse to form a smaller cluster
          .least_rounds = 2,
          .has_extremes = false};
}

}  // namespace hearsay::questions
