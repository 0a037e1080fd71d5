#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.hpp"
#include "faults/momentary.hpp"
#include "scenario/groups.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::faults {
namespace {

class Action final : public Momentary {
 public:
  explicit Action(const Context& context) : Momentary(context), name_(context.rule.get<std::string>("do")) {
    if (context.rule.has("target"))
      targets_.emplace(context.rule.get<scenario::Selector>("target"), context, "target");
  }

 private:
  bool hit(NodeId node, Tick, NodeControl& control) override {
    if (!targets_) return control.ask(node, name_, {});
    const std::vector<NodeId> targets = targets_->nodes(opening());
    if (std::ranges::count(targets, node) > 0) return false;
    bool has_asked = false;
    for (const NodeId target : targets) has_asked |= control.ask(node, name_, target);
    return has_asked;
  }

  std::string name_;
  std::optional<Selection> targets_;
};

/// `must_be_in_time`: only those that fail a run if they are late, or that have their own "calm".
std::vector<std::string_view> plain_actions(const Stage& stage, bool must_be_in_time = false) {
  std::vector<std::string_view> names;
  if (stage.program.server)
    for (const auto& [name, ask] : stage.program.server->actions)
      if (name != scenario::kRemove && (!must_be_in_time || ask.calm || (ask.within > 0 && !ask.only_warns)))
        names.emplace_back(name);
  return names;
}

/// An action with a role is told to a node with that role, unless `may_lack_role`.
std::string keys_of_action(const std::string& name, const Draw& draw, const Stage& stage,
                           bool may_lack_role) {
  const scenario::Ask& action = stage.program.server.value().actions.at(name);
  Stage able = stage;  // about a node that has the action
  for (const NodeId node : stage.order(draw))
    if (!scenario::server_of(stage.program, able.focus).actions.contains(name)) able.focus = node;
  std::string keys =
      fmt::format("do = \"{}\"\n{}", name,
                  action.role.empty() || may_lack_role ? able.one() : able.with_role(draw, action.role));
  if (scenario::has_target(action, stage.program.values))
    keys += fmt::format("\ntarget = {}", able.order(draw).at(1 % stage.nodes));
  return keys;
}

std::string drawn_timed_action(const Draw& draw, const Stage& stage) {
  const std::vector<std::string_view> names = plain_actions(stage, true);
  return keys_of_action(std::string(names[draw.number("do", 0, names.size() - 1)]), draw, stage, false);
}

/// Each run leaves out a random half of the actions, so that one with a plain bug does not end them all.
std::string drawn_action(const Draw& draw, const Stage& stage) {
  if (!stage.action.empty()) return keys_of_action(std::string(stage.action), draw, stage, false);
  std::vector<std::string_view> names = plain_actions(stage);
  const auto is_left_out = [half = Draw(Key(stage.run, "actions"))](std::string_view name) {
    return half.one_in(2, name);
  };
  if (names.size() > 2 && !std::ranges::all_of(names, is_left_out)) std::erase_if(names, is_left_out);
  return keys_of_action(std::string(names[draw.number("do", 0, names.size() - 1)]), draw, stage,
                        draw.one_in(3, "focus"));
}

std::vector<Drawing> drawings_of_action() {
  return {
      {.name = "action",
       .noun = "an action",
       .keys = drawn_action,
       .fits = [](const Stage& stage) { return !plain_actions(stage).empty(); },
       .weight = 4,
       .least_nodes = 1,
       .has_length = false,
       .is_simple = true},
      {.name = "timed action",
       .noun = "an action",
       .keys = drawn_timed_action,
       .fits = [](const Stage& stage) { return !plain_actions(stage, true).empty(); },
       .place = Drawing::Place::at_rest,
       .least_nodes = 1,
       .has_length = false},
      {.name = "remove",
       .noun = "a removal",
       .keys = [](const Draw&,
                  const Stage& stage) { return fmt::format("do = \"remove\"\ntarget = {}", stage.focus); },
       .place = Drawing::Place::aftermath,
       .has_length = false}};
}

std::vector<scenario::Misfit> misfits_of_action(const scenario::Fault& rule,
                                                const scenario::Scenario& scenario) {
  const auto& actions = scenario.programs.server.value().actions;
  const auto& name = rule.get<std::string>("do");
  const bool removes = name == scenario::kRemove;
  if (!actions.contains(name)) {
    std::vector<std::string_view> names;
    names.reserve(actions.size());
    for (const auto& [known, action] : actions) names.emplace_back(known);
    return {{"do",
             removes ? "needs \"remove\" in [nodes]"
                     : fmt::format("is {}, which [nodes.actions] does not have{}", quote(name),
                                   names.empty() ? "" : suggestion(name, names)),
             "an action of [nodes]"}};
  }
  const bool takes_target = removes || scenario::has_target(actions.at(name), scenario.programs.values);
  if (takes_target && !rule.has("target"))
    return {{"",
             removes ? "needs \"target\": the node to remove" : "needs \"target\": its action has {target}",
             "a \"target\""}};
  if (!takes_target && rule.has("target"))
    return {{"target", "is only for do = \"remove\", and for an action that has {target}", "no \"target\""}};
  return {};
}

}  // namespace

Kind action() {
  return {
      .known = {.declaration =
                    {.name = "action",
                     .summary = "runs an operator's command on nodes that are up",
                     .parameters =
                         {{"do", ParameterType::name, "", "one of [nodes.actions], or \"remove\""},
                          {"nodes", ParameterType::nodes, "*",
                           "the nodes that run it; a random choice is made anew each time the fault starts"},
                          {"target", ParameterType::nodes, "none",
                           "the nodes to remove, or those for {target}; the command does not run on them"}},
                     .worlds = "servers"},
                .on_messages = false,
                .lasting = false,
                .effect = Effect::asks,
                .changes_cluster = [](const scenario::Fault&) { return true; }},
      .drawings = drawings_of_action(),
      .length_key = "",
      .misfits = misfits_of_action,
      .why_not_elsewhere = "other nodes take no operator commands",
      .instruction = "Run the action {do} on {nodes}",
      .on_nodes = new_fault<Action>};
}

}  // namespace hearsay::faults
