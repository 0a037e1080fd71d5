// The table of tests in which nodes are told the actions that have a bound.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"
#include "search/suite/simple_tests.hpp"

namespace hearsay::search {
namespace {

/// Writes the steps of one test.
class ActionSteps {
 public:
  ActionSteps(const Subject& subject, NodeId nodes)
      : programs_(subject.file.programs), nodes_(nodes), larger_(subject.nodes.value_or(nodes + 2)) {}

  NodeId nodes() const { return nodes_; }

  void once(const std::string& name, const std::string& /*next*/) {
    wait_for_calm(name);
    tell(name);
  }

  /// The action comes on one node, on another one, and on the first one again. Then it takes turns with the
  /// next.
  void in_a_row(const std::string& name, const std::string& next) {
    for (NodeId turn = 0; turn < 3; ++turn) {
      wait_for_calm(name);
      tell(name, turn == 1 ? 1 : 0);
    }
    if (next == name) return;
    once(next, name);
    once(name, next);
  }

  /// An action for a role such as "replica of node 0" often swaps the two. So node 0 gets it next, and then
  /// those nodes get it again. The cluster is larger, so that there are several of them.
  void there_and_back(const std::string& name, const std::string& /*next*/) {
    const scenario::Ask& action = ask(name);
    if (scenario::Pattern(programs_.server.value().roles.at(action.role).match).groups() == 0) return;
    nodes_ = larger_;
    const std::string related = fmt::format("{{ role = \"{}\", of = 0, count = 1 }}", action.role);
    for (int turn = 0; turn < 4; ++turn) {
      wait_for_calm(name);
      tell_nodes(name, turn == 1 ? "0" : related, turn == 1 ? nodes_ - 1 : 0);
    }
  }

  /// Each of the two actions comes while the other one is under way. Then another node does the same, which
  /// meets what the first one has left.
  void at_once(const std::string& name, const std::string& next) {
    for (std::size_t place = 0; place < 2; ++place) {
      wait_for_calm(name);
      tell(name, place);
      tell(next, place);
      tell(name, next == name ? place + 1 : place);
    }
  }

  /// Each of the first nodes in turn hears of the action late, and from others first. The delay is long
  /// enough for a few rounds of gossip.
  void heard_late(const std::string& name, const std::string& /*next*/) {
    for (NodeId turn = 0; turn < 6; ++turn) {
      const NodeId hearer = turn % std::clamp<NodeId>(nodes_ - 1, 1, 3);
      end_round();
      add("late news", "delay",
          fmt::format("delay = \"3s\"\noptional = true\nto = {}\nfrom = {}", hearer,
                      ask(name).role.empty() ? std::to_string(node_with(name, 0))
                                             : fmt::format("{{ role = \"{}\" }}", ask(name).role)),
          5 * kSecond);
      tell(name);
      at_ += 5 * kSecond;
    }
  }

  std::vector<testgen::Step> steps;

 private:
  const scenario::Ask& ask(const std::string& name) const {
    return programs_.server.value().actions.at(name);
  }

  /// Returns the last node that has the action, or the one so many places before it.
  NodeId node_with(const std::string& name, std::size_t place) const {
    std::vector<NodeId> all;
    for (NodeId node = nodes_; node-- > 0;)
      if (scenario::server_of(programs_, node).actions.contains(name)) all.push_back(node);
    return all.empty() ? 0 : all[place % all.size()];
  }

  void add(const std::string& name, std::string_view kind, const std::string& keys,
           std::optional<Duration> length = {}) {
    const bool is_taken = std::ranges::count(steps, name, &testgen::Step::name) > 0;
    steps.push_back(testgen::step_of(is_taken ? fmt::format("{} {}", name, steps.size() + 1) : name, kind,
                                     keys, at_, length, programs_));
  }

