#include "faults/restarts.hpp"
#include "faults/takedown.hpp"

namespace hearsay::faults {

Kind power_off() {
  return {.known = {.declaration = {.name = "power-off",
                                    .summary = "cuts the power of machines: they fall silent, and their "
                                               "folders keep only what was synced",
                                    .parameters = parameters_of_takedown({"keep", "wipe"}, kMoment),
                                    .worlds = "programs"},
                    .on_messages = false,
                    .lasting = false,
                    .effect = Effect::stops,
                    .changes_cluster = [](const scenario::Fault&) { return true; }},
          .length_key = kRestart,
          .takes_down = [](const scenario::Fault&) { return Takedown::How::power_off; },
          .why_not_elsewhere = "the nodes of a model have no machine; use kind = \"kill\"",
          .on_messages = nullptr,
          .on_nodes = [](const Context& context) { return taking_down(context, Takedown::How::power_off); }};
}

}  // namespace hearsay::faults
