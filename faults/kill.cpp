#include <fmt/format.h>

#include <vector>

#include "faults/restarts.hpp"
#include "faults/takedown.hpp"

namespace hearsay::faults {
namespace {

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

Kind kill() {
  return {.known = {.declaration = {.name = "kill",
                                    .summary = "stops nodes: they refuse messages, and their timers are gone",
                                    .parameters = parameters_of_takedown({"wipe", "keep"}, kMoment),
                                    .worlds = "sim, live, programs"},
                    .on_messages = false,
                    .lasting = false,
                    .effect = Effect::stops,
                    .changes_cluster = [](const scenario::Fault& rule) { return rule.is("address", "new"); }},
          .drawings = drawings_of_kill(),
          .length_key = kRestart,
          .takes_down = [](const scenario::Fault&) { return Takedown::How::kill; },
          .on_messages = nullptr,
          .on_nodes = [](const Context& context) { return taking_down(context, Takedown::How::kill); }};
}

}  // namespace hearsay::faults
