#include <algorithm>
#include <string>
#include <vector>

#include "faults/limit.hpp"
#include "faults/restarts.hpp"
#include "faults/selection.hpp"
#include "faults/takedown.hpp"
#include "faults/traits.hpp"
#include "faults/window.hpp"
#include "scenario/fault_times.hpp"

namespace hearsay::faults {
namespace {

Takedown::Mode how_of_upgrade(const scenario::Fault& rule) {
  return rule.says("by", "stop") ? Takedown::Mode::stop : Takedown::Mode::kill;
}

/// The fault `upgrade`: a rolling restart. Each opening of the window is one pass over the nodes, in the
/// order of their ids. A pass does not start before the previous one has finished.
class Upgrade final : public NodeFault {
 public:
  explicit Upgrade(const Context& context)
      : window_(context.rule.window),
        nodes_(context.rule.get<scenario::Selector>("nodes"), context, "nodes"),
        command_(context.rule.has("command") ? context.rule.get<std::string>("command") : ""),
        takedown_(takedown_of(context.rule, how_of_upgrade(context.rule))),
        downtimes_(context),
        gap_(context.rule.get<Duration>("gap")),
        waits_for_ready_(context.rule.says("wait", "ready")),
        limit_(context.rule.limit),
        opening_(window_.first_from(context.since)) {}

  Tick next() const override { return std::min(next_turn(), restarts_.next()); }
  void heal(Tick now, NodeControl& control) override { restarts_.heal(now, control); }
  std::uint64_t count_affected() const override { return restarts_.count(); }
  bool kills() const override { return next_turn() != kNever; }

  /// Takes the next node down. A node that is already down also gets the new command, but its restart is left
  /// to the fault that took it down.
  std::uint64_t act(Tick now, NodeControl& control) override {
    if (next_turn() > now) return 0;
    if (done_ == 0) pass_ = nodes_.nodes(opening_);
    node_ = pass_.at(done_);
    control.set_command(node_, command_);
    note_victim(node_);
    if (control.take_down(node_, takedown_)) awaited_ = Awaited::exit;
    limit_.count();
    down_for_ = downtimes_.next();
    turn_ = now + down_for_ + gap_;
    if (++done_ == pass_.size()) {
      done_ = 0;
      ++opening_;
    }
    observe_nodes(now, control);
    return 1;
  }

  /// Waits for the current node to exit, and with `wait = "ready"` to become ready. If the node never does,
  /// the upgrade stops, as an operator would stop it, and the other nodes keep their command.
  void observe_nodes(Tick now, const NodeControl& control) override {
    if (awaited_ == Awaited::exit && !control.is_leaving(node_)) {
      restarts_.add(now + down_for_, node_, control);
      awaited_ = waits_for_ready_ ? Awaited::ready : Awaited::nothing;
      turn_ = now + down_for_ + gap_;
    } else if (awaited_ == Awaited::ready && control.is_up(node_)) {
      awaited_ = Awaited::nothing;
      turn_ = now + gap_;
    }
  }

 private:
  enum class Awaited { nothing, exit, ready };

  Tick next_turn() const {
    return limit_.spent() || awaited_ != Awaited::nothing ? kNever : std::max(turn_, window_.begin(opening_));
  }

  Window window_;
  NodeSelection nodes_;
  std::string command_;
  Takedown takedown_;
  DowntimeSampler downtimes_;
  Duration down_for_ = 0;  // The downtime of `node_`.
  Duration gap_;
  bool waits_for_ready_;
  NodeLimit limit_;
  std::uint64_t opening_;
  Tick turn_ = 0;  // The earliest time at which the next node goes down.
  std::vector<NodeId> pass_;
  std::size_t done_ = 0;  // How many nodes of `pass_` have had their turn.
  NodeId node_ = 0;       // The node that was taken down last.
  Awaited awaited_ = Awaited::nothing;
  Restarts restarts_;
};

scenario::FaultTraits traits_of_upgrade(const scenario::Fault& rule) {
  scenario::FaultTraits traits = usual_traits(rule);
  if (!rule.says("by", "stop")) traits.grace.reset();
  if (const auto* const gap = rule.find<Duration>("gap")) traits.gap = *gap;
  traits.command = rule.find<std::string>("command");
  traits.waits_for_ready = rule.says("wait", "ready");
  return traits;
}

}  // namespace

Kind upgrade() {
  return {
      .known = {.declaration =
                    {.name = "upgrade",
                     .summary = "takes nodes down one after the other, and starts each with another command; "
                                "they keep their data directories",
                     .parameters =
                         {{"command", ParameterType::command, "none",
                           "what the nodes run from then on; none: the command that each had at the start"},
                          {"nodes", ParameterType::nodes, "*", "which nodes, in the order of their ids"},
                          {kRestart, ParameterType::duration_range, "1s", "how long each node stays down"},
                          Parameter::duration("gap", "5s", {kMicrosecond},
                                              "from the start of one node to the end of the next"),
                          Parameter::choice("by", {"kill", "stop"},
                                            "stop: each node is asked to leave, as by the fault stop"),
                          kGrace,
                          Parameter::choice("wait", {"start", "ready"},
                                            "ready: the gap begins only when the node is ready")},
                     .worlds = "programs"},
                .on_messages = false,
                .lasting = false,
                .effect = Effect::stops,
                .changes_cluster = [](const scenario::Fault& rule) { return rule.is("by", "stop"); },
                .traits = traits_of_upgrade},
      .generators = {{.name = "rolling restart",
                      .noun = "a rolling restart",
                      .keys =
                          [](const RandomSource&, const GeneratorContext&) {
                            return std::string("by = \"stop\"\nwait = \"ready\"\ngap = \"4s\"");
                          },
                      .fits = has_servers,
                      .has_length = false}},
      .length_key = "",
      .extra_duration =
          [](const scenario::Fault& rule, NodeId nodes) {
            return nodes * (rule.get<Duration>("gap") + scenario::longest_downtime(rule).value_or(0));
          },
      .takes_down = how_of_upgrade,
      .why_unsupported = "to restart built-in nodes, use kind = \"kill\"",
      .instruction = "Restart {nodes}, one after the other",
      .on_nodes = new_fault<Upgrade>};
}

}  // namespace hearsay::faults
