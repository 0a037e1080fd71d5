// What `hearsay try` does for servers. Their timers count in seconds, and each virtual second costs far more
// than that of a small program. So faults last longer, and there are fewer runs.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/units.hpp"
#include "checks/flaws.hpp"
#include "checks/invariants.hpp"
#include "checks/kinds.hpp"
#include "scenario/groups.hpp"
#include "scenario/placeholders.hpp"
#include "search/suite/profile.hpp"
#include "search/suite/simple_tests.hpp"
#include "search/suite/table.hpp"
#include "workload/generator.hpp"

namespace hearsay::search {
namespace {

using testgen::Step;
using testgen::step_of;

constexpr Duration kQuietOfTry = 90 * kSecond;  // many servers repair, or try a lost peer, twice a minute
constexpr Duration kHalfMinute = 30 * kSecond;

class ServerTests {
 public:
  ServerTests(const Subject& subject, std::uint64_t seed)
      : subject_(subject), blank_(blank_test(subject, seed)), draw_(Key(seed, "ladder")) {
    const auto is_member = [&](NodeId node) {
      return scenario::server_of(subject.file.programs, node).is_member;
    };
    for (NodeId node = 0; node < blank_.nodes; ++node)
      if (is_member(node)) members_.push_back(node);
    if (members_.size() == blank_.nodes) return;
    if (members_.empty()) members_ = {0};
    any_node_ = fmt::format("nodes = {}", members_[draw_.number("member", 0, members_.size() - 1)]);
  }

