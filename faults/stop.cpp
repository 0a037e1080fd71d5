#include "faults/restarts.hpp"
#include "faults/takedown.hpp"

namespace hearsay::faults {

Kind stop() {
  return {
      .known = {.declaration =
                    {.name = "stop",
                     .summary =
                         "asks nodes to leave, by SIGTERM or by \"leave\" in [nodes]; their exit is no crash",
                     .parameters = parameters_of_takedown({"keep", "wipe"}, kGrace),
                     .worlds = "programs"},
                .on_messages = false,
                .lasting = false,
                .effect = Effect::stops,
                .changes_cluster = [](const scenario::Fault&) { return true; }},
      .length_key = kRestart,
      .takes_down = [](const scenario::Fault&) { return Takedown::How::stop; },
      .why_not_elsewhere = "the nodes of a model say no goodbye; use kind = \"kill\"",
      .on_messages = nullptr,
      .on_nodes = [](const Context& context) { return taking_down(context, Takedown::How::stop); }};
}

}  // namespace hearsay::faults
