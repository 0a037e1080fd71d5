#include "gossip/protocol/contacts.hpp"

namespace hearsay::protocol {
namespace {

// The bit fields of a note: the number that `Node::note` stores for each node and version. A note of 0 means
// that the node does not spread the version.
constexpr std::uint32_t kUseless = 1;  // In this round, a receiver already held the version.
constexpr std::uint32_t kUseful = 2;   // In this round, a receiver needed the version.
constexpr std::uint32_t kRound = 4;    // `note / kRound` is 1 + the number of consecutive useless rounds.

/// Rumor mongering: a node spreads a version until it loses interest in it. In every round, a node sends the
/// versions that it spreads to random peers (push), asks peers for the versions that they spread (pull), or
/// both.
class Rumor final : public Protocol {
 public:
  explicit Rumor(const scenario::GossipConfig& gossip)
      : contacts_(contacts_of(gossip)),
        blind_(gossip.is("interest", "blind")),
        coin_(gossip.is("stop", "coin")),
        k_(gossip.get<std::uint64_t>("k")) {}

  void started(Node& me) override {
    if (contacts_.pull) contacts_.begin(me, kNoVersion);
  }

  void learned(Node& me, VersionIndex version) override {
    me.note(version) = kRound;
    contacts_.begin(me, version);
  }

  void timer(Node& me, VersionIndex version, Round round) override {
    if (version == kNoVersion) {
      me.gossip(Payload{}, contacts_.fanout);
    } else {
      if (round > 1 && !stays_interested(me, version)) return;
      if (contacts_.push) me.gossip(version, contacts_.fanout);
    }
    contacts_.schedule_next_round(me, version, round);
  }

  /// Handles a pull request by sending the versions that the node spreads. They go in a new message, not in
  /// the response. The node must learn whether the peer needed them, and only a new message gets a response
  /// that says so.
  Payload on_message(Node& me, NodeId from, const Payload& payload) override {
    if (!contacts_.pull || !payload.carries.empty()) return {};
    const Versions interesting = me.noted();
    if (!interesting.empty()) me.send(from, {.carries = interesting});
    return {};
  }

  void answered(Node& me, NodeId, const Payload& payload, const Payload& answer) override {
    payload.carries.for_each([&](VersionIndex version) {
      std::uint32_t& note = me.note(version);
      if (note != 0) note |= answer.holds.has(version) ? kUseless : kUseful;
    });
  }

 private:
  /// Call this after each round. Returns whether the node keeps spreading the version. A round in which no
  /// receiver needed the version counts towards stopping. With `blind_`, every round does.
  bool stays_interested(Node& me, VersionIndex version) const {
    std::uint32_t& note = me.note(version);
    const std::uint32_t feedback = blind_ ? kUseless : note % kRound;
    note -= note % kRound;
    if (feedback != kUseless) {
      if (feedback != 0) note = kRound;
      return true;
    }
    note += kRound;
    if (coin_ ? me.random(k_) == 0 : note / kRound > k_) note = 0;
    return note != 0;
  }

  ContactPolicy contacts_;
  bool blind_;
  bool coin_;
  std::uint64_t k_;
};

}  // namespace

Kind rumor() {
  return {.declaration =
              {.name = "rumor",
               .summary = "a node spreads a version until too many others know it already",
               .parameters =
                   {direction("push"),
                    Parameter::choice("interest", {"feedback", "blind"},
                                      "counts rounds that reached no new node, or all rounds"),
                    Parameter::choice(
                        "stop", {"counter", "coin"},
                        "a node stops after k counted rounds in a row, or with probability 1/k in each"),
                    Parameter::count("k", "3", {1, 1'000'000},
                                     "how long a node keeps spreading a version: see stop"),
                    kFanout, kInterval, kTiming},
               .worlds = "sim, live"},
          .source = kDemers,
          .make = make<Rumor>};
}

}  // namespace hearsay::protocol