  std::vector<Test> all() {
    const bool is_one = subject_.has_one_process();
    add(kCalm, "The cluster runs undisturbed.", 10 * kSecond).test.is_timed = true;
    add("partition",
        is_one ? "Nothing reaches one node for {about a minute}."
               : "The cluster is split in two for {about a minute}.",
        minute_, cut("split", kSecond, minute_));
    if (subject_.has_invariants())
      rows_.back().test.set_text("clients", "watch", format_duration(checks::kToRelapse));
    add("loss", "One in five datagrams, TCP packets or HTTP requests is dropped.", kHalfMinute,
        {step_of("loss", "drop", "probability = \"20%\"", kSecond, kHalfMinute)});
    if (!is_one) add_faults_on_nodes();
    if (subject_.is_map()) add_rows_of_maps();
    if (subject_.is_map() && subject_.file.programs.owned && members_.size() > 1 && !is_one) add_deletes();
    for (Test& row : rows_) row.is_early = true;
    if (!is_one && blank_.nodes > 1 && subject_.most_named) add_lost_name(*subject_.most_named);
    if (!is_one) {
      std::ranges::move(outage_tests(subject_, blank_, members_), std::back_inserter(rows_));
      std::ranges::move(action_tests(subject_, blank_), std::back_inserter(rows_));
    }
    if (!is_one)
      add("slow threads", "Single threads of all nodes are delayed at their system calls.", kHalfMinute,
          {step_of("stalls", "stall", "", 0, kHalfMinute)});
    add("resets", "Connections break.", kMinute,
        {step_of("resets", "reset", "probability = \"20%\"", kSecond, kMinute)})
        .if_idle = "nothing over TCP";
    if (!is_one && blank_.nodes > 1) add_changes();
    add("copies", "Every datagram arrives twice.", 10 * kSecond,
        {step_of("copies", "duplicate", "probability = \"100%\"", kSecond, 10 * kSecond)})
        .if_idle = "no datagrams";
    add("slow links", "Every packet takes 100 ms.", 10 * kSecond).test.latency = kSlowLinks;
    if (!is_one && blank_.nodes > 1 && subject_.has_members())
      add("clock jump", "The wall clock of one node jumps ahead.", 10 * kSecond,
          {step_of("step", "skew", any_node_ + "\nstep = \"90s\"", kSecond)}, 0);
    add_mixture();

    if (subject_.has_versions())  // what a server keeps for a lost peer has a limit
      add("backlog", "One node is cut off while clients make a thousand writes.", 2 * minute_,
          cut("alone", kSecond, 2 * minute_), 1'000)
          .is_extra = true;
    if (subject_.has_members() && members_.size() > 3 && !scenario::has_partial_views(subject_.file))
      add(kHalfAttached, "The last node reaches only the first one for {three minutes}.", 3 * kMinute,
          {step_of("firewall", "partition",
                   fmt::format("between = [{}, [{}]]", members_.back(),
                               fmt::join(members_.begin() + 1, members_.end() - 1, ", ")),
                   kSecond, 3 * kMinute)},
          0)
          .is_extra = true;
    if (blank_.nodes > 1) add_repeats();
    std::ranges::move(mechanism_tests(subject_, blank_, members_), std::back_inserter(rows_));
    for (Test& row : rows_)
      for (Step& step : row.test.steps) hit_further_clusters(step);
    std::ranges::stable_sort(rows_, {}, [](const Test& row) { return &entry_of(row.name); });
    // All fixed rows share one calm run, so it costs little to hold each against it.
    scenario::Expectation no_storm = scenario::expectation_of_none(*checks::figure_named(checks::kRestless));
    no_storm.severity = scenario::Severity::warn;
    for (Test& row : rows_)
      if (!row.test.steps.empty()) row.test.expectations = {no_storm};
    return std::move(rows_);
  }

 private:
  /// Clients spread their writes over `during`.
  Test& add(std::string_view name, const char* about, Duration during, std::vector<Step> steps = {},
            Duration writes = 20) {
    return rows_.emplace_back(server_test(subject_, blank_, name, about, during, std::move(steps), writes));
  }

  /// One process has no senders, so it cannot be split.
  std::vector<Step> cut(std::string_view way, Duration at, Duration length) const {
    if (blank_.nodes == 1) return {};
    return {drawn_step(subject_.has_one_process() ? "deaf" : way, blank_, subject_, at, length)};
  }

  /// A fault on the first or the last member also hits the first or the last node of each further cluster,
  /// and so on.
  void hit_further_clusters(Step& step) const {
    if (!step.has("nodes") || step.effect == scenario::Effect::asks || step.effect == scenario::Effect::joins)
      return;
    const auto& chosen = step.get<scenario::Selector>("nodes");
    std::set<NodeId> all;
    for (const auto& [name, cluster] : scenario::clusters_among(subject_.file.programs, blank_.nodes))
      for (std::size_t i = 0; !name.empty() && !chosen.ranges.empty() && i < members_.size(); ++i)
        if (scenario::selects(chosen, members_[i]))
          all.insert(cluster[cluster.size() - 1 -
                             (members_.size() - 1 - i) * (cluster.size() - 1) /
                                 std::max<std::size_t>(members_.size() - 1, 1)]);
    if (all.empty()) return;
    for (NodeId node = 0; node < blank_.nodes; ++node)
      if (scenario::selects(chosen, node)) all.insert(node);
    step.set("nodes", scenario::Selector::of_nodes({all.begin(), all.end()}));
  }

  void add_faults_on_nodes() {
    const std::string keep = fmt::format("state = \"keep\"\n{}\n", any_node_);
    if (subject_.has_members() && blank_.nodes > 1) {
      const std::vector<NodeId> victims = mortal_among(members_, subject_, blank_.nodes);
      const std::string death = victims == members_
                                    ? keep
                                    : fmt::format("state = \"keep\"\nnodes = {}",
                                                  victims[draw_.number("victim", 0, victims.size() - 1)]);
      add(kDeadNode, "One node is killed permanently.", 2 * kSecond,
          {step_of("death", "kill", death, kSecond)}, subject_.file.programs.owned ? 20 : 0);
      add("restart", "One node is killed, and restarts with its data directory.", kHalfMinute,
          {step_of("outage", "kill", keep, kSecond, kHalfMinute)}, 0);
    }
    if (subject_.crash && subject_.has_versions())  // right after a write
      add("crash", "Nodes are killed during the writes, and restart with their data directories.",
          kHalfMinute,
          {step_of("outage", "kill", keep + "every = \"9s\"\nlimit = 3", 3 * kSecond + kMillisecond,
                   2 * kSecond)});
    add(kFrozenNode, "One node is paused for {half a minute}.", kHalfMinute,
        {step_of("freeze", "pause", any_node_, kSecond, kHalfMinute)});
  }

  void add_lost_name(NodeId named) {
    const std::string names =
        fmt::format("{}", fmt::join(scenario::own_names_of(subject_.file.programs, named), "\", \""));
    Test& row = add(
        "lost name", "A machine loses power permanently, and lookups of its name are slow to fail.",
        kHalfMinute,
        {step_of("dead machine", "power-off", fmt::format("nodes = {}", named), kEarly),
         step_of("lost name", "dns",
                 fmt::format("names = [\"{}\"]\nhow = \"missing\"\ndelay = \"4s\"\noptional = true", names),
                 kEarly)});
    row.may_not_apply = true;
    if (!subject_.crash) row.test.is_durable = false;
  }

  /// All nodes have the first values before the fault begins, and no later write hides what it did.
  void add_rows_of_maps() {
    const auto with_keys = [this](Test& row) {
      if (blank_.find("publish", "keys") == nullptr) row.test.set("publish", "keys", std::int64_t{25});
    };
    with_keys(add("old values",
                  "One node is cut off for {two minutes}, and keeps values that the others replace.",
                  40 * kSecond, cut("alone", 20 * kSecond, 2 * minute_), 120));
    if (!subject_.has_one_process())
      with_keys(add("wrong clock", "The wall clock of one node is set back.", kMinute,
                    {step_of("step", "skew", any_node_ + "\nstep = \"-90s\"", kSecond)}, 120));
  }

  /// One owner gets all writes, and ends with well over a hundred tombstones. A server may compact them while
  /// another node still has the deleted keys.
  void add_deletes() {
    constexpr Duration kAway = 10 * kSecond;
    constexpr Duration kWrites = 750;
    const scenario::Server& server = subject_.server().value();
    const std::vector<NodeId> owners = workload::nodes_with_clients(subject_.file);
    if (!server.erase || owners.empty() || owners.front() >= members_.back()) return;
    const auto add_with = [&](std::string_view name, const char* about, Step step) {
      Test& row = add(name, about, 50 * kSecond, {std::move(step)}, kWrites);
      row.test.set("clients", "count", std::int64_t{owners.front()} + 1).is_durable &= subject_.crash;
      if (blank_.find("publish", "keys") == nullptr)
        row.test.set("publish", "keys", std::int64_t{server.read.value().asks_each_key ? 25 : 500});
    };
    add_with("many deletes", "One node is cut off for {45 seconds}, while an owner deletes many keys.",
             step_of("cut", "partition", fmt::format("between = [{}, \"*\"]", members_.back()), kAway,
                     45 * kSecond));
    add_with(
        "missed deletes",
        "One node is down for {two minutes}, while an owner deletes many keys. It restarts with its data "
        "directory.",
        step_of("outage", "kill", fmt::format("nodes = {}\nstate = \"keep\"", members_.back()), kAway,
                2 * minute_));
  }

  /// Adds a row in which the cluster changes while clients write. Without --crash, only the versions after a
  /// restart count.
  Test& change(std::string_view name, const char* about, Step step, Duration during = kHalfMinute) {
    Test& row = add(name, about, during, {std::move(step)});
    row.may_not_apply = true;
    if (!subject_.crash && !row.has_late_nodes()) row.test.is_durable = false;
    return row;
  }

  void add_changes() {
    const std::string last = fmt::format("nodes = {}", members_.back());
    change("late join", "The last node starts late, and joins.", step_of("join", "join", last, kEarly))
        .why_not =
        can_join() ? ""
        : scenario::has_jobs(subject_.file.programs)
            ? "a job may need all nodes from the start"
            : "\"setup\" forms the cluster only once; \"join\" in [nodes] would bring a late node in";
    change("rolling restart", "One node after the other is stopped, and starts again.",
           drawn_step("rolling restart", blank_, subject_, kEarly, 0),
           kEarly + 7 * kSecond * blank_.nodes + 20 * kSecond);
  }

  bool can_join() const { return faults::Stage{subject_.file.programs, blank_.nodes, 0, 0}.can_join(); }

  void add_mixture() {
    const std::vector<std::string_view> ways =
        subject_.has_one_process()
            ? std::vector<std::string_view>{"deaf", "loss", "resets", "delays", "bursts"}
            : std::vector<std::string_view>{"one way", "alone", "bridge", "delays", "freeze", "bursts",
                                            "split",   "clock", "loss",   "late",   "resets"};
    std::vector<Step>& steps = add(kMixed, "Several random faults.", kHalfMinute).test.steps;
    for (const NodeId index : draw_.of("mixture").shuffled(static_cast<NodeId>(ways.size())))
      if (const faults::Draw own = draw_.of(ways[index]);
          steps.size() < 3 && blank_.nodes >= testgen::Way::named(ways[index]).drawing->least_nodes)
        steps.push_back(drawn_step(ways[index], blank_, subject_, own.time("at", kSecond, 10 * kSecond),
                                   own.time("for", 5 * kSecond, 20 * kSecond)));
  }

  /// The cut outlasts the usual timeouts. A server may find a dead connection only when it has news, so
  /// clients write once in each repeat. Without writes, only the members that left can make packets grow.
  void add_repeats() {
    constexpr NodeId kGuests = 14;
    constexpr NodeId kMostWithGuests = 50;
    Step flap =
        subject_.has_one_process()
            ? step_of("flap", "drop", "probability = \"100%\"\nto = 1", kSecond, 12 * kSecond)
            : step_of("flap", "partition",
                      fmt::format("between = [{}, \"*\"]",
                                  scenario::targets_among(subject_.file.programs, blank_.nodes).at(1)),
                      kSecond, 12 * kSecond);
    flap.window.every = 20 * kSecond;
    Test& flapping = add("flapping", "One node is cut off again and again.", 8 * kMinute, {flap}, 24);
    flapping.test.interval -= kSecond / 3;
    flapping.is_extra = true;
    if (!subject_.has_members() || !can_join() || blank_.nodes > kMostWithGuests ||
        !scenario::server_of(subject_.file.programs, blank_.nodes + kGuests).is_member)
      return;
    const NodeId first = subject_.nodes.value_or(3);
    Test& row = add(
        "turnover", "New nodes join one after the other, and each leaves again.",
        10 * kSecond * kGuests + kSecond,
        {step_of("a member that joins and leaves", "join",
                 fmt::format("nodes = \"{}..{}\"\nevery = \"10s\"", first, first + kGuests - 1), kSecond)},
        0);
    row.test.nodes = first + kGuests;
    row.is_extra = row.may_not_apply = row.only_warns = true;
    for (NodeId guest = 0; guest < kGuests; ++guest)
      row.test.steps.push_back(step_of(fmt::format("leave {}", first + guest), "stop",
                                       fmt::format("nodes = {}", first + guest), (10 * guest + 7) * kSecond));
  }

  const Subject& subject_;
  testgen::TestCase blank_;
  faults::Draw draw_;
  Duration minute_ = draw_.time("minute", 50 * kSecond, 70 * kSecond) / kSecond *
                     kSecond;  // a round one would fall in step with timers
  std::vector<NodeId> members_;
  std::string any_node_ = "nodes = { count = 1 }";  // among them
  std::vector<Test> rows_;
};

std::string title_of_server(const Subject& subject) {
  const bool has_deletes = subject.server().value().erase.has_value();
  std::vector<std::string_view> parts;
  if (subject.has_versions())
    parts.emplace_back(!subject.is_map() ? "writes" : has_deletes ? "keys and deletes" : "keys");
  if (subject.has_members()) parts.emplace_back("members");
  if (subject.has_agree()) parts.emplace_back("a text to agree on");
  if (subject.has_invariants()) parts.emplace_back("invariants");
  if (parts.empty()) return "containers without any request";
  if (parts.size() > 2)
    return fmt::format("a server with {}, and {}", fmt::join(parts.begin(), parts.end() - 1, ", "),
                       parts.back());
  return fmt::format("a server with {}", fmt::join(parts, has_deletes ? ", and " : " and "));
}

}  // namespace

Test server_test(const Subject& subject, const testgen::TestCase& blank, std::string_view name,
                 const char* about, Duration during, std::vector<Step> steps, Duration writes) {
  Test row = {std::string(name), about, blank};
  row.test.is_timed = !subject.is_polled();  // Those reads cost time.
  row.test.length = during;
  row.test.steps = std::move(steps);
  row.test.versions = subject.has_versions() ? static_cast<std::uint64_t>(writes) : 0;
  row.test.interval = during / std::max<Duration>(writes, 1) / kMillisecond * kMillisecond;
  return row;
}

Profile server_profile() {
  return {.title = title_of_server,
          .fixed_tests = [](const Subject& subject,
                            std::uint64_t seed) { return ServerTests(subject, seed).all(); },
          .quiet = kQuietOfTry,
          .scale = testgen::scale_of_servers,

          .work = 76'000,
          .least_runs = 14,
          .work_of_run = 850,
          .work_with_rows = 200'000,
          .work_before_row = 7'000};
}

}  // namespace hearsay::search
