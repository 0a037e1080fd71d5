// The fault `action`: runs an operator's command, such as the removal of a member, on nodes that are up.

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
#include "scenario/words.hpp"

namespace hearsay::faults {
namespace {

class Action final : public MomentaryFault {
 public:
  explicit Action(const Context& context)
      : MomentaryFault(context), name_(context.rule.get<std::string>("do")) {
    if (context.rule.has("target"))
      targets_.emplace(context.rule.get<scenario::Selector>("target"), context, "target");
  }

 private:
  bool hit(NodeId node, Tick, NodeControl& control) override {
    if (!targets_) return control.request(node, name_, {});
    const std::vector<NodeId> targets = targets_->nodes(opening());
    if (std::ranges::contains(targets, node)) return false;
    bool has_asked = false;
    for (const NodeId target : targets) has_asked |= control.request(node, name_, target);
    return has_asked;
  }

  std::string name_;
  std::optional<NodeSelection> targets_;
};

/// Returns the names of the server's actions, except `remove`. With `must_be_in_time`, returns only the
/// actions that fail a run if they take longer than their key `within` allows, or that set the key `calm`
/// (how long the cluster must have been converged before the action's duration is checked).
std::vector<std::string_view> plain_actions(const GeneratorContext& generator_context,
                                            bool must_be_in_time = false) {
  std::vector<std::string_view> names;
  if (generator_context.program.server)
    for (const auto& [name, ask] : generator_context.program.server->actions)
      if (name != scenario::kRemove &&
          (!must_be_in_time || ask.fault_free_time || (ask.within > 0 && !ask.only_warns)))
        names.emplace_back(name);
  return names;
}

/// Returns the TOML keys of a fault that runs the action `name`. An action may declare that it is meant for
/// nodes with a role, such as the leader. The fault then selects such a node, unless `is_role_optional`.
std::string keys_of_action(const std::string& name, const RandomSource& random,
                           const GeneratorContext& context, bool is_role_optional) {
  const scenario::RequestSpec& action = context.program.server.value().actions.at(name);
  // A copy in which `focus`, the node that the step targets, has the action.
  GeneratorContext able = context;
  for (const NodeId node : context.order(random))
    if (!scenario::server_of(context.program, able.focus).actions.contains(name)) able.focus = node;
  std::string keys =
      fmt::format("do = \"{}\"\n{}", name,
                  action.role.empty() || is_role_optional ? able.one() : able.with_role(random, action.role));
  if (scenario::has_target(action, context.program.values))
    keys += fmt::format("\ntarget = {}", able.order(random).at(1 % context.nodes));
  return keys;
}

std::string drawn_timed_action(const RandomSource& random, const GeneratorContext& context) {
  const std::vector<std::string_view> names = plain_actions(context, true);
  return keys_of_action(std::string(names[random.number("do", 0, names.size() - 1)]), random, context, false);
}

/// Draws the keys of a random action. Each run leaves out a random half of the actions, so that one action
/// with an obvious bug does not end every run and hide the other bugs.
std::string drawn_action(const RandomSource& random, const GeneratorContext& context) {
  if (!context.action.empty()) return keys_of_action(std::string(context.action), random, context, false);
  std::vector<std::string_view> names = plain_actions(context);
  const auto is_left_out = [half = RandomSource(RandomKey(context.run, "actions"))](std::string_view name) {
    return half.one_in(2, name);
  };
  if (names.size() > 2 && !std::ranges::all_of(names, is_left_out)) std::erase_if(names, is_left_out);
  return keys_of_action(std::string(names[random.number("do", 0, names.size() - 1)]), random, context,
                        random.one_in(3, "focus"));
}

std::vector<FaultGenerator> generators_of_action() {
  return {{.name = "action",
           .noun = "an action",
           .keys = drawn_action,
           .fits = [](const GeneratorContext& context) { return !plain_actions(context).empty(); },
           .weight = 4,
           .min_nodes = 1,
           .has_length = false,
           .is_simple = true},
          {.name = "timed action",
           .noun = "an action",
           .keys = drawn_timed_action,
           .fits = [](const GeneratorContext& context) { return !plain_actions(context, true).empty(); },
           .place = FaultGenerator::Position::at_rest,
           .min_nodes = 1,
           .has_length = false},
          {.name = "remove",
           .noun = "a removal",
           .keys =
               [](const RandomSource&, const GeneratorContext& context) {
                 return fmt::format("do = \"remove\"\ntarget = {}", context.focus);
               },
           .place = FaultGenerator::Position::aftermath,
           .has_length = false}};
}

/// Checks that the server has the action, and that the rule has a `target` exactly if the action takes one.
std::vector<scenario::ParameterConflict> misfits_of_action(const scenario::Fault& rule,
                                                           const scenario::Scenario& scenario) {
  const auto& actions = scenario.programs.server.value().actions;
  const auto& name = rule.get<std::string>("do");
  const bool removes = name == scenario::kRemove;
  if (!actions.contains(name)) {
    const auto names = scenario::names_of(actions, &scenario::RequestSpecs::value_type::first);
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
                .effect = Effect::requests,
                .changes_cluster = [](const scenario::Fault&) { return true; }},
      .generators = generators_of_action(),
      .length_key = "",
      .misfits = misfits_of_action,
      .why_unsupported = "other nodes take no operator commands",
      .instruction = "Run the action {do} on {nodes}",
      .on_nodes = new_fault<Action>};
}

}  // namespace hearsay::faults
