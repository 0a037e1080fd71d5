// The table of tests for operator actions that have a time bound (`within`).

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"
#include "search/suite/simple_tests.hpp"

namespace hearsay::search {
namespace {

/// Builds the steps of one test. Each public method with two names appends one arrangement of operator
/// actions. `name` is the action to test, and `next` is the action that the test takes after it.
class ActionSteps {
 public:
  ActionSteps(const ProgramUnderTest& program, NodeId nodes)
      : programs_(program.file.programs), nodes_(nodes), larger_(program.nodes.value_or(nodes + 2)) {}

  NodeId nodes() const { return nodes_; }

  void once(const std::string& name, const std::string& /*next*/) {
    wait_for_fault_free(name);
    add_action(name);
  }

  /// Runs the action on one node, on another, and on the first again. Then runs `next`, and the action once
  /// more.
  void in_a_row(const std::string& name, const std::string& next) {
    for (NodeId turn = 0; turn < 3; ++turn) {
      wait_for_fault_free(name);
      add_action(name, turn == 1 ? 1 : 0);
    }
    if (next == name) return;
    once(next, name);
    once(name, next);
  }

  /// Tests an action for a role such as "replica of node 0", which often swaps the two nodes' roles. It runs
  /// on such a replica, then on node 0, and then twice more on a replica. The cluster gets two extra nodes,
  /// so that there are several replicas.
  void there_and_back(const std::string& name, const std::string& /*next*/) {
    const scenario::RequestSpec& action = ask(name);
    if (scenario::Pattern(programs_.server.value().roles.at(action.role).match).groups() == 0) return;
    nodes_ = larger_;
    const std::string related = fmt::format("{{ role = \"{}\", of = 0, count = 1 }}", action.role);
    for (int turn = 0; turn < 4; ++turn) {
      wait_for_fault_free(name);
      add_action_on_nodes(name, turn == 1 ? "0" : related, turn == 1 ? nodes_ - 1 : 0);
    }
  }

  /// On one node, starts `name`, then `next`, then `name` again, without waiting for any to finish. Then
  /// another node does the same, and encounters the state that the first has left.
  void concurrent(const std::string& name, const std::string& next) {
    for (std::size_t index = 0; index < 2; ++index) {
      wait_for_fault_free(name);
      add_action(name, index);
      add_action(next, index);
      add_action(name, next == name ? index + 1 : index);
    }
  }

  /// Delays the messages from the acting node to each of the first nodes in turn, so that this node first
  /// learns of the action from others. The delay covers a few rounds of gossip.
  void delayed_delivery(const std::string& name, const std::string& /*next*/) {
    for (NodeId turn = 0; turn < 6; ++turn) {
      const NodeId hearer = turn % std::clamp<NodeId>(nodes_ - 1, 1, 3);
      end_round();
      add("late news", "delay",
          fmt::format("delay = \"3s\"\noptional = true\nto = {}\nfrom = {}", hearer,
                      ask(name).role.empty() ? std::to_string(node_with(name, 0))
                                             : fmt::format("{{ role = \"{}\" }}", ask(name).role)),
          5 * kSecond);
      add_action(name);
      at_ += 5 * kSecond;
    }
  }

  std::vector<testgen::TestStep> steps;

 private:
  const scenario::RequestSpec& ask(const std::string& name) const {
    return programs_.server.value().actions.at(name);
  }

  /// Returns the `index`-th node that has the action, counting backwards from the last, and wrapping around.
  NodeId node_with(const std::string& name, std::size_t index) const {
    std::vector<NodeId> all;
    for (NodeId node = nodes_; node-- > 0;)
      if (scenario::server_of(programs_, node).actions.contains(name)) all.push_back(node);
    return all.empty() ? 0 : all[index % all.size()];
  }

  void add(const std::string& name, std::string_view kind, const std::string& keys,
           std::optional<Duration> length = {}) {
    const bool is_taken = std::ranges::contains(steps, name, &testgen::TestStep::name);
    steps.push_back(testgen::step_of(is_taken ? fmt::format("{} {}", name, steps.size() + 1) : name, kind,
                                     keys, at_, length, programs_));
  }

  /// Ends the round. The run then waits for the time bounds of the round's actions, and until the cluster is
  /// correct.
  void end_round() {
    if (!steps.empty()) {
      at_ += kSecond / 4;
      add("settle", "settle", "");
    }
    at_ += kSecond / 4;
  }

