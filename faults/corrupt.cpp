#include "faults/kinds.hpp"
#include "faults/probability.hpp"

namespace hearsay::faults {
namespace {

/// Marks messages as garbled. What arrives is then not a version, and the receiver rejects it.
class Corrupt final : public ChanceFault {
 public:
  using ChanceFault::ChanceFault;

 private:
  void hit(Batch& batch, Picked hits, Fate mine, Effects&) override {
    for (std::size_t i = 0; i < hits.size(); ++i)
      if (hits[i] != 0) batch.garble(i, mine);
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
          .drawings = {{.name = "damage",
                        .noun = "damaged datagrams",
                        .keys = [](const Draw& draw, const Stage&) { return draw.probability(5, 30); },
                        .place = Drawing::Place::last_round}},
          .target = Target::datagrams,
          .instruction = "Corrupt {probability} of the messages",
          .narration = "the network corrupts {probability} of the messages",
          .on_messages = new_fault<Corrupt>};
}

}  // namespace hearsay::faults
