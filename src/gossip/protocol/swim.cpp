#include <algorithm>
#include <map>
#include <utility>

#include "gossip/protocol/contacts.hpp"

namespace hearsay::protocol {
namespace {

// The timers for full state exchanges use round numbers from this one on, which distinguishes them from the
// timers for gossip.
constexpr Round kExchange = Round{1} << 31;

/// SWIM-style dissemination: in each round, a node sends all its recent versions in one message, and each
/// version a limited number of times. Versions with fewer sends left than the fanout go in separate messages,
/// to some of the same peers.
///
/// The state is kept in `Node::note`, which stores one number for each node and version: how often the node
/// will still send that version. The number for `kNoVersion` is 1 while a round is scheduled.
class Swim final : public Protocol {
 public:
  explicit Swim(const scenario::GossipConfig& gossip)
      : rounds_(rounds_of(gossip)),
        pings_(gossip.is("carrier", "pings")),
        retransmit_(static_cast<std::uint32_t>(gossip.get<std::uint64_t>("retransmit"))),
        exchange_(gossip.get<Duration>("exchange")) {
    repairs = exchange_ != 0;
  }

  void started(Node& me) override {
    exchanges(me).begin(me, kNoVersion, kExchange);
    if (pings_) rounds_.begin(me, kNoVersion);
  }

  void learned(Node& me, VersionIndex version) override {
    me.note(version) = retransmit_ * digits_of(me.nodes());  // `digits_of` is log10(nodes + 1), rounded up.
    if (!pings_ && std::exchange(me.note(kNoVersion), 1U) == 0) rounds_.begin(me, version);
  }

  void timer(Node& me, VersionIndex first, Round round) override {
    if (round >= kExchange) return exchange(me, round);
    std::map<std::uint32_t, Versions> news;  // The versions to send, by their number of receivers.
    const auto fanout = static_cast<std::uint32_t>(rounds_.fanout);
    if (pings_) news[fanout] = {};
    me.noted().for_each([&](VersionIndex version) {
      const std::uint32_t nodes = std::min(me.note(version), fanout);
      if (nodes > 0) news[pings_ ? fanout : nodes].add(version);
      me.note(version) -= nodes;
    });
    me.note(kNoVersion) = news.empty() ? 0 : 1;
    if (news.empty()) return;
    for (const auto& [nodes, versions] : news) me.gossip({.carries = versions}, nodes);
    rounds_.schedule_next_round(me, first, round);
  }

  Payload on_message(Node& me, NodeId, const Payload& payload) override {
    if (!pings_ || !payload.holds.empty() || payload.transport == Transport::tcp)
      return exchanges(me).compare(me, payload);
    return {.carries = me.noted()};
  }

 private:
  /// Runs one round of the full state exchange. If the node holds nothing, the message is empty and would
  /// look like a ping, so it is marked with the transport `tcp`.
  void exchange(Node& me, Round round) const {
    if (!pings_ || !me.held().empty()) return exchanges(me).exchange(me, round);
    me.gossip({.transport = Transport::tcp}, 1);
    exchanges(me).schedule_next_round(me, kNoVersion, round);
  }

  ContactPolicy exchanges(const Node& me) const {
    if (exchange_ == 0) return {.interval = kLongest, .aligned = true};
    return {.interval = scaled_exchange(exchange_, me.nodes()), .aligned = rounds_.aligned};
  }

  ContactPolicy rounds_;
  bool pings_;
  std::uint32_t retransmit_;
  Duration exchange_;
};

}  // namespace

Kind swim() {
  return {.declaration = {.name = "swim",
                          .summary = "a node sends its updates in one message, each version a limited number "
                                     "of times, and now and then compares all it holds with another node",
                          .parameters = {kFanout, kInterval, kRetransmit, kExchangeInterval,
                                         Parameter::choice(
                                             "carrier", {"gossip", "pings"},
                                             "gossip: nodes send only updates; pings: all ping every round, "
                                             "and answers carry updates, too, beyond the limit"),
                                         kTiming},
                          .worlds = "sim, live"},
          .delivers = true,
          .source = "A. Das et al., \"SWIM\", DSN 2002, as hashicorp/memberlist does it",
          .make = make<Swim>};
}

}  // namespace hearsay::protocol
