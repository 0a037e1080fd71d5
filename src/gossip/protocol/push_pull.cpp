#include "gossip/protocol/contacts.hpp"

namespace hearsay::protocol {
namespace {

/// Pushes each version as `push` does, for speed. Each node also periodically compares all its versions with
/// a random peer, to get those that no push delivered.
class PushPull final : public Protocol {
 public:
  explicit PushPull(const scenario::GossipConfig& gossip)
      : fanout_(gossip.get<std::uint64_t>("fanout")),
        rounds_(gossip.get<std::uint64_t>("rounds")),
        interval_(gossip.get<Duration>("interval")),
        exchanges_{.interval = gossip.get<Duration>("exchange"), .aligned = gossip.is("timing", "aligned")} {
    repairs = true;
  }

  void started(Node& me) override { exchanges_.begin(me, kNoVersion); }

  void learned(Node& me, VersionIndex version) override {
    if (rounds_ > 0) me.after(interval_, version, 1);
  }

  void timer(Node& me, VersionIndex version, Round round) override {
    if (version == kNoVersion) return exchanges_.exchange(me, round);
    me.gossip(version, fanout_);
    if (round < rounds_) me.after(interval_, version, round + 1);
  }

  Payload on_message(Node& me, NodeId, const Payload& payload) override {
    return exchanges_.compare(me, payload);
  }

 private:
  std::uint64_t fanout_;
  std::uint64_t rounds_;
  Duration interval_;
  ContactPolicy exchanges_;
};

}  // namespace

Kind push_pull() {
  return {.declaration = {.name = "push-pull",
                          .summary = "nodes push new versions, and now and then compare all that they hold",
                          .parameters = {kFanout, kRounds, kInterval,
                                         Parameter::duration("exchange", "5s", {kMicrosecond},
                                                             "time between comparisons with a random node"),
                                         kTiming},
                          .worlds = "sim, live"},
          .delivers = true,
          .source = kDemers,
          .make = make<PushPull>};
}

}  // namespace hearsay::protocol
