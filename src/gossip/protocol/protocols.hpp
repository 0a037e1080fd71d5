#pragma once

// The table of protocols. Each protocol has one source file, and one entry in protocols.cpp.

#include <memory>
#include <string_view>
#include <type_traits>
#include <vector>

#include "base/parameter.hpp"
#include "gossip/protocol/protocol.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::protocol {

/// A protocol's entry in the table: its name and parameters, and its factory.
struct Kind {
  Declaration declaration;

  /// Whether the protocol guarantees delivery: after all faults have healed, every version that a node holds
  /// eventually reaches all nodes that are up.
  bool delivers = false;

  std::string_view source;  ///< The publication or the program that the protocol comes from.
  std::unique_ptr<Protocol> (*make)(const scenario::GossipConfig& gossip);
};

const std::vector<Kind>& protocols();

/// The presets that the key `gossip.like` may name. A preset is a protocol with the parameters of a real
/// system, such as "serf-lan". They are defined in presets.cpp.
const std::vector<Preset>& presets();

/// Makes the protocol that a scenario names.
std::unique_ptr<Protocol> make_protocol(const scenario::GossipConfig& gossip);

/// The usual factory for `Kind::make`. It also detects whether the protocol `P` needs responses.
template <typename P>
std::unique_ptr<Protocol> make(const scenario::GossipConfig& gossip) {
  auto protocol = std::make_unique<P>(gossip);
  protocol->uses_responses = !std::is_same_v<decltype(&P::on_message), decltype(&Protocol::on_message)> ||
                             !std::is_same_v<decltype(&P::answered), decltype(&Protocol::answered)>;
  return protocol;
}

// Parameters that several protocols have.
inline const Parameter kFanout =
    Parameter::count("fanout", "3", {1, kAllNodes}, "distinct random nodes a round; may include the sender");
inline const Parameter kInterval =
    Parameter::duration("interval", "1s", {kMicrosecond}, "time between rounds");
inline const Parameter kRounds =
    Parameter::count("rounds", "5", {0, 1'000'000}, "rounds after learning a version; 0: none");

}  // namespace hearsay::protocol
