#include <algorithm>
#include <string>
#include <vector>

#include "faults/kinds.hpp"
#include "faults/limit.hpp"
#include "faults/restarts.hpp"
#include "faults/selection.hpp"
#include "faults/window.hpp"

namespace hearsay::faults {
namespace {

/// Each opening is one pass over the nodes, in the order of their ids. A pass waits for the one before it.
class Upgrade final : public NodeFault {
 public:
  explicit Upgrade(const Context& context)
      : window_(context.rule.window),
        nodes_(context.rule.get<scenario::Selector>("nodes"), context, "nodes"),
        command_(context.rule.has("command") ? context.rule.get<std::string>("command") : ""),
        down_for_(context.rule.get<Duration>(kRestart)),
        gap_(context.rule.get<Duration>("gap")),
        limit_(context.rule.limit),
        opening_(window_.first_from(context.since)),
        turn_(window_.begin(opening_)) {}

  Tick next() const override { return std::min(next_turn(), restarts_.next()); }
  void heal(Tick now, NodeControl& control) override { restarts_.heal(now, control); }
  std::uint64_t holding() const override { return restarts_.count(); }
  bool kills() const override { return next_turn() != kNever; }

  /// A node that is down already gets its command, too. It stays down as long as the other fault wants.
  std::uint64_t act(Tick now, NodeControl& control) override {
    if (next_turn() > now) return 0;
    if (done_ == 0) pass_ = nodes_.nodes(opening_);
    const NodeId node = pass_.at(done_);
    control.set_command(node, command_);
    if (control.kill(node, false)) restarts_.add(now + down_for_, node, control);
    limit_.count();
    turn_ = now + down_for_ + gap_;
    if (++done_ == pass_.size()) {
      done_ = 0;
      turn_ = std::max(turn_, window_.begin(++opening_));
    }
    return 1;
  }

 private:
  Tick next_turn() const { return limit_.spent() ? kNever : turn_; }

  Window window_;
  Selection nodes_;
  std::string command_;
  Duration down_for_;
  Duration gap_;
  Limit limit_;
  std::uint64_t opening_;
  Tick turn_;  // of the next node
  std::vector<NodeId> pass_;
  std::size_t done_ = 0;  // nodes of this pass
  Restarts restarts_;
};

}  // namespace

Kind upgrade() {
  return {.known = {.declaration =
                        {.name = "upgrade",
                         .summary = "kills nodes one after the other, and starts each with another command; "
                                    "they keep their folders",
                         .parameters =
                             {{"command", ParameterType::command, "none",
                               "what the nodes run from then on; none: what each began the run with"},
                              {"nodes", ParameterType::nodes, "*", "which nodes, in the order of their ids"},
                              {kRestart, ParameterType::duration, "1s", "how long each node stays down"},
                              Parameter::duration("gap", "5s", {kMicrosecond},
                                                  "from the start of one node to the kill of the next")},
                         .worlds = "programs"},
                    .on_messages = false,
                    .lasting = false,
                    .effect = Effect::stops},
          .length_key = "",
          .on_messages = nullptr,
          .on_nodes = [](const Context& context) -> std::unique_ptr<NodeFault> {
            return std::make_unique<Upgrade>(context);
          }};
}

}  // namespace hearsay::faults
