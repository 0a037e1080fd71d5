#include "compare/earlier_presets.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/errors.hpp"
#include "base/units.hpp"
#include "gossip/protocol/protocols.hpp"
#include "scenario/keys.hpp"

namespace hearsay::compare {

bool uses_preset(const scenario::Scenario& scenario) {
  return scenario.written && scenario::keys_of(*scenario.written).contains("gossip.like");
}

std::vector<std::string> use_earlier_preset(scenario::Scenario& scenario) {
  scenario::GossipConfig& gossip = scenario.gossip;
  const auto keys = scenario::keys_of(*scenario.written);
  const std::vector<Parameter>& of_swim =
      std::ranges::find(protocol::protocols(), "swim", [](const protocol::Kind& kind) {
        return kind.declaration.name;
      })->declaration.parameters;
  std::erase_if(gossip.parameters, [&](const auto& parameter) {
    if (std::ranges::find(of_swim, parameter.first, &Parameter::name) != of_swim.end()) return false;
    if (!keys.contains("gossip." + parameter.first)) return true;
    throw InputError(
        fmt::format("{}: the earlier results use the earlier built-in protocol for {}, which has no "
                    "gossip.{}; measure them again, with check --update or another --store",
                    scenario.file, keys.at("gossip.like"), parameter.first));
  });
  gossip.protocol = "swim";
  return {"gossip.protocol=swim", fmt::format("gossip.fanout={}", gossip.get<std::uint64_t>("fanout")),
          fmt::format("gossip.interval={}", format_duration(gossip.get<Duration>("interval"))),
          fmt::format("gossip.exchange={}", format_duration(gossip.get<Duration>("exchange")))};
}

}  // namespace hearsay::compare
