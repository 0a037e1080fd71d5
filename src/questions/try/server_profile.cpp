// What `hearsay try` does for servers. Their timers count in seconds, and each virtual second costs far more
// than that of a small program. So faults last longer, and there are fewer runs.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "programs/checks/flaws.hpp"
#include "programs/checks/kinds.hpp"
#include "questions/try/profile.hpp"
#include "scenario/groups.hpp"
#include "scenario/placeholders.hpp"
#include "search/deaths.hpp"

namespace hearsay::questions {
namespace {

using search::Step;
using search::step_of;

constexpr Duration kQuietOfTry = 90 * kSecond;  // many servers repair, or try a lost peer, twice a minute
constexpr Duration kHalfMinute = 30 * kSecond;
constexpr Duration kAt = 5 * kSecond + 100 * kMillisecond;  // when a change comes: between two writes

/// The cheap tests run in this order, which puts those first that find most bugs for their work.
/// docs/benchmarks.md has the figures.
constexpr std::array<std::string_view, 25> kOrderOfTests = {
    "calm",        "partition",      "dead machine", "rolling restart", "loss",
    "leave",       "dead node",      "restart",      "crash",           "old values",
    "frozen node", "wrong clock",    "seed restart", "slow links",      "quick restart",
    kMixed,        "double restart", "seeds down",   "lost name",       "timed actions",
    "late join",   "slow threads",   "resets",       "copies",          "clock jump"};

class ServerRows {
 public:
  ServerRows(const Subject& subject, std::uint64_t seed)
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