  /// Advances the time by the fault-free period that the action needs before it runs (its key `calm`). If the
  /// action sets that key, even the test's first action waits until the cluster is correct, since a new
  /// cluster may take longer than that period to converge.
  void wait_for_fault_free(const std::string& name) {
    if (steps.empty() && ask(name).fault_free_time)
      add("settle", "settle", "");
    else
      end_round();
    at_ += steps.empty()
               ? kSecond
               : ask(name).fault_free_time.value_or(scenario::kFaultFreeTimeBeforeAction) + kSecond / 4;
  }

  void add_action(const std::string& name, std::size_t index = 0) {
    const scenario::RequestSpec& action = ask(name);
    const NodeId node = node_with(name, index);
    add_action_on_nodes(name,
                        action.role.empty() ? std::to_string(node)
                                            : fmt::format("{{ role = \"{}\", count = 1 }}", action.role),
                        node == 0 ? nodes_ - 1 : 0);
  }

  void add_action_on_nodes(const std::string& name, const std::string& nodes, NodeId target) {
    add(name, "action",
        fmt::format("do = \"{}\"\nnodes = {}\n", name, nodes) +
            (scenario::has_target(ask(name), programs_.values) ? fmt::format("target = {}", target) : ""));
  }

  const scenario::ProgramConfig& programs_;
  NodeId nodes_;
  NodeId larger_;
  Duration at_ = kSecond / 2;
};

struct ActionTest {
  std::string_view name;
  bool (*takes)(const scenario::RequestSpec& action);
  void (ActionSteps::*plays)(const std::string& action, const std::string& next);
  bool is_expensive;
  const char* about;
};

constexpr auto kActionTests = std::to_array<ActionTest>({
    {"timed actions", [](const scenario::RequestSpec& each) { return !each.only_warns; }, &ActionSteps::once,
     false, "Each action with a bound comes once, without any fault."},
    {"slow actions", [](const scenario::RequestSpec& each) { return each.only_warns; }, &ActionSteps::once,
     true, "Each action whose bound only warns comes once, without any fault."},
    {"action series", [](const scenario::RequestSpec& each) { return each.fault_free_time.has_value(); },
     &ActionSteps::in_a_row, false, "Actions follow each other as soon as their \"calm\" allows."},
    {"role swaps",
     [](const scenario::RequestSpec& each) { return each.fault_free_time && !each.role.empty(); },
     &ActionSteps::there_and_back, false,
     "The bootstrap node and the nodes that belong to it get an action in turn."},
    {"action overlap", [](const scenario::RequestSpec&) { return true; }, &ActionSteps::concurrent, true,
     "Actions with a bound come at the same time, without any fault."},
    {"late news", [](const scenario::RequestSpec& each) { return each.effect != nullptr; },
     &ActionSteps::delayed_delivery, false,
     "One node learns of an action three seconds later than the others."},
});

}  // namespace

std::vector<Test> action_tests(const ProgramUnderTest& program, const testgen::TestCase& blank) {
  constexpr std::size_t kEnoughSteps = scenario::kMaxFaults - 20;
  // Clients make one write if the run would otherwise have nothing to check.
  const Duration writes = program.has_members() || program.has_agree() || program.has_invariants() ? 0 : 1;
  std::vector<Test> tests;
  for (const ActionTest& test : kActionTests) {
    std::vector<std::string> names;
    for (const auto& [name, action] : program.server().value().actions)
      if (action.within > 0 && name != scenario::kRemove && test.takes(action)) names.push_back(name);
    ActionSteps script(program, blank.nodes);
    for (std::size_t i = 0; i < names.size() && script.steps.size() < kEnoughSteps; ++i)
      (script.*test.plays)(names[i], names[(i + 1) % names.size()]);
    if (script.steps.empty()) continue;
    Test& entry = tests.emplace_back(
        server_test(program, blank, test.name, test.about, kSecond, std::move(script.steps), writes));
    entry.test.set_text("clients", "recheck", "500ms");
    entry.test.nodes = script.nodes();
    entry.is_expensive_test = test.is_expensive;
    entry.may_not_apply = true;
    entry.times_actions = !entry.test.has(scenario::Effect::delays);
  }
  return tests;
}

}  // namespace hearsay::search
