// The fault `stop`: shuts nodes down gracefully, and may restart them. See takedown.cpp.

#include "faults/restarts.hpp"
#include "faults/takedown.hpp"

namespace hearsay::faults {

namespace {

std::vector<FaultGenerator> generators_of_stop() {
  return {{.name = "restart",
           .noun = "a stop",
           .keys = [](const RandomSource& random,
                      const GeneratorContext& context) { return context.some(random); },
           .fits = may_restart,
           .weight = 2,
           .is_simple = true},
          {.name = "leave",
           .noun = "a leave",
           .keys = [](const RandomSource&, const GeneratorContext& context) { return context.one(); },
           .place = FaultGenerator::Position::destruction,
           .has_length = false},
          {.name = "all move",
           .noun = "a move of all nodes",
           .keys = [](const RandomSource&,
                      const GeneratorContext&) { return std::string("nodes = \"*\"\naddress = \"new\""); },
           .place = FaultGenerator::Position::last_round}};
}

}  // namespace

Kind stop() {
  return {
      .known = {.declaration = {.name = "stop",
                                .summary = "asks nodes to leave, by SIGTERM or by \"leave\" in [nodes]; "
                                           "their exit does not count as a crash",
                                .parameters = parameters_of_takedown({"keep", "wipe"}, kGrace),
                                .worlds = "programs"},
                .on_messages = false,
                .lasting = false,
                .effect = Effect::stops,
                .changes_cluster = [](const scenario::Fault&) { return true; }},
      .generators = generators_of_stop(),
      .length_key = kRestart,
      .milder = {{"state", "keep"}, {"address", "same"}},
      .without_tolerance = with_data_and_address_kept,
      .takes_down = [](const scenario::Fault&) { return Takedown::Mode::stop; },
      .why_unsupported = "built-in nodes have no graceful shutdown; use kind = \"kill\"",
      .instruction = "Shut down {nodes} gracefully",
      .on_nodes = [](const Context& context) { return make_takedown_fault(context, Takedown::Mode::stop); }};
}

}  // namespace hearsay::faults
