#include "gossip/protocol/protocols.hpp"

namespace hearsay::protocol {
namespace {

/// Sends each new version to random nodes for a fixed number of rounds, whether or not they already hold it.
class Push final : public Protocol {
 public:
  explicit Push(const scenario::GossipConfig& gossip)
      : fanout_(gossip.get<std::uint64_t>("fanout")),
        rounds_(gossip.get<std::uint64_t>("rounds")),
        interval_(gossip.get<Duration>("interval")),
        first_(gossip.is("first", "at-once") ? 0 : interval_) {}

  void learned(Node& me, VersionIndex version) override {
    if (rounds_ > 0) me.after(first_, version, 1);
  }

  void timer(Node& me, VersionIndex version, Round round) override {
    me.gossip(version, fanout_);
    if (round < rounds_) me.after(interval_, version, round + 1);
  }

 private:
  std::uint64_t fanout_;
  std::uint64_t rounds_;
  Duration interval_;
  Duration first_;
};

}  // namespace

Kind push() {
  return {.declaration = {.name = "push",
                          .summary = "a node sends each new version to random nodes, for a number of rounds",
                          .parameters = {kFanout, kRounds, kInterval,
                                         Parameter::choice("first", {"after-interval", "at-once"},
                                                           "when the first round comes")},
                          .worlds = "sim, live"},
          .source = "plain push gossip, which `hearsay up` runs by default",
          .make = make<Push>};
}

}  // namespace hearsay::protocol
