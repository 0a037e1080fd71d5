// The fixed tests and the search budget of `hearsay try` for servers. Their timers count in seconds, and a
// virtual second costs far more than with a Maelstrom program. So faults last longer, and there are fewer
// runs.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/invariants.hpp"
#include "checks/kinds.hpp"
#include "scenario/groups.hpp"
#include "search/suite/profile.hpp"
#include "search/suite/simple_tests.hpp"
#include "search/suite/table.hpp"
#include "workload/generator.hpp"

namespace hearsay::search {
namespace {

using testgen::step_of;
using testgen::TestStep;

// Many servers run anti-entropy, or retry a lost peer, only every 30 s.
constexpr Duration kRecoveryPeriodOfTry = 90 * kSecond;
constexpr Duration kHalfMinute = 30 * kSecond;

class ServerTests {
 public:
  ServerTests(const ProgramUnderTest& program, std::uint64_t seed)
      : program_(program), blank_(blank_test(program, seed)), random_(RandomKey(seed, "ladder")) {
    const auto is_member = [&](NodeId node) {
      return scenario::server_of(program.file.programs, node).is_member;
    };
    for (NodeId node = 0; node < blank_.nodes; ++node)
      if (is_member(node)) members_.push_back(node);
    if (members_.size() == blank_.nodes) return;
    if (members_.empty()) members_ = {0};
    any_node_ = fmt::format("nodes = {}", members_[random_.number("member", 0, members_.size() - 1)]);
  }

