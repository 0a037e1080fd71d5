#pragma once

// The table of protocols: one file each, and one line in protocols.cpp.

#include <memory>
#include <string_view>
#include <type_traits>
#include <vector>

#include "base/parameter.hpp"
#include "gossip/protocol/protocol.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::protocol {

/// A protocol as users see it, and how one is made for a scenario.
struct Kind {
  Declaration declaration;

  /// Whether it promises delivery: after all faults have healed, every version that a node holds reaches all
  /// nodes that are up, in the end.
  bool delivers = false;

  std::string_view source;  ///< the publication, or the program, that it comes from
  std::unique_ptr<Protocol> (*make)(const scenario::GossipConfig& gossip);
};

const std::vector<Kind>& protocols();

/// What `gossip.like` may name: one entry each in presets.cpp.
const std::vector<Preset>& presets();

/// Makes the protocol that a scenario names.
std::unique_ptr<Protocol> make_protocol(const scenario::GossipConfig& gossip);

/// Makes a protocol of class P.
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
