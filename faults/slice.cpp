// The fault `slice`: lets TCP data arrive in pieces. The receiver's network stack carries it out, so the
// packets and their acknowledgements stay as they are.

#include <fmt/format.h>

#include "faults/fault.hpp"

namespace hearsay::faults {
namespace {

class Slice final : public MessageFault {
 public:
  explicit Slice(const Context& context) : key_(context.key), sizes_(context.rule.get<Range>("bytes")) {}

  void narrow(const MessageBatch& batch, std::uint64_t, const Effects&,
              std::span<std::uint8_t> eligible) override {
    if (batch.bytes() == 0) eligible[0] = 0;
  }

  /// A packet counts as hit if it is longer than its first piece.
  std::uint64_t apply(MessageBatch& batch, MessageMask, FaultId, Effects&) override {
    batch.draw(key_);
    Slicing slicing = {static_cast<std::uint32_t>(sizes_.min), static_cast<std::uint32_t>(sizes_.max),
                       batch.drawn()[0]};
    batch.edits().slicing = slicing;
    return slicing.next_size() < batch.bytes() ? 1 : 0;
  }

 private:
  RandomKey key_;
  Range sizes_;
};

}  // namespace

Kind slice() {
  return {
      .known = {.declaration = {.name = "slice",
                                .summary = "lets TCP data arrive in pieces, 10 microseconds apart, so that "
                                           "one read returns only a part of a message",
                                .parameters = {{"bytes",
                                                ParameterType::count_range,
                                                "",
                                                "the size of a piece; a range gives each its own",
                                                {},
                                                Range{1, 65'535}}},
                                .worlds = "servers"},
                .on_messages = true,
                .lasting = true,
                .effect = Effect::slices},
      .generators = {{.name = "pieces",
                      .noun = "TCP data in pieces",
                      .keys =
                          [](const RandomSource& random, const GeneratorContext&) {
                            return fmt::format("bytes = \"1..{}\"", random.one_of("bytes", {16, 128}));
                          },
                      .needs = metrics::Activity::sends_over_tcp}},
      .target = TargetTraffic::tcp,
      .why_unsupported = "other nodes exchange whole messages",
      .instruction = "Deliver the TCP data in pieces of {bytes} bytes",
      .narration = "the network delivers the TCP data in pieces of {bytes} bytes",
      .on_messages = new_fault<Slice>};
}

}  // namespace hearsay::faults