  std::vector<Test> all() {
    const bool is_one = program_.has_one_process();
    add(kFaultFree, "The cluster runs undisturbed.", 10 * kSecond).test.is_timed = true;
    add("partition",
        is_one ? "Nothing reaches one node for {about a minute}."
               : "The cluster is split in two for {about a minute}.",
        minute_, cut("split", kSecond, minute_));
    if (program_.has_invariants())
      tests_.back().test.set_text("clients", "watch", format_duration(checks::kRelapseWatchTime));
    add("loss", "The network loses packets at random. Nodes must retransmit.", kHalfMinute,
        {step_of("loss", "drop", "probability = \"20%\"", kSecond, kHalfMinute)})
        .strains_detector = program_.has_members();
    if (!is_one) add_faults_on_nodes();
    if (program_.is_map()) add_tests_of_maps();
    if (program_.is_map() && program_.file.programs.owned && members_.size() > 1 && !is_one) add_deletes();
    for (Test& test : tests_) test.is_early = true;
    if (!is_one && blank_.nodes > 1 && program_.most_looked_up) add_lost_name(*program_.most_looked_up);
    if (!is_one) {
      std::ranges::move(outage_tests(program_, blank_, members_), std::back_inserter(tests_));
      std::ranges::move(action_tests(program_, blank_), std::back_inserter(tests_));
      add("slow threads", "Single threads of all nodes are delayed at their system calls.", kHalfMinute,
          {step_of("stalls", "stall", "", 0, kHalfMinute)});
    }
    add("resets", "Connections break.", kMinute,
        {step_of("resets", "reset", "probability = \"20%\"", kSecond, kMinute)})
        .idle_text = "nothing over TCP";
    // TCP retransmits a lost packet, so only a dropped response reveals a request that has no timeout.
    if (const auto& write = program_.server().value().write;
        write && write->form == scenario::RequestSpec::Form::http)
      add("lost answers", "Answers to HTTP requests never come, although the connections stay open.",
          kHalfMinute,
          {step_of("answers", "drop", "probability = \"20%\"\nwhat = \"response\"", kSecond, kHalfMinute)})
          .idle_text = "no HTTP requests";
    if (!is_one && blank_.nodes > 1) add_changes();
    add("copies", "Every datagram arrives twice.", 10 * kSecond,
        {step_of("copies", "duplicate", "probability = \"100%\"", kSecond, 10 * kSecond)})
        .idle_text = "no datagrams";
    add("slow links", "Every packet takes 100 ms.", 10 * kSecond).test.latency = kSlowLinks;
    if (!is_one && blank_.nodes > 1 && program_.has_members())
      add("clock jump", "The wall clock of one node jumps ahead.", 10 * kSecond,
          {step_of("step", "skew", any_node_ + "\nstep = \"90s\"", kSecond)}, 0);
    add_mixture();

    // `backlog` overflows the queue that a server keeps for an unreachable peer.
    if (program_.has_versions())
      add("backlog", "One node is cut off while clients make a thousand writes.", 2 * minute_,
          cut("alone", kSecond, 2 * minute_), 1'000)
          .is_expensive_test = true;
    if (program_.has_members() && members_.size() > 3 && !scenario::has_partial_views(program_.file)) {
      Test& test =
          add("half attached", "The last node reaches only the first one for {three minutes}.", 3 * kMinute,
              {step_of("firewall", "partition",
                       fmt::format("between = [{}, [{}]]", members_.back(),
                                   fmt::join(members_.begin() + 1, members_.end() - 1, ", ")),
                       kSecond, 3 * kMinute)},
              0);
      test.is_expensive_test = test.may_go_unnoticed = true;
    }
    if (blank_.nodes > 1) add_repeats();
    if (may_be_a_pair()) {
      add_pair("resets");
      add_pair("loss");
    }
    std::ranges::move(mechanism_tests(program_, blank_, members_), std::back_inserter(tests_));
    for (Test& test : tests_)
      for (TestStep& step : test.test.steps) hit_further_clusters(step);
    std::ranges::stable_sort(tests_, {}, [](const Test& test) { return &entry_of(test.name); });
    // Warn of traffic that does not return to its normal level after the faults. That is cheap, since all
    // fixed tests share one fault-free reference run.
    scenario::Expectation no_storm = scenario::expectation_of_none(*checks::metric_named(checks::kRestless));
    no_storm.severity = scenario::Severity::warn;
    for (Test& test : tests_)
      if (!test.test.steps.empty()) test.test.expectations = {no_storm};
    return std::move(tests_);
  }

 private:
  /// Adds a test in which clients spread their writes over `during`.
  Test& add(std::string_view name, const char* about, Duration during, std::vector<TestStep> steps = {},
            Duration writes = 20) {
    return tests_.emplace_back(server_test(program_, blank_, name, about, during, std::move(steps), writes));
  }

  /// Returns the step of a partition. If all nodes share one process, messages have no known sender, so the
  /// step drops everything sent to one node instead.
  std::vector<TestStep> cut(std::string_view generator_name, Duration at, Duration length) const {
    if (blank_.nodes == 1) return {};
    return {drawn_step(program_.has_one_process() ? "deaf" : generator_name, blank_, program_, at, length)};
  }

  /// A description may define further clusters beside the main one. Extends a step on members of the main
  /// cluster to the node at the same relative position in each further cluster: the first for the first, the
  /// last for the last, and so on.
  void hit_further_clusters(TestStep& step) const {
    if (step.traits().nodes == nullptr || step.effect == scenario::Effect::requests ||
        step.effect == scenario::Effect::joins)
      return;
    const scenario::Selector& chosen = *step.traits().nodes;
    std::set<NodeId> all;
    for (const auto& [name, cluster] : scenario::clusters_among(program_.file.programs, blank_.nodes))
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
    if (program_.has_members() && blank_.nodes > 1) {
      const std::vector<NodeId> victims = killable_among(members_, program_, blank_.nodes);
      const std::string death = victims == members_
                                    ? keep
                                    : fmt::format("state = \"keep\"\nnodes = {}",
                                                  victims[random_.number("victim", 0, victims.size() - 1)]);
      add(kDeadNode, "One node is killed permanently.", 2 * kSecond,
          {step_of("death", "kill", death, kSecond)}, program_.file.programs.owned ? 20 : 0);
      add("restart", "One node is killed, and restarts with its data directory.", kHalfMinute,
          {step_of("outage", "kill", keep, kSecond, kHalfMinute)}, 0);
    }
    if (program_.is_durable() && program_.has_versions())  // Each kill of `crash` comes right after a write.
      add("crash", "Nodes are killed during the writes, and restart with their data directories.",
          kHalfMinute,
          {step_of("outage", "kill", keep + "every = \"9s\"\nlimit = 3", 3 * kSecond + kMillisecond,
                   2 * kSecond)});
    add(kFrozenNode, "One node is paused for {half a minute}.", kHalfMinute,
        {step_of("freeze", "pause", any_node_, kSecond, kHalfMinute)});
  }

  void add_lost_name(NodeId named) {
    const std::string names =
        fmt::format("{}", fmt::join(scenario::own_names_of(program_.file.programs, named), "\", \""));
    Test& test = add(
        "lost name", "A machine loses power permanently, and lookups of its name are slow to fail.",
        kHalfMinute,
        {step_of("dead machine", "power-off", fmt::format("nodes = {}", named), kEarly),
         step_of("lost name", "dns",
                 fmt::format("names = [\"{}\"]\nhow = \"missing\"\ndelay = \"4s\"\noptional = true", names),
                 kEarly)});
    test.may_not_apply = true;
  }

  /// Adds the tests for key-value workloads. In the test `old values`, every node has a value for each key
  /// before the partition begins. The writes stop before the partition heals, so that no later write
  /// overwrites a stale value and hides it.
  void add_tests_of_maps() {
    const auto with_keys = [this](Test& test) {
      if (blank_.find("publish", "keys") == nullptr) test.test.set("publish", "keys", std::int64_t{25});
    };
    with_keys(add("old values",
                  "One node is cut off for {two minutes}, and keeps values that the others replace.",
                  40 * kSecond, cut("alone", 20 * kSecond, 2 * minute_), 120));
    if (!program_.has_one_process())
      with_keys(add("wrong clock", "The wall clock of one node is set back.", kMinute,
                    {step_of("step", "skew", any_node_ + "\nstep = \"-90s\"", kSecond)}, 120));
  }

  /// Adds tests for servers in which each key is owned by one node. One owner gets all writes, and ends with
  /// well over a hundred tombstones. A server may compact those while another node still has the deleted
  /// keys.
  void add_deletes() {
    constexpr Duration kAway = 10 * kSecond;
    constexpr Duration kWrites = 750;
    const scenario::Server& server = program_.server().value();
    const std::vector<NodeId> owners = workload::nodes_with_clients(program_.file);
    if (!server.erase || owners.empty() || owners.front() >= members_.back()) return;
    const auto add_with = [&](std::string_view name, const char* about, TestStep step) {
      Test& test = add(name, about, 50 * kSecond, {std::move(step)}, kWrites);
      test.test.set("clients", "count", std::int64_t{owners.front()} + 1);
      if (blank_.find("publish", "keys") == nullptr)
        test.test.set("publish", "keys", std::int64_t{server.read.value().reads_each_key ? 25 : 500});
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

  /// Adds a test in which the cluster's membership changes while clients write.
  Test& change(std::string_view name, const char* about, TestStep step, Duration during = kHalfMinute) {
    Test& test = add(name, about, during, {std::move(step)});
    test.may_not_apply = true;
    return test;
  }

  void add_changes() {
    const std::string last = fmt::format("nodes = {}", members_.back());
    const std::string why_no_join =
        can_join() ? ""
        : scenario::has_jobs(program_.file.programs)
            ? "a job may need all nodes from the start"
            : "\"setup\" forms the cluster only once; \"join\" in [nodes] would bring a late node in";
    change("late join", "The last node starts late, and joins.", step_of("join", "join", last, kEarly))
        .why_not = why_no_join;
    add_isolated_join().why_not = why_no_join;
    add_large_join().why_not = why_no_join;
    change("rolling restart", "One node after the other is stopped, and starts again.",
           drawn_step("rolling restart", blank_, program_, kEarly, 0),
           kEarly + 7 * kSecond * blank_.nodes + 20 * kSecond);
  }

  /// Adds a test of a node that joins while it has no route to the others. Its calls fail immediately,
  /// because if its packets were silently dropped, TCP would retry on the program's behalf. The partition has
  /// `optional = true`, so the test can pass even if it hits no packet: a UDP socket that cannot connect
  /// sends none.
  Test& add_isolated_join() {
    const NodeId last = members_.back();
    Test& test = change(
        "isolated join",
        "The last node starts late, and reaches nobody for {ten seconds}. It must keep trying to join.",
        step_of("no route", "partition",
                fmt::format("between = [{}, \"*\"]\nhow = \"unreachable\"\noptional = true", last), kEarly,
                10 * kSecond));
    test.test.steps.push_back(join_of_last_node(kEarly));
    test.warns = Warns::always;
    test.may_go_unnoticed = test.ignores_detection = true;
    return test;
  }

  testgen::TestStep join_of_last_node(Tick at) const {
    const bool is_listed = scenario::knows_only_listed_peers(program_.file.programs);
    return step_of("join", "join",
                   fmt::format("nodes = {}\n{}", members_.back(), is_listed ? "peers = \"all\"" : ""), at);
  }

  /// Adds a test of a join when the state is far larger than one packet, both in the exchanges among the old
  /// nodes and in the transfer to the new one.
  Test& add_large_join() {
    constexpr Duration kWrites = 1'000;
    constexpr Duration kWriting = 10 * kSecond;
    Test& test = add("large join", "The last node joins a cluster that has taken a thousand writes.",
                     kWriting, {join_of_last_node(kWriting + kSecond)}, kWrites);
    if (program_.is_map() && blank_.find("publish", "keys") == nullptr &&
        !program_.server().value().read.value().reads_each_key)
      test.test.set("publish", "keys", std::int64_t{kWrites});
    test.may_not_apply = test.ignores_detection = true;
    return test;
  }

  /// Whether the program can be tested with two nodes. Groups, roles and the request `setup` rely on
  /// particular nodes. And if one process runs the whole cluster, it may contain more nodes than the two that
  /// Hearsay queries.
  bool may_be_a_pair() const {
    const scenario::Server& server = program_.server().value();
    return blank_.nodes > 2 && !program_.has_fixed_size && !program_.has_one_process() &&
           program_.file.programs.groups.empty() && program_.file.cluster.groups.empty() &&
           server.roles.empty() && !server.setup;
  }

  /// Adds a two-node copy of the named test. In a larger cluster, a third node would supply what one broken
  /// link has lost.
  void add_pair(std::string_view name) {
    Test test = *std::ranges::find(tests_, name, &Test::name);
    test.name = "two-node " + test.name;
    test.about += " The cluster has only two nodes, so no third one can supply what is lost.";
    test.test.nodes = 2;
    test.is_early = false;
    test.is_pair = test.may_not_apply = true;
    tests_.push_back(std::move(test));
  }

  bool can_join() const {
    return faults::GeneratorContext{program_.file.programs, blank_.nodes, 0, 0}.can_join();
  }

  void add_mixture() {
    const std::vector<std::string_view> generator_names =
        program_.has_one_process()
            ? std::vector<std::string_view>{"deaf", "loss", "resets", "delays", "bursts"}
            : std::vector<std::string_view>{"one way", "alone", "bridge", "delays", "freeze", "bursts",
                                            "split",   "clock", "loss",   "late",   "resets"};
    std::vector<TestStep>& steps = add(kMixed, "Several random faults.", kHalfMinute).test.steps;
    for (const NodeId index : random_.of("mixture").shuffled(static_cast<NodeId>(generator_names.size())))
      if (const faults::RandomSource own = random_.of(generator_names[index]);
          steps.size() < 3 &&
          blank_.nodes >= testgen::StepGenerator::named(generator_names[index]).generator->min_nodes)
        steps.push_back(drawn_step(generator_names[index], blank_, program_,
                                   own.time("at", kSecond, 10 * kSecond),
                                   own.time("for", 5 * kSecond, 20 * kSecond)));
  }

  /// Adds the tests `flapping` and `turnover`. In `flapping`, each partition outlasts the usual timeouts, and
  /// clients write once per cycle, since a server may notice a dead connection only when it has data to send.
  /// `turnover` has no writes, so only the departed members can make packets grow.
  void add_repeats() {
    constexpr NodeId kGuests = 14;
    constexpr NodeId kMaxWithGuests = 50;
    TestStep flap =
        program_.has_one_process()
            ? step_of("flap", "drop", "probability = \"100%\"\nto = 1", kSecond, 12 * kSecond)
            : step_of("flap", "partition",
                      fmt::format("between = [{}, \"*\"]",
                                  scenario::targets_among(program_.file.programs, blank_.nodes).at(1)),
                      kSecond, 12 * kSecond);
    flap.window.every = 20 * kSecond;
    Test& flapping = add("flapping", "One node is cut off again and again.", 8 * kMinute, {flap}, 24);
    flapping.test.interval -= kSecond / 3;
    flapping.is_expensive_test = true;
    if (!program_.has_members() || !can_join() || blank_.nodes > kMaxWithGuests ||
        !scenario::server_of(program_.file.programs, blank_.nodes + kGuests).is_member)
      return;
    const NodeId first = program_.nodes.value_or(3);
    Test& test = add(
        "turnover", "New nodes join one after the other, and each leaves again.",
        10 * kSecond * kGuests + kSecond,
        {step_of("a member that joins and leaves", "join",
                 fmt::format("nodes = \"{}..{}\"\nevery = \"10s\"", first, first + kGuests - 1), kSecond)},
        0);
    test.test.nodes = first + kGuests;
    test.is_expensive_test = test.may_not_apply = true;
    test.warns = Warns::if_too_large;
    for (NodeId guest = 0; guest < kGuests; ++guest)
      test.test.steps.push_back(step_of(fmt::format("leave {}", first + guest), "stop",
                                        fmt::format("nodes = {}", first + guest),
                                        (10 * guest + 7) * kSecond));
  }

  const ProgramUnderTest& program_;
  testgen::TestCase blank_;
  faults::RandomSource random_;
  // A random length of about a minute. Exactly one minute could synchronize with the program's timers.
  Duration minute_ = random_.time("minute", 50 * kSecond, 70 * kSecond) / kSecond * kSecond;
  std::vector<NodeId> members_;
  std::string any_node_ = "nodes = { count = 1 }";  // A TOML line that selects one random member.
  std::vector<Test> tests_;
};

std::string title_of_server(const ProgramUnderTest& program) {
  const bool has_deletes = program.server().value().erase.has_value();
  std::vector<std::string_view> parts;
  if (program.has_versions())
    parts.emplace_back(!program.is_map() ? "writes" : has_deletes ? "keys and deletes" : "keys");
  if (program.has_members()) parts.emplace_back("members");
  if (program.has_agree()) parts.emplace_back("a text to agree on");
  if (program.has_invariants()) parts.emplace_back("invariants");
  if (parts.empty()) return "containers without any request";
  if (parts.size() > 2)
    return fmt::format("a server with {}, and {}", fmt::join(parts.begin(), parts.end() - 1, ", "),
                       parts.back());
  return fmt::format("a server with {}", fmt::join(parts, has_deletes ? ", and " : " and "));
}

}  // namespace

Test server_test(const ProgramUnderTest& program, const testgen::TestCase& blank, std::string_view name,
                 const char* about, Duration during, std::vector<TestStep> steps, Duration writes) {
  Test test = {std::string(name), about, blank};
  // Latency is not measured if `read` is polled, since the extra reads would be slow.
  test.test.is_timed = !program.is_polled();
  test.test.length = during;
  test.test.steps = std::move(steps);
  test.test.versions = program.has_versions() ? static_cast<std::uint64_t>(writes) : 0;
  test.test.interval = during / std::max<Duration>(writes, 1) / kMillisecond * kMillisecond;
  return test;
}

TestProfile server_profile() {
  return {.title = title_of_server,
          .fixed_tests = [](const ProgramUnderTest& program,
                            std::uint64_t seed) { return ServerTests(program, seed).all(); },
          .recovery_period = kRecoveryPeriodOfTry,
          .scale = testgen::scale_of_servers,

          .work = 76'000,
          .min_runs = 14,
          .work_of_run = 850,
          .work_with_fixed_tests = 200'000,
          .work_before_fixed_test = 7'000};
}

}  // namespace hearsay::search