  std::vector<Row> all() {
    const bool is_one = subject_.has_one_process();
    add("calm", "Nothing is wrong.", 10 * kSecond).test.is_timed = true;
    add("partition",
        is_one ? "Nothing reaches one node for about a minute."
               : "The cluster is split in two for about a minute.",
        minute_, cut("split", kSecond, minute_));
    add("loss", "One in five datagrams, packets of TCP or requests of HTTP is dropped.", kHalfMinute,
        {step_of("loss", "drop", "probability = \"20%\"", kSecond, kHalfMinute)});
    if (!is_one) add_faults_on_nodes();
    if (subject_.is_map()) add_rows_of_maps();
    for (Row& row : rows_) row.is_early = true;
    if (!is_one && blank_.nodes > 1 && subject_.most_named) add_lost_name(*subject_.most_named);
    if (!is_one && members_.size() > 1) add_quick_restarts();
    if (!is_one)
      add("slow threads", "Single threads of all nodes are late at their system calls.", kHalfMinute,
          {step_of("stalls", "stall", "", 0, kHalfMinute)});
    add_timed_actions(false);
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
    std::ranges::stable_sort(rows_, {},
                             [](const Row& row) { return std::ranges::find(kOrderOfTests, row.name); });
    if (subject_.has_versions())  // what a server keeps for a lost peer has a limit
      add("backlog", "One node is cut off while clients write a thousand versions.", 2 * minute_,
          cut("alone", kSecond, 2 * minute_), 1'000)
          .is_extra = true;
    if (subject_.has_members() && members_.size() > 3 && !scenario::has_partial_views(subject_.file))
      add(kHalfAttached, "The last node reaches only the first one for three minutes.", 3 * kMinute,
          {step_of("firewall", "partition",
                   fmt::format("between = [{}, [{}]]", members_.back(),
                               fmt::join(members_.begin() + 1, members_.end() - 1, ", ")),
                   kSecond, 3 * kMinute)},
          0)
          .is_extra = true;
    if (!is_one && blank_.nodes > 2) add_outsiders();
    add_timed_actions(true);
    if (blank_.nodes > 1) add_repeats();
    // All fixed rows share one calm run, so it costs little to hold each against it.
    scenario::Expectation no_storm = scenario::expectation_of_none(*checks::figure_named(checks::kRestless));
    no_storm.severity = scenario::Severity::warn;
    for (Row& row : rows_)
      if (!row.test.steps.empty()) row.test.expectations = {no_storm};
    return std::move(rows_);
  }

 private:
  /// Clients spread their writes over `during`.
  Row& add(std::string_view name, const char* about, Duration during, std::vector<Step> steps = {},
           Duration writes = 20) {
    search::TestCase& test = rows_.emplace_back(Row{std::string(name), about, blank_}).test;
    test.is_timed = !subject_.is_polled();  // those reads cost time
    test.length = during;
    test.steps = std::move(steps);
    test.versions = subject_.has_versions() ? static_cast<std::uint64_t>(writes) : 0;
    test.interval = during / std::max<Duration>(writes, 1) / kMillisecond * kMillisecond;
    return rows_.back();
  }

  /// Returns those of these nodes that may die for good. If none may, it returns all, and the test does not
  /// apply.
  std::vector<NodeId> mortal(const std::vector<NodeId>& nodes) const {
    std::vector<NodeId> some = nodes;
    std::erase_if(some, [this](NodeId node) {
      return search::lost_group(subject_.file.programs, blank_.nodes, {node}).has_value();
    });
    return some.empty() ? nodes : some;
  }

  /// One process has no senders, so it cannot be split.
  std::vector<Step> cut(std::string_view way, Duration at, Duration length) const {
    if (blank_.nodes == 1) return {};
    return {drawn_step(subject_.has_one_process() ? "deaf" : way, blank_, subject_, at, length)};
  }

  void add_faults_on_nodes() {
    const std::string keep = fmt::format("state = \"keep\"\n{}\n", any_node_);
    if (subject_.has_members() && blank_.nodes > 1) {
      const std::vector<NodeId> victims = mortal(members_);
      const std::string death = victims == members_
                                    ? keep
                                    : fmt::format("state = \"keep\"\nnodes = {}",
                                                  victims[draw_.number("victim", 0, victims.size() - 1)]);
      add("dead node", "One node is killed for good.", 2 * kSecond,
          {step_of("death", "kill", death, kSecond)}, subject_.file.programs.owned ? 20 : 0);
      add("restart", "One node is killed, and starts again with its folder.", kHalfMinute,
          {step_of("outage", "kill", keep, kSecond, kHalfMinute)}, 0);
    }
    if (subject_.crash && subject_.has_versions())  // right after a write
      add("crash", "Nodes are killed among the writes, and start again with their folders.", kHalfMinute,
          {step_of("outage", "kill", keep + "every = \"9s\"\nlimit = 3", 3 * kSecond + kMillisecond,
                   2 * kSecond)});
    add("frozen node", "One node is paused for half a minute.", kHalfMinute,
        {step_of("freeze", "pause", any_node_, kSecond, kHalfMinute)});
  }

  void add_lost_name(NodeId named) {
    const std::string names =
        fmt::format("{}", fmt::join(scenario::own_names_of(subject_.file.programs, named), "\", \""));
    Row& row = add(
        "lost name", "A machine loses power for good, and lookups of its name are slow to fail.", kHalfMinute,
        {step_of("dead machine", "power-off", fmt::format("nodes = {}", named), kAt),
         step_of("lost name", "dns",
                 fmt::format("names = [\"{}\"]\nhow = \"missing\"\ndelay = \"4s\"\noptional = true", names),
                 kAt)});
    row.may_not_apply = true;
    if (!subject_.crash) row.test.is_durable = false;
  }

  /// All nodes have the first values before the fault begins, and no later write hides what it did.
  void add_rows_of_maps() {
    const auto with_keys = [this](Row& row) {
      if (blank_.find("publish", "keys") == nullptr) row.test.set("publish", "keys", std::int64_t{25});
    };
    with_keys(add("old values",
                  "One node is cut off for two minutes, and keeps values that the others replace.",
                  40 * kSecond, cut("alone", 20 * kSecond, 2 * minute_), 120));
    if (!subject_.has_one_process())
      with_keys(add("wrong clock", "The wall clock of one node is set back.", kMinute,
                    {step_of("step", "skew", any_node_ + "\nstep = \"-90s\"", kSecond)}, 120));
  }

  /// Adds a row in which the cluster changes while clients write. Without --crash, only the versions after a
  /// restart count.
  Row& change(std::string_view name, const char* about, Step step, Duration during = kHalfMinute) {
    Row& row = add(name, about, during, {std::move(step)});
    row.may_not_apply = true;
    if (!subject_.crash && !row.has_late_nodes()) row.test.is_durable = false;
    return row;
  }

  /// A node may stay outside after these. That takes the whole quiet time, and a second run to test the
  /// excuse.
  void add_outsiders() {
    const std::string last = fmt::format("nodes = {}\n", members_.back());
    if (!scenario::has_one_host(subject_.file))
      change("new address", "The last node is killed, and comes back at another address.",
             step_of("move", "kill", last + "state = \"keep\"\naddress = \"new\"", kAt, 2 * kSecond),
             15 * kSecond)
          .is_extra = true;
    if (can_join())
      change("empty folder", "The last machine loses power, and comes back with an empty folder.",
             step_of("replace", "power-off", last + "state = \"wipe\"", kAt, 2 * kSecond), 15 * kSecond)
          .is_extra = true;
  }

  void add_changes() {
    const std::string last = fmt::format("nodes = {}", members_.back());
    const std::vector<NodeId> victims = mortal(members_);
    const bool spares_first =
        scenario::has_one_contact(subject_.file.programs) && victims.front() == 0 && victims.size() > 1;
    const NodeId victim = victims[faults::Draw(Key(blank_.seed, "changes"))
                                      .number("victim", spares_first ? 1 : 0, victims.size() - 1)];
    change("late join", "The last node starts late, and joins.", step_of("join", "join", last, kAt)).why_not =
        can_join() ? ""
                   : "\"setup\" forms the cluster only once; \"join\" in [nodes] would bring a late node in";
    change("leave", "One node is asked to leave, and stays away.",
           step_of("leave", "stop", fmt::format("nodes = {}", victim), kAt));
    change("rolling restart", "One node after the other is stopped, and starts again.",
           drawn_step("rolling restart", blank_, subject_, kAt, 0),
           kAt + 7 * kSecond * blank_.nodes + 20 * kSecond);
    change("dead machine", "The last machine loses power for good, and falls silent.",
           step_of("dead machine", "power-off", fmt::format("nodes = {}", victims.back()), kAt));
    change("seed restart", "The first node is stopped, and starts again with its folder.",
           step_of("restart", "stop", "nodes = 0", kAt, 10 * kSecond));
    if (const std::vector<NodeId>& seeds = subject_.seeds;
        !seeds.empty() && !std::ranges::includes(seeds, members_))
      change("seeds down", "All nodes that the others name are down for a minute.",
             step_of("outage", "kill", fmt::format("nodes = [{}]\nstate = \"keep\"", fmt::join(seeds, ", ")),
                     kAt, kMinute),
             kAt + kMinute + 20 * kSecond);
  }

  /// A supervisor starts a node again before any peer has missed it.
  void add_quick_restarts() {
    const auto restart = [](const std::string& nodes) {
      return step_of("restart", "kill", fmt::format("nodes = [{}]\nstate = \"keep\"", nodes), kAt, kSecond);
    };
    change("quick restart", "The last node is killed, and is back after a second.",
           restart(std::to_string(members_.back())), 15 * kSecond);
    if (members_.size() > 2)
      change("double restart", "The last two nodes are killed, and are back after a second.",
             restart(fmt::format("{}, {}", members_.end()[-2], members_.back())), 15 * kSecond);
  }

  /// Each action with a bound of this severity comes once, when the cluster has had time to settle.
  void add_timed_actions(bool only_warn) {
    std::vector<Step> steps;
    Duration at = kSecond;
    for (const auto& [name, action] : subject_.server().value().actions) {
      if (action.within == 0 || action.only_warns != only_warn || name == scenario::kRemove ||
          subject_.has_one_process())
        continue;
      NodeId node = blank_.nodes - 1;
      while (node > 0 && !scenario::server_of(subject_.file.programs, node).actions.contains(name)) --node;
      std::string keys =
          fmt::format("do = \"{}\"\nnodes = {}", name,
                      action.role.empty() ? std::to_string(node)
                                          : fmt::format("{{ role = \"{}\", count = 1 }}", action.role));
      if (scenario::has_target(action, subject_.file.programs.values))
        keys += fmt::format("\ntarget = {}", node == 0 ? blank_.nodes - 1 : 0);
      steps.push_back(step_of(name, "action", keys, at, {}, subject_.file.programs));
      at += std::max(scenario::kCalmBeforeAction, action.within) + 2 * kSecond;
    }
    if (steps.empty()) return;
    Row& row = add(only_warn ? "slow actions" : "timed actions",
                   "Each action with a bound comes once, without any fault.", kSecond, std::move(steps), 0);
    row.is_extra = only_warn;
    row.may_not_apply = true;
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
          steps.size() < 3 && blank_.nodes >= search::Way::named(ways[index]).drawing->least_nodes)
        steps.push_back(drawn_step(ways[index], blank_, subject_, own.time("at", kSecond, 10 * kSecond),
                                   own.time("for", 5 * kSecond, 20 * kSecond)));
  }

