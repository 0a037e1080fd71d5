#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>
#include <vector>

#include "faults/kinds.hpp"
#include "faults/lasting.hpp"
#include "scenario/groups.hpp"

namespace hearsay::faults {
namespace {

NameFault name_fault_of(const scenario::Fault& rule) {
  using How = NameFault::How;
  const std::string how = rule.has("how")     ? rule.get<std::string>("how")
                          : rule.has("delay") ? "slow"
                                              : "missing";
  return {
      .id = rule.name,
      .how = how == "slow"      ? How::slow
             : how == "missing" ? How::missing
             : how == "timeout" ? How::timeout
                                : How::stale,
      .names = rule.has("names") ? rule.get<std::vector<std::string>>("names") : std::vector<std::string>(),
      .delay = rule.has("delay") ? rule.get<Duration>("delay") : 0,
      .lingers = rule.window.length == kNever};
}

class Dns final : public Lasting {
 public:
  explicit Dns(const Context& context) : Lasting(context, "from"), fault_(name_fault_of(context.rule)) {}

  bool off() const override { return fault_.how == NameFault::How::slow && fault_.delay == 0; }

 private:
  void begin(NodeId node, NodeControl& control) override { control.mislead(node, fault_, true); }
  void end(NodeId node, NodeControl& control) override { control.mislead(node, fault_, false); }

  NameFault fault_;
};

std::string names_of_focus(const Stage& stage) {
  return fmt::format("names = [\"{}\"]\n",
                     fmt::join(scenario::own_names_of(stage.program, stage.focus), "\", \""));
}

/// Most resolvers wait five seconds for an answer.
std::string drawn_failure(const Draw& draw) {
  return draw.one_of("how", {"how = \"missing\"", "how = \"missing\"\ndelay = \"4s\"", "how = \"timeout\""});
}

std::vector<Drawing> drawings_of_dns() {
  return {{.name = "lookups",
           .noun = "a failure of DNS",
           .keys =
               [](const Draw& draw, const Stage& stage) {
                 return (draw.one_in(2, "from") ? fmt::format("from = {}\n", stage.focus)
                                                : names_of_focus(stage)) +
                        (draw.one_in(4, "slow") ? "delay = \"3s\"" : drawn_failure(draw));
               },
           .weight = 2},
          {.name = "lost name",
           .noun = "a lost name",
           .keys = [](const Draw& draw,
                      const Stage& stage) { return names_of_focus(stage) + drawn_failure(draw); },
           .place = Drawing::Place::companion,
           .has_length = false},
          {.name = "old address",
           .noun = "a stale name",
           .keys = [](const Draw&, const Stage&) { return std::string("how = \"stale\""); },
           .place = Drawing::Place::companion}};
}

std::vector<scenario::Misfit> check_dns(const scenario::Fault& rule) {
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
      .drawings = drawings_of_dns(),
      .milder = {{"delay", Duration{0}}},
      .outlasts = [](const scenario::Fault& rule, NodeId) { return name_fault_of(rule).delay; },
      .why_not_elsewhere = "other nodes look up no names",
      .blocks = true,
      .instruction = "Disrupt DNS lookups on {from}",
      .narration = "DNS lookups on {from} are disrupted",
      .on_nodes = new_fault<Dns>};
}

}  // namespace hearsay::faults
