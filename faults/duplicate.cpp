// The fault `duplicate`: sends extra copies of some messages.

#include <cstdint>

#include <fmt/format.h>

#include "faults/probability.hpp"

namespace hearsay::faults {
namespace {

class Duplicate final : public ChanceFault {
 public:
  explicit Duplicate(const Context& context)
      : ChanceFault(context),
        copies_(static_cast<std::uint32_t>(context.rule.get<std::uint64_t>("copies"))) {}

 private:
  void hit(MessageBatch& batch, MessageMask hits, FaultId, Effects& effects) override {
    for (std::uint32_t k = 1; k <= copies_; ++k) effects.copy(batch, hits, key(), k);
  }

  std::uint32_t copies_;
};

std::vector<FaultGenerator> generators_of_duplicate() {
  return {{"copies", "copies", [](const RandomSource& random, const GeneratorContext&) {
             return fmt::format("{}\ncopies = {}", random.probability(30, 100),
                                random.number("copies", 1, 2));
           }}};
}

}  // namespace

Kind duplicate() {
  return {.known = {.declaration = {.name = "duplicate",
                                    .summary = "duplicates messages; later faults treat each copy separately",
                                    .parameters = {{"probability", ParameterType::share, "",
                                                    "the probability that a message is duplicated"},
                                                   Parameter::count("copies", "1", {1, 1000},
                                                                    "how many copies are added")},
                                    .worlds = "sim, live, programs"},
                    .on_messages = true,
                    .lasting = true,
                    .ramps = {"probability"},
                    .effect = Effect::copies},
          .generators = generators_of_duplicate(),
          .target = TargetTraffic::datagrams,
          .instruction = "Duplicate {probability} of the messages",
          .narration = "the network duplicates {probability} of the messages",
          .on_messages = new_fault<Duplicate>};
}

}  // namespace hearsay::faults
