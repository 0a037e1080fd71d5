#include "faults/restarts.hpp"
#include "faults/takedown.hpp"

namespace hearsay::faults {

namespace {

std::vector<Drawing> drawings_of_stop() {
  using Place = Drawing::Place;
  return {{.name = "restart",
           .noun = "a stop",
           .keys = [](const Draw& draw, const Stage& stage) { return stage.some(draw); },
           .fits = may_restart,
           .weight = 2,
           .is_simple = true},
          {.name = "leave",
           .noun = "a leave",
           .keys = [](const Draw&, const Stage& stage) { return stage.one(); },
           .place = Place::destruction,
           .has_length = false},
          {.name = "all move",
           .noun = "a move of all nodes",
           .keys = [](const Draw&, const Stage&) { return std::string("nodes = \"*\"\naddress = \"new\""); },
           .place = Place::last_round}};
}

}  // namespace

Kind stop() {
  return {.known = {.declaration = {.name = "stop",
                                    .summary = "asks nodes to leave, by SIGTERM or by \"leave\" in [nodes]; "
                                               "their exit does not count as a crash",
                                    .parameters = parameters_of_takedown({"keep", "wipe"}, kGrace),
                                    .worlds = "programs"},
                    .on_messages = false,
                    .lasting = false,
                    .effect = Effect::stops,
                    .changes_cluster = [](const scenario::Fault&) { return true; }},
          .drawings = drawings_of_stop(),
          .length_key = kRestart,
          .milder = {{"state", "keep"}, {"address", "same"}},
          .without_excuse = keeping_the_node,
          .takes_down = [](const scenario::Fault&) { return Takedown::How::stop; },
          .why_not_elsewhere = "built-in nodes have no graceful shutdown; use kind = \"kill\"",
          .instruction = "Shut down {nodes} gracefully",
          .on_nodes = [](const Context& context) { return taking_down(context, Takedown::How::stop); }};
}

}  // namespace hearsay::faults
