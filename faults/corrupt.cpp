#include "faults/probability.hpp"

namespace hearsay::faults {
namespace {

/// Marks messages as corrupted. A built-in node rejects a corrupted message, while a server receives the
/// damaged bytes.
class Corrupt final : public ChanceFault {
 public:
  using ChanceFault::ChanceFault;

 private:
  void hit(MessageBatch& batch, MessageMask hits, FaultId id, Effects&) override {
    for (std::size_t i = 0; i < hits.size(); ++i)
      if (hits[i] != 0) batch.corrupt(i, id);
  }
};

}  // namespace

Kind corrupt() {
  return {.known = {.declaration = {.name = "corrupt",
                                    .summary = "corrupts messages in transit. A built-in node rejects such a "
                                               "message; a server receives it, and may use it",
                                    .parameters = {{"probability", ParameterType::share, "",
                                                    "the probability that a message is corrupted"}},
                                    .worlds = "sim, live, programs"},
                    .on_messages = true,
                    .lasting = true,
                    .ramps = {"probability"},
                    .effect = Effect::damages},
          .generators = {{.name = "damage",
                          .noun = "damaged datagrams",
                          .keys = [](const RandomSource& random,
                                     const GeneratorContext&) { return random.probability(5, 30); },
                          .place = FaultGenerator::Position::last_round}},
          .target = TargetTraffic::datagrams,
          .instruction = "Corrupt {probability} of the messages",
          .narration = "the network corrupts {probability} of the messages",
          .on_messages = new_fault<Corrupt>};
}

}  // namespace hearsay::faults