  /// The end of a round waits for the bounds of its actions, and until the cluster is right.
  void end_round() {
    if (!steps.empty()) {
      at_ += kSecond / 4;
      add("settle", "settle", "");
    }
    at_ += kSecond / 4;
  }

  /// A cluster that has just formed may need longer than a short calm until its nodes agree.
  void wait_for_calm(const std::string& name) {
    if (steps.empty() && ask(name).calm)
      add("settle", "settle", "");
    else
      end_round();
    at_ += steps.empty() ? kSecond : ask(name).calm.value_or(scenario::kCalmBeforeAction) + kSecond / 4;
  }

  void tell(const std::string& name, std::size_t place = 0) {
    const scenario::Ask& action = ask(name);
    const NodeId node = node_with(name, place);
    tell_nodes(name,
               action.role.empty() ? std::to_string(node)
                                   : fmt::format("{{ role = \"{}\", count = 1 }}", action.role),
               node == 0 ? nodes_ - 1 : 0);
  }

  void tell_nodes(const std::string& name, const std::string& nodes, NodeId target) {
    add(name, "action",
        fmt::format("do = \"{}\"\nnodes = {}\n", name, nodes) +
            (scenario::has_target(ask(name), programs_.values) ? fmt::format("target = {}", target) : ""));
  }

  const scenario::Programs& programs_;
  NodeId nodes_;
  NodeId larger_;
  Duration at_ = kSecond / 2;
};

struct ActionTest {
  std::string_view name;
  bool (*takes)(const scenario::Ask& action);
  void (ActionSteps::*plays)(const std::string& action, const std::string& next);
  bool is_expensive;
  const char* about;
};

constexpr auto kActionTests = std::to_array<ActionTest>({
    {"timed actions", [](const scenario::Ask& each) { return !each.only_warns; }, &ActionSteps::once, false,
     "Each action with a bound comes once, without any fault."},
    {"slow actions", [](const scenario::Ask& each) { return each.only_warns; }, &ActionSteps::once, true,
     "Each action whose bound only warns comes once, without any fault."},
    {"action series", [](const scenario::Ask& each) { return each.calm.has_value(); }, &ActionSteps::in_a_row,
     false, "Actions follow each other as soon as their \"calm\" allows."},
    {"role swaps", [](const scenario::Ask& each) { return each.calm && !each.role.empty(); },
     &ActionSteps::there_and_back, false,
     "The first node and the nodes that belong to it get an action in turn."},
    {"action overlap", [](const scenario::Ask&) { return true; }, &ActionSteps::at_once, true,
     "Actions with a bound come at the same time, without any fault."},
    {"late news", [](const scenario::Ask& each) { return each.effect != nullptr; }, &ActionSteps::heard_late,
     false, "One node learns of an action three seconds later than the others."},
});

}  // namespace

std::vector<Test> action_tests(const Subject& subject, const testgen::TestCase& blank) {
  constexpr std::size_t kEnoughSteps = scenario::kMostFaults - 20;
  std::vector<Test> rows;
  for (const ActionTest& test : kActionTests) {
    std::vector<std::string> names;
    for (const auto& [name, action] : subject.server().value().actions)
      if (action.within > 0 && name != scenario::kRemove && test.takes(action)) names.push_back(name);
    ActionSteps script(subject, blank.nodes);
    for (std::size_t i = 0; i < names.size() && script.steps.size() < kEnoughSteps; ++i)
      (script.*test.plays)(names[i], names[(i + 1) % names.size()]);
    if (script.steps.empty()) continue;
    Test& row = rows.emplace_back(
        server_test(subject, blank, test.name, test.about, kSecond, std::move(script.steps), 0));
    row.test.set_text("clients", "recheck", "500ms");
    row.test.nodes = script.nodes();
    row.is_extra = test.is_expensive;
    row.may_not_apply = true;
    row.times_actions = !row.test.has(scenario::Effect::delays);
  }
  return rows;
}

}  // namespace hearsay::search
