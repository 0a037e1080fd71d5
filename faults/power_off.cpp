#include "faults/restarts.hpp"
#include "faults/takedown.hpp"

namespace hearsay::faults {

namespace {

std::vector<Drawing> drawings_of_power_off() {
  using Place = Drawing::Place;
  return {{.name = "blackout",
           .noun = "a loss of power",
           .keys =
               [](const Draw& draw, const Stage& stage) {
                 return (stage.is_durable && !stage.wants_simple && draw.one_in(2, "all")
                             ? "nodes = \"*\""
                             : stage.some(draw)) +
                        (draw.one_in(2, "busy") ? "\nmoment = \"busy\"" : "");
               },
           .fits = may_restart,
           .weight = 2,
           .is_simple = true},
          {.name = "dead machine",
           .noun = "a dead machine",
           .keys = [](const Draw&, const Stage& stage) { return stage.one(); },
           .place = Place::destruction,
           .weight = 2,
           .has_length = false},
          {.name = "replace",
           .noun = "an empty data directory",
           .keys = [](const Draw&, const Stage& stage) { return "state = \"wipe\"\n" + stage.one(); },
           .fits = [](const Stage& stage) { return stage.can_join(); },
           .place = Place::destruction}};
}

}  // namespace

Kind power_off() {
  return {.known = {.declaration = {.name = "power-off",
                                    .summary = "cuts the power of machines: they stop responding, and their "
                                               "data directories keep only what was synced",
                                    .parameters = parameters_of_takedown({"keep", "wipe"}, kMoment),
                                    .worlds = "programs"},
                    .on_messages = false,
                    .lasting = false,
                    .effect = Effect::stops,
                    .changes_cluster = [](const scenario::Fault&) { return true; }},
          .drawings = drawings_of_power_off(),
          .length_key = kRestart,
          .milder = {{"state", "keep"}, {"address", "same"}, {"moment", "exact"}},
          .without_excuse = keeping_the_node,
          .takes_down = [](const scenario::Fault&) { return Takedown::How::power_off; },
          .why_not_elsewhere = "built-in nodes have no machine; use kind = \"kill\"",
          .instruction = "Cut the power of {nodes}",
          .on_nodes = [](const Context& context) { return taking_down(context, Takedown::How::power_off); }};
}

}  // namespace hearsay::faults
