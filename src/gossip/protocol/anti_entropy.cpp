#include "gossip/protocol/contacts.hpp"

namespace hearsay::protocol {
namespace {

/// In every round, a node sends the list of its versions to random peers. Each peer responds with the
/// versions that the node is missing (pull), asks for those that it is missing itself (push), or both.
class AntiEntropy final : public Protocol {
 public:
  explicit AntiEntropy(const scenario::GossipConfig& gossip) : contacts_(contacts_of(gossip)) {
    repairs = true;
  }

  void started(Node& me) override { contacts_.begin(me, kNoVersion); }
  void timer(Node& me, VersionIndex, Round round) override { contacts_.exchange(me, round); }
  Payload on_message(Node& me, NodeId, const Payload& payload) override {
    return contacts_.compare(me, payload);
  }

 private:
  ContactPolicy contacts_;
};

}  // namespace

Kind anti_entropy() {
  return {.declaration = {.name = "anti-entropy",
                          .summary = "two nodes compare what they hold, and send what the other lacks",
                          .parameters = {direction("push-pull"), kFanout, kInterval, kTiming},
                          .worlds = "sim, live"},
          .delivers = true,
          .source = kDemers,
          .make = make<AntiEntropy>};
}

}  // namespace hearsay::protocol
