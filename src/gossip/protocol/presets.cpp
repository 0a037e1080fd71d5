#include "gossip/protocol/protocols.hpp"

namespace hearsay::protocol {

const std::vector<Preset>& presets() {
  static const decltype(Preset::parameters) lan = {
      {"fanout", "3"}, {"interval", "200ms"}, {"retransmit", "4"}, {"exchange", "30s"},
      {"size", "8"},   {"packet", "1400"},    {"buffer", "512"},   {"timeout", "10s"},
      {"probe", "1s"}, {"suspicion", "4"},    {"to_dead", "30s"}};
  static const decltype(Preset::parameters) wan = {
      {"fanout", "4"}, {"interval", "500ms"}, {"retransmit", "4"}, {"exchange", "60s"},
      {"size", "8"},   {"packet", "1400"},    {"buffer", "512"},   {"timeout", "30s"},
      {"probe", "5s"}, {"suspicion", "6"},    {"to_dead", "60s"}};
  static const std::vector<Preset> table = {
      {"serf-lan", "memberlist", lan,
       "Serf's profile \"lan\": DefaultLANConfig in config.go of hashicorp/memberlist, and DefaultConfig of "
       "hashicorp/serf"},
      {"serf-wan", "memberlist", wan,
       "Serf's profile \"wan\": DefaultWANConfig in config.go of hashicorp/memberlist, and DefaultConfig of "
       "hashicorp/serf"},
      {"consul", "memberlist", lan,
       "gossip_lan in agent/config/default.go of hashicorp/consul, which takes what Serf sets on a LAN"}};
  return table;
}

}  // namespace hearsay::protocol
