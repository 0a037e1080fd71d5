// The fault `power-off`: cuts the power of machines, which lose their unsynced data. See takedown.cpp.

#include "faults/restarts.hpp"
#include "faults/takedown.hpp"

namespace hearsay::faults {

namespace {

std::vector<FaultGenerator> generators_of_power_off() {
  return {{.name = "blackout",
           .noun = "a loss of power",
           .keys =
               [](const RandomSource& random, const GeneratorContext& context) {
                 return (context.is_durable && !context.wants_simple && random.one_in(2, "all")
                             ? "nodes = \"*\""
                             : context.some(random)) +
                        (random.one_in(2, "busy") ? "\nmoment = \"busy\"" : "") +
                        (random.one_in(2, "torn") ? "\nunsynced = \"torn\"" : "");
               },
           .fits = may_restart,
           .weight = 2,
           .is_simple = true},
          {.name = "dead machine",
           .noun = "a dead machine",
           .keys = [](const RandomSource&, const GeneratorContext& context) { return context.one(); },
           .place = FaultGenerator::Position::destruction,
           .weight = 2,
           .has_length = false},
          {.name = "replace",
           .noun = "an empty data directory",
           .keys = [](const RandomSource&,
                      const GeneratorContext& context) { return "state = \"wipe\"\n" + context.one(); },
           .fits = [](const GeneratorContext& context) { return context.can_join(); },
           .place = FaultGenerator::Position::destruction}};
}

std::vector<Parameter> parameters_of_power_off() {
  std::vector<Parameter> all = parameters_of_takedown({"keep", "wipe"}, kMoment);
  all.push_back(Parameter::choice("unsynced", {"lost", "torn"},
                                  "what becomes of data that was not synced; torn: a random part of it "
                                  "survives, in blocks of 512 bytes"));
  return all;
}

}  // namespace

Kind power_off() {
  return {.known = {.declaration = {.name = "power-off",
                                    .summary = "cuts the power of machines: they stop responding, and their "
                                               "data directories keep only what was synced",
                                    .parameters = parameters_of_power_off(),
                                    .worlds = "programs"},
                    .on_messages = false,
                    .lasting = false,
                    .effect = Effect::stops,
                    .changes_cluster = [](const scenario::Fault&) { return true; }},
          .generators = generators_of_power_off(),
          .length_key = kRestart,
          .milder = {{"state", "keep"}, {"address", "same"}, {"moment", "exact"}, {"unsynced", "lost"}},
          .without_tolerance = with_data_and_address_kept,
          .takes_down = [](const scenario::Fault&) { return Takedown::Mode::power_off; },
          .why_unsupported = "built-in nodes have no machine; use kind = \"kill\"",
          .instruction = "Cut the power of {nodes}",
          .on_nodes =
              [](const Context& context) { return make_takedown_fault(context, Takedown::Mode::power_off); }};
}

}  // namespace hearsay::faults
