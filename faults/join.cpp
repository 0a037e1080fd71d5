#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "faults/kinds.hpp"
#include "faults/selection.hpp"
#include "faults/traits.hpp"

namespace hearsay::faults {
namespace {

/// Returns the nodes of each join among `rules`, by its name. A random one avoids the nodes of the others.
std::map<std::string, std::vector<NodeId>> nodes_of_joins(std::span<const scenario::Fault> rules,
                                                          std::uint64_t seed, NodeId all) {
  std::map<std::string, std::vector<NodeId>> joins;
  std::set<NodeId> taken;
  const auto is_free = [&](NodeId node) { return !taken.contains(node); };
  for (const bool is_random : {false, true})
    for (const scenario::Fault& rule : rules) {
      if (rule.effect != Effect::joins || rule.get<scenario::Selector>("nodes").random() != is_random)
        continue;
      NodeSelection selection(rule.get<scenario::Selector>("nodes"), context_of(rule, seed, all), "nodes");
      std::vector<NodeId>& nodes = joins[rule.name] = selection.nodes(0);
      const std::size_t count = std::min<std::uint64_t>(nodes.size(), rule.limit.value_or(all));
      if (is_random) {
        std::ranges::copy(selection.others(0), std::back_inserter(nodes));
        std::ranges::stable_partition(nodes, is_free);
      }
      nodes.resize(count);
      taken.insert(nodes.begin(), nodes.end());
    }
  return joins;
}

/// With `every`, one node joins after the other. A node that has nobody to join waits until some node comes
/// up.
class Join final : public NodeFault {
 public:
  explicit Join(const Context& context)
      : window_(context.rule.window),
        all_(context.nodes),
        nodes_(nodes_of_joins(context.rules.empty() ? std::span(&context.rule, 1) : context.rules,
                              context.seed, context.nodes)[context.rule.name]) {}

  Tick next() const override {
    if (done_ == nodes_.size() || up_) return kNever;
    return std::max(window_.at + window_.every * static_cast<Duration>(done_), waited_until_);
  }

  std::uint64_t act(Tick now, NodeControl& control) override {
    const std::size_t before = done_;
    while (next() <= now)
      if (control.join(nodes_[done_]))
        ++done_;
      else
        up_ = nodes_up(control);
    return done_ - before;
  }

  void observe_nodes(Tick now, const NodeControl& control) override {
    if (!up_ || up_ == nodes_up(control)) return;
    up_.reset();
    waited_until_ = now;
  }

 private:
  std::vector<bool> nodes_up(const NodeControl& control) const {
    std::vector<bool> up(all_);
    for (NodeId node = 0; node < all_; ++node) up[node] = control.is_up(node);
    return up;
  }

  scenario::Window window_;
  NodeId all_;
  std::vector<NodeId> nodes_;
  std::size_t done_ = 0;
  std::optional<std::vector<bool>> up_;  // while it waits: the nodes that were up when it last tried
  Tick waited_until_ = 0;
};

std::vector<scenario::ParameterConflict> misfits_of_join(const scenario::Fault&,
                                                         const scenario::Scenario& scenario) {
  std::vector<NodeId> late;
  for (const LateNode& each : late_nodes(scenario)) late.push_back(each.node);
  std::ranges::sort(late);
  if (const auto twice = std::ranges::adjacent_find(late); twice != late.end())
    return {{"nodes", fmt::format("and another join both have node {}; a node joins only once", *twice),
             "other nodes"}};
  if (late.size() < scenario.cluster.nodes) return {};
  return {
      {"nodes", "leaves no node to join: at least one must be there from the start", "all nodes but one"}};
}

scenario::FaultTraits traits_of_join(const scenario::Fault& rule) {
  scenario::FaultTraits traits = usual_traits(rule);
  traits.repeats_per_node = true;
  return traits;
}

}  // namespace

std::vector<LateNode> late_nodes(const scenario::Scenario& scenario) {
  std::vector<LateNode> all;
  auto joins = nodes_of_joins(scenario.faults, scenario.seed, scenario.cluster.nodes);
  for (const scenario::Fault& rule : scenario.faults)
    for (const NodeId node : joins[rule.name]) all.push_back({node, rule.is("peers", "all")});
  return all;
}

Kind join() {
  return {
      .known = {.declaration = {.name = "join",
                                .summary = "keeps nodes out of the cluster until the fault starts; then they "
                                           "start and join. With \"every\", they join one at a time",
                                .parameters = {{"nodes", ParameterType::nodes, "",
                                                "which nodes; they count in cluster.nodes"},
                                               Parameter::choice("peers", {"joined", "all"},
                                                                 "the nodes that {peer} and {count} cover")},
                                .worlds = "servers"},
                .on_messages = false,
                .lasting = false,
                .effect = Effect::joins,
                .changes_cluster = [](const scenario::Fault&) { return true; },
                .traits = traits_of_join},
      .generators = {{.name = "join",
                      .noun = "a late join",
                      .keys =
                          [](const RandomSource&, const GeneratorContext& context) {
                            return context.one() + (scenario::knows_only_listed_peers(context.program)
                                                        ? "\npeers = \"all\""
                                                        : "");
                          },
                      .fits = [](const GeneratorContext& context) { return context.can_join(); },
                      .has_length = false,
                      .is_simple = true}},
      .length_key = "",
      .misfits = misfits_of_join,
      .why_not_elsewhere = "other nodes are told of all their peers at the start",
      .instruction = "Start {nodes} for the first time",
      .on_nodes = new_fault<Join>};
}

}  // namespace hearsay::faults