  /// The cut outlasts the usual timeouts. A server may find a dead connection only when it has news, so
  /// clients write once in each repeat. Without writes, only the members that left can make packets grow.
  void add_repeats() {
    constexpr NodeId kGuests = 14;
    constexpr NodeId kMostWithGuests = 50;
    Step flap = subject_.has_one_process()
                    ? step_of("flap", "drop", "probability = \"100%\"\nto = 1", kSecond, 12 * kSecond)
                    : step_of("flap", "partition", "between = [1, \"*\"]", kSecond, 12 * kSecond);
    flap.window.every = 20 * kSecond;
    Row& flapping = add("flapping", "One node is cut off again and again.", 8 * kMinute, {flap}, 24);
    flapping.test.interval -= kSecond / 3;
    flapping.is_extra = true;
    if (!subject_.has_members() || !can_join() || blank_.nodes > kMostWithGuests ||
        !scenario::server_of(subject_.file.programs, blank_.nodes + kGuests).is_member)
      return;
    const NodeId first = subject_.nodes.value_or(3);
    Row& row = add(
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
  search::TestCase blank_;
  faults::Draw draw_;
  Duration minute_ = draw_.time("minute", 50 * kSecond, 70 * kSecond) / kSecond *
                     kSecond;  // a round one would fall in step with timers
  std::vector<NodeId> members_;
  std::string any_node_ = "nodes = { count = 1 }";  // among them
  std::vector<Row> rows_;
};

std::string title_of_server(const Subject& subject) {
  const bool has_deletes = subject.server().value().erase.has_value();
  std::vector<std::string_view> parts;
  if (subject.has_versions())
    parts.emplace_back(!subject.is_map() ? "versions" : has_deletes ? "keys and deletes" : "keys");
  if (subject.has_members()) parts.emplace_back("members");
  if (subject.has_agree()) parts.emplace_back("a text to agree on");
  if (subject.has_invariants()) parts.emplace_back("invariants");
  if (parts.size() > 2)
    return fmt::format("a server with {}, and {}, on a virtual network",
                       fmt::join(parts.begin(), parts.end() - 1, ", "), parts.back());
  return fmt::format("a server with {}, on a virtual network",
                     fmt::join(parts, has_deletes ? ", and " : " and "));
}

}  // namespace

Profile server_profile() {
  return {.title = title_of_server,
          .fixed_rows = [](const Subject& subject,
                           std::uint64_t seed) { return ServerRows(subject, seed).all(); },
          .quiet = kQuietOfTry,
          .scale = search::scale_of_servers,

          .work = 76'000,
          .least_runs = 14,
          .work_of_run = 850,
          .work_with_rows = 200'000,
          .work_before_row = 7'000};
}

}  // namespace hearsay::questions
