#include <cstdint>
#include <span>
#include <vector>

#include "faults/probability.hpp"

namespace hearsay::faults {
namespace {

/// The fault `stale`: for each message that is hit, sends a second message on the same link. The second
/// message carries a random version that is older than the one in the first, that the sender holds, and that
/// has not settled. If the content of the first message is anything but exactly one version, every version
/// counts as older.
class Stale final : public ChanceFault {
 public:
  explicit Stale(const Context& context) : ChanceFault(context), which_key_(context.key.with("which")) {}

  /// The fault is stateful, because the set of unsettled versions depends on all earlier messages.
  bool remembers() const override { return true; }

  /// A message is eligible only if its sender holds an older, unsettled version.
  void narrow(const MessageBatch& batch, std::uint64_t, const Effects& effects,
              std::span<std::uint8_t> eligible) override {
    for (std::size_t i = 0; i < batch.size(); ++i)
      if (eligible[i] != 0 && effects.opened_before(batch.content(), batch.from()[i]).empty())
        eligible[i] = 0;
  }

 private:
  void hit(MessageBatch& batch, MessageMask hits, FaultId, Effects& effects) override {
    batch.draw(which_key_);
    for (std::size_t i = 0; i < batch.size(); ++i) {
      if (hits[i] == 0) continue;
      const std::span<const OpenVersion> versions = effects.opened_before(batch.content(), batch.from()[i]);
      const OpenVersion& version = versions[scaled(versions.size(), batch.drawn()[i])];
      one_.assign(batch.size(), 0);
      one_[i] = 1;
      effects.copy(batch, one_, key(), 1).set_content(version.index, version.version);
    }
  }

  RandomKey which_key_;
  std::vector<std::uint8_t> one_;  // A mask that selects a single message.
};

}  // namespace

Kind stale() {
  return {.known = {.declaration =
                        {.name = "stale",
                         .summary = "with a message, also sends an older version still on its way",
                         .parameters = {{"probability", ParameterType::share, "",
                                         "the probability that a message brings an older version along"}},
                         .worlds = "sim, live"},
                    .on_messages = true,
                    .lasting = true,
                    .ramps = {"probability"},
                    .effect = Effect::copies},
          .instruction = "Send an older version along with {probability} of the messages",
          .narration = "an older version comes along with {probability} of the messages",
          .on_messages = new_fault<Stale>};
}

}  // namespace hearsay::faults
