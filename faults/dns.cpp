// The fault `dns`: makes the name lookups of servers fail, or return late or stale results.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>
#include <vector>

#include "faults/lasting.hpp"
#include "scenario/groups.hpp"

namespace hearsay::faults {
namespace {

NameFault name_fault_of(const scenario::Fault& rule) {
  using Mode = NameFault::Mode;
  const std::string how = rule.has("how")     ? rule.get<std::string>("how")
                          : rule.has("delay") ? "slow"
                                              : "missing";
  return {
      .id = rule.name,
      .how = how == "slow"      ? Mode::slow
             : how == "missing" ? Mode::missing
             : how == "timeout" ? Mode::timeout
                                : Mode::stale,
      .names = rule.has("names") ? rule.get<std::vector<std::string>>("names") : std::vector<std::string>(),
      .delay = rule.has("delay") ? rule.get<Duration>("delay") : 0,
      .lingers = rule.window.length == kNever};
}

class Dns final : public LastingFault {
 public:
  explicit Dns(const Context& context) : LastingFault(context, "from"), fault_(name_fault_of(context.rule)) {}

  bool is_off() const override { return fault_.how == NameFault::Mode::slow && fault_.delay == 0; }

 private:
  void begin(NodeId node, NodeControl& control) override { control.set_dns_fault(node, fault_, true); }
  void end(NodeId node, NodeControl& control) override { control.set_dns_fault(node, fault_, false); }

  NameFault fault_;
};

std::string names_of_focus(const GeneratorContext& generator_context) {
  return fmt::format(
      "names = [\"{}\"]\n",
      fmt::join(scenario::own_names_of(generator_context.program, generator_context.focus), "\", \""));
}

/// Draws the keys of a failing lookup. The delay of 4s is just below the usual resolver timeout of 5s.
std::string drawn_failure(const RandomSource& random) {
  return random.one_of("how",
                       {"how = \"missing\"", "how = \"missing\"\ndelay = \"4s\"", "how = \"timeout\""});
}

std::vector<FaultGenerator> generators_of_dns() {
  return {
      {.name = "lookups",
       .noun = "a failure of DNS",
       .keys =
           [](const RandomSource& random, const GeneratorContext& context) {
             return (random.one_in(2, "from") ? fmt::format("from = {}\n", context.focus)
                                              : names_of_focus(context)) +
                    (random.one_in(4, "slow") ? "delay = \"3s\"" : drawn_failure(random));
           },
       .weight = 2},
      {.name = "lost name",
       .noun = "a lost name",
       .keys =
           [](const RandomSource& random, const GeneratorContext& context) {
             return names_of_focus(context) + drawn_failure(random);
           },
       .place = FaultGenerator::Position::companion,
       .has_length = false},
      {.name = "old address",
       .noun = "a stale name",
       .keys = [](const RandomSource&, const GeneratorContext&) { return std::string("how = \"stale\""); },
       .place = FaultGenerator::Position::companion}};
}

std::vector<scenario::ParameterConflict> check_dns(const scenario::Fault& rule) {
  if (rule.has("how") && rule.is("how", "slow") && !rule.has("delay"))
    return {{"how", "is \"slow\", so the fault needs \"delay\"", "a \"delay\""}};
  if (rule.has("how") && rule.is("how", "timeout") && rule.has("delay"))
    return {{"delay", "cannot be combined with how = \"timeout\": no answer comes", "no \"delay\""}};
  return {};
}

}  // namespace

Kind dns() {
  return {
      .known = {.declaration =
                    {.name = "dns",
                     .summary = "makes DNS lookups fail, or gives late or stale answers. Without an end, it "
                                "continues for the names of nodes that stay down",
                     .parameters = {{"from", ParameterType::nodes, "*", "whose lookups it hits"},
                                    {"how",
                                     ParameterType::choice,
                                     "none",
                                     "missing: no such name; timeout: no answer; stale: the addresses from "
                                     "before the fault; none: slow with a delay, else missing",
                                     {"missing", "timeout", "stale", "slow"}},
                                    {"names", ParameterType::domains, "none", "which names; none: all"},
                                    Parameter::duration("delay", "none", {0, kHour},
                                                        "the delay of each answer")},
                     .worlds = "servers"},
                .on_messages = false,
                .lasting = true,
                .check = check_dns,
                .effect = Effect::misleads},
      .generators = generators_of_dns(),
      .milder = {{"delay", Duration{0}}},
      .extra_duration = [](const scenario::Fault& rule, NodeId) { return name_fault_of(rule).delay; },
      .why_unsupported = "other nodes look up no names",
      .blocks = true,
      .instruction = "Disrupt DNS lookups on {from}",
      .narration = "DNS lookups on {from} are disrupted",
      .on_nodes = new_fault<Dns>};
}

}  // namespace hearsay::faults
