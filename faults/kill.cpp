// The fault `kill`: takes nodes down, and may restart them. The implementation is in takedown.cpp, which
// `stop` and `power-off` share.

#include <fmt/format.h>

#include <vector>

#include "faults/restarts.hpp"
#include "faults/takedown.hpp"

namespace hearsay::faults {
namespace {

std::vector<FaultGenerator> generators_of_kill() {
  return {
      {.name = "crash",
       .noun = "a downtime",
       .keys =
           [](const RandomSource& random, const GeneratorContext& context) {
             return fmt::format("state = \"keep\"\nmoment = \"{}\"\n{}",
                                random.one_in(4, "exact") ? "exact" : "busy", context.some(random));
           },
       .fits = [](const GeneratorContext& context) { return context.is_durable; },
       .weight = 5,
       .min_nodes = 1,
       .is_simple = true},
      {.name = "outage",
       .noun = "a downtime",
       .keys = [](const RandomSource& random,
                  const GeneratorContext& context) { return "state = \"keep\"\n" + context.some(random); },
       .fits = may_restart,
       .weight = 2,
       .is_simple = true},
      // Not for programs that are declared durable: a write that they lose to a plain kill is a failure, and
      // is not tolerated.
      {.name = "death",
       .noun = "a dead node",
       .keys = [](const RandomSource&, const GeneratorContext& context) { return context.one(); },
       .fits = [](const GeneratorContext& context) { return !context.is_durable; },
       .place = FaultGenerator::Position::destruction,
       .has_length = false},
      {.name = "move",
       .noun = "a new address",
       .keys =
           [](const RandomSource&, const GeneratorContext& context) {
             return "state = \"keep\"\naddress = \"new\"\n" + context.one();
           },
       .place = FaultGenerator::Position::last_round}};
}

}  // namespace

Kind kill() {
  return {
      .known = {.declaration = {.name = "kill",
                                .summary =
                                    "stops nodes: they refuse messages, and their timers are cancelled",
                                .parameters = parameters_of_takedown({"wipe", "keep"}, kMoment),
                                .worlds = "sim, live, programs"},
                .on_messages = false,
                .lasting = false,
                .effect = Effect::stops,
                .changes_cluster = [](const scenario::Fault& rule) { return rule.is("address", "new"); }},
      .generators = generators_of_kill(),
      .length_key = kRestart,
      .milder = {{"state", "keep"}, {"address", "same"}, {"moment", "exact"}},
      .without_tolerance = with_data_and_address_kept,
      .takes_down = [](const scenario::Fault&) { return Takedown::Mode::kill; },
      .instruction = "Kill {nodes}{signal}",
      .on_nodes = [](const Context& context) { return make_takedown_fault(context, Takedown::Mode::kill); }};
}

}  // namespace hearsay::faults
