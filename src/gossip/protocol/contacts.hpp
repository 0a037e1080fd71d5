#pragma once

// What several protocols have in common: in every round, a node contacts random peers, to give them versions
// (push), to get versions from them (pull), or both.

#include <bit>

#include "gossip/protocol/protocols.hpp"

namespace hearsay::protocol {

inline constexpr std::string_view kDemers =
    "A. Demers et al., \"Epidemic algorithms for replicated database maintenance\", PODC 1987";

inline Parameter direction(std::string_view fallback) {
  return {"direction",
          ParameterType::choice,
          fallback,
          "whether nodes send versions to their contacts, ask them for versions, or both",
          {"push", "pull", "push-pull"}};
}
inline const Parameter kTiming =
    Parameter::choice("timing", {"staggered", "aligned"},
                      "each node has rounds of its own, or all act at once, at multiples of the interval");

// Parameters of `swim` and `memberlist`.
inline const Parameter kRetransmit =
    Parameter::count("retransmit", "4", {1, 1'000'000},
                     "a node sends a version this many times for each digit of the number of nodes");
inline const Parameter kExchangeInterval = Parameter::duration(
    "exchange", "30s", {0}, "time between comparisons with a random node, longer above 32 nodes; 0s: never");

/// Scales the interval of full state exchanges with the cluster size, as memberlist does: it is twice as long
/// from 33 nodes on, three times as long from 65 on, and so on.
inline Duration scaled_exchange(Duration interval, NodeId nodes) {
  return interval * (1 + std::bit_width((nodes - 1) / 32));
}

/// How often a node contacts how many peers, and in which directions versions flow.
struct ContactPolicy {
  std::uint64_t fanout = 1;
  Duration interval = kSecond;
  bool aligned = false;
  bool push = true;
  bool pull = true;

  /// `begin` sets the timer of the first round, and `schedule_next_round` that of the round after `round`.
  void begin(Node& me, VersionIndex version, Round first = 1) const {
    me.after(me.until_round(interval, aligned), version, first);
  }
  void schedule_next_round(Node& me, VersionIndex version, Round round) const {
    me.after(interval, version, round + 1);
  }

  /// Runs one round of a full exchange: sends the list of the node's versions, and schedules the next round.
  void exchange(Node& me, Round round) const {
    me.gossip({.holds = me.held()}, fanout);
    schedule_next_round(me, kNoVersion, round);
  }

  /// Responds to an exchange: sends the versions that the peer is missing (with `pull`), and asks for the
  /// versions that `me` is missing (with `push`).
  Payload compare(Node& me, const Payload& payload) const {
    if (!payload.carries.empty() || !payload.wants.empty()) return {};
    const Versions held = me.held();
    Payload answer;
    if (pull) answer.carries = held - payload.holds;
    if (push) answer.wants = payload.holds - held;
    return answer;
  }
};

/// Reads the parameters `fanout`, `interval` and `timing`.
inline ContactPolicy rounds_of(const scenario::GossipConfig& gossip) {
  return {.fanout = gossip.get<std::uint64_t>("fanout"),
          .interval = gossip.get<Duration>("interval"),
          .aligned = gossip.is("timing", "aligned")};
}

/// Reads the parameters `fanout`, `interval`, `timing` and `direction`.
inline ContactPolicy contacts_of(const scenario::GossipConfig& gossip) {
  ContactPolicy contacts = rounds_of(gossip);
  contacts.push = !gossip.is("direction", "pull");
  contacts.pull = !gossip.is("direction", "push");
  return contacts;
}

}  // namespace hearsay::protocol
