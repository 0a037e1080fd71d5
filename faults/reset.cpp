#include "faults/probability.hpp"

namespace hearsay::faults {
namespace {

/// The fault `reset`: drops messages so that their senders notice. If the nodes use sockets, the connection
/// of each message that is hit is cut.
class Reset final : public ChanceFault {
 public:
  using ChanceFault::ChanceFault;

 private:
  void hit(MessageBatch& batch, MessageMask hits, FaultId id, Effects&) override {
    drop_messages(batch, hits, id);
    mark(batch, hits, kCut);
  }
};

std::vector<FaultGenerator> generators_of_reset() {
  return {{"resets", "resets",
           [](const RandomSource& random, const GeneratorContext&) { return random.probability(5, 50); },
           has_servers}};
}

}  // namespace

Kind reset() {
  return {.known = {.declaration =
                        {.name = "reset",
                         .summary =
                             "cuts connections in mid-request: the message is dropped, and its sender knows",
                         .parameters = {{"probability", ParameterType::share, "",
                                         "the probability that a message is cut off"}},
                         .worlds = "sim, live, programs"},
                    .on_messages = true,
                    .lasting = true,
                    .ramps = {"probability"},
                    .effect = Effect::resets},
          .generators = generators_of_reset(),
          .target = TargetTraffic::connections,
          .instruction = "Reset the connection at {probability} of the messages",
          .narration = "the network resets the connection at {probability} of the messages",
          .on_messages = new_fault<Reset>};
}

}  // namespace hearsay::faults
