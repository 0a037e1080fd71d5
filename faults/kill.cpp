#include <fmt/format.h>

#include <vector>

#include "faults/restarts.hpp"
#include "faults/takedown.hpp"

namespace hearsay::faults {
namespace {

std::vector<Drawing> drawings_of_kill() {
  using Place = Drawing::Place;
  return {
      {.name = "crash",
       .noun = "a downtime",
       .keys =
           [](const Draw& draw, const Stage& stage) {
             return fmt::format("state = \"keep\"\nmoment = \"{}\"\n{}",
                                draw.one_in(4, "exact") ? "exact" : "busy", stage.some(draw));
           },
       .fits = [](const Stage& stage) { return stage.is_durable; },
       .weight = 5,
       .least_nodes = 1,
       .is_simple = true},
      {.name = "outage",
       .noun = "a downtime",
       .keys = [](const Draw& draw, const Stage& stage) { return "state = \"keep\"\n" + stage.some(draw); },
       .fits = may_restart,
       .weight = 2,
       .is_simple = true},
      {.name = "death",
       .noun = "a dead node",
       .keys = [](const Draw&, const Stage& stage) { return stage.one(); },
       .fits = [](const Stage& stage) { return !stage.is_durable; },  // a plain kill excuses no lost version
       .place = Place::destruction,
       .has_length = false},
      {.name = "move",
       .noun = "a new address",
       .keys = [](const Draw&,
                  const Stage& stage) { return "state = \"keep\"\naddress = \"new\"\n" + stage.one(); },
       .place = Place::last_round}};
}

}  // namespace

Kind kill() {
  return {.known = {.declaration = {.name = "kill",
                                    .summary =
                                        "stops nodes: they refuse messages, and their timers are cancelled",
                                    .parameters = parameters_of_takedown({"wipe", "keep"}, kMoment),
                                    .worlds = "sim, live, programs"},
                    .on_messages = false,
                    .lasting = false,
                    .effect = Effect::stops,
                    .changes_cluster = [](const scenario::Fault& rule) { return rule.is("address", "new"); }},
          .drawings = drawings_of_kill(),
          .length_key = kRestart,
          .milder = {{"state", "keep"}, {"address", "same"}, {"moment", "exact"}},
          .without_excuse = keeping_the_node,
          .takes_down = [](const scenario::Fault&) { return Takedown::How::kill; },
          .instruction = "Kill {nodes}{signal}",
          .on_nodes = [](const Context& context) { return taking_down(context, Takedown::How::kill); }};
}

}  // namespace hearsay::faults
