#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "faults/kinds.hpp"
#include "faults/limit.hpp"
#include "faults/restarts.hpp"
#include "faults/selection.hpp"
#include "faults/window.hpp"

namespace hearsay::faults {
namespace {

class Kill final : public NodeFault {
 public:
  explicit Kill(const Context& context)
      : window_(context.rule.window),
        nodes_(context.rule.get<scenario::Selector>("nodes"), context, "nodes"),
        wipe_(context.rule.get<std::string>("state") == "wipe"),
        busy_(kills_busy(context.rule)),
        limit_(context.rule.limit),
        opening_(window_.first_from(context.since)) {
    if (context.rule.has(kRestart)) restart_after_ = context.rule.get<Duration>(kRestart);
  }

  Tick next() const override { return std::min(next_opening(), restarts_.next()); }
  void heal(Tick now, NodeControl& control) override { restarts_.heal(now, control); }
  std::uint64_t holding() const override { return restarts_.count(); }

  std::uint64_t act(Tick now, NodeControl& control) override {
    std::uint64_t killed = 0;
    for (; next_opening() <= now; ++opening_)
      for (const NodeId node : nodes_.nodes(opening_)) {
        if (limit_.spent()) break;
        if (!(busy_ ? control.kill_busy(node, wipe_) : control.kill(node, wipe_))) continue;
        restarts_.add(restart_after_ ? now + *restart_after_ : kNever, node, control);
        limit_.count();
        ++killed;
      }
    return killed;
  }

  bool kills() const override { return next_opening() != kNever; }

 private:
  Tick next_opening() const { return limit_.spent() ? kNever : window_.begin(opening_); }

  Window window_;
  Selection nodes_;
  bool wipe_;
  bool busy_;
  std::optional<Duration> restart_after_;
  Limit limit_;
  std::uint64_t opening_;  // the number of the next opening
  Restarts restarts_;
};

std::vector<Drawing> drawings_of_kill() {
  return {{"crash", "a downtime",
           [](const Draw& draw, NodeId nodes, Duration) {
             return fmt::format("state = \"keep\"\nmoment = \"{}\"\nnodes = {{ count = {} }}",
                                draw.one_in(4, "exact") ? "exact" : "busy",
                                draw.one_in(2, "one") ? 1 : draw.number("nodes", 1, nodes));
           },
           1},
          {"outage", "a downtime", [](const Draw& draw, NodeId nodes, Duration) {
             return "state = \"keep\"\n" + draw.few_nodes(nodes);
           }}};
}

}  // namespace

bool kills_busy(const scenario::Fault& fault) {
  return fault.has("moment") && fault.get<std::string>("moment") == "busy";
}

Kind kill() {
  return {
      .known = {.declaration = {.name = "kill",
                                .summary = "stops nodes: they refuse messages, and their timers are gone",
                                .parameters = {{"nodes", ParameterType::nodes, "",
                                                "which nodes; a random choice is drawn at each opening"},
                                               {kRestart, ParameterType::duration, "never",
                                                "how long the nodes stay down"},
                                               {"state",
                                                ParameterType::choice,
                                                "wipe",
                                                "what a restarted node still holds: nothing, or all it held",
                                                {"wipe", "keep"}},
                                               Parameter::choice(
                                                   "moment", {"exact", "busy"},
                                                   "busy: a program in virtual time dies right after one of "
                                                   "its next writes, within 100ms")},
                                .worlds = "sim, live, programs"},
                .on_messages = false,
                .lasting = false,
                .effect = Effect::stops},
      .drawings = drawings_of_kill(),
      .length_key = kRestart,
      .on_messages = nullptr,
      .on_nodes = [](const Context& context) -> std::unique_ptr<NodeFault> {
        return std::make_unique<Kill>(context);
      }};
}

}  // namespace hearsay::faults
