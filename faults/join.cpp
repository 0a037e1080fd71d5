#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "faults/kinds.hpp"
#include "faults/selection.hpp"
#include "faults/traits.hpp"

namespace hearsay::faults {
namespace {

std::vector<NodeId> nodes_that_join(const Context& context) {
  std::vector<NodeId> nodes =
      NodeSelection(context.rule.get<scenario::Selector>("nodes"), context, "nodes").nodes(0);
  nodes.resize(std::min<std::uint64_t>(nodes.size(), context.rule.limit.value_or(nodes.size())));
  return nodes;
}

/// The fault `join`: starts nodes that were kept out of the cluster at first. With `every`, they join one at
/// a time. If a node has no member to join through, the fault retries whenever the set of nodes that are up
/// changes.
class Join final : public NodeFault {
 public:
  explicit Join(const Context& context)
      : window_(context.rule.window), all_(context.nodes), nodes_(nodes_that_join(context)) {}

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
  // Set while the fault waits to retry: which nodes were up at the last attempt.
  std::optional<std::vector<bool>> up_;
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
  for (const scenario::Fault& rule : scenario.faults)
    if (rule.effect == Effect::joins)
      for (const NodeId node : nodes_that_join(context_of(rule, scenario.seed, scenario.cluster.nodes)))
        all.push_back({node, rule.is("peers", "all")});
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
      .why_unsupported = "other nodes are told of all their peers at the start",
      .instruction = "Start {nodes} for the first time",
      .on_nodes = new_fault<Join>};
}

}  // namespace hearsay::faults
