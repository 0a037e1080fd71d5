#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <memory>
#include <utility>

#include "faults/probability.hpp"
#include "faults/scope.hpp"
#include "faults/traits.hpp"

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

/// The fault `reset` with `after_bytes`: cuts a TCP connection once that many bytes have passed in one
/// direction. The count starts at the first packet with data that the fault sees in each opening.
class ResetAfterBytes final : public MessageFault {
 public:
  explicit ResetAfterBytes(const Context& context)
      : key_(context.key),
        probability_(context.rule, "probability"),
        bytes_(context.rule.get<Range>("after_bytes")) {}

  bool is_off() const override { return probability_.max() == 0; }

  void narrow(const MessageBatch& batch, std::uint64_t opening, const Effects&,
              std::span<std::uint8_t> eligible) override {
    if (std::exchange(opening_, opening) != opening) cuts_.clear();
    if (batch.bytes() == 0 || batch.traffic().stream == 0) eligible[0] = 0;
  }

  std::uint64_t apply(MessageBatch& batch, MessageMask, FaultId id, Effects&) override {
    const Traffic& traffic = batch.traffic();
    const auto [cut, is_new] = cuts_.try_emplace(traffic.stream, kNoCut);
    if (is_new) cut.value() = drawn_cut(batch);
    if (traffic.sequence + batch.bytes() < cut->second) return 0;

    batch.dropped_by()[0] = id;
    batch.mark(0, kCut);
    batch.edits().bytes_before_cut =
        static_cast<std::uint32_t>(cut->second - std::min(cut->second, traffic.sequence));
    return 1;
  }

 private:
  static constexpr std::uint64_t kNoCut = std::numeric_limits<std::uint64_t>::max();

  std::uint64_t drawn_cut(MessageBatch& batch) const {
    batch.draw(key_);
    if (!Chance(probability_.at(batch.at()[0])).hits(batch.drawn()[0])) return kNoCut;
    batch.draw(key_.with("bytes"));
    return batch.traffic().sequence + static_cast<std::uint64_t>(bytes_.min) +
           scaled(static_cast<std::uint64_t>(bytes_.max - bytes_.min + 1), batch.drawn()[0]);
  }

  RandomKey key_;
  RampedShare probability_;
  Range bytes_;
  std::uint64_t opening_ = 0;
  // By `Traffic::stream`: the sequence number of the first byte that is cut off.
  StateByScope<std::uint64_t> cuts_;
};

std::unique_ptr<MessageFault> make_reset(const Context& context) {
  if (context.rule.has("after_bytes")) return std::make_unique<ResetAfterBytes>(context);
  return std::make_unique<Reset>(context);
}

scenario::FaultTraits traits_of_reset(const scenario::Fault& rule) {
  scenario::FaultTraits traits = usual_traits(rule);
  traits.is_selective = rule.has("after_bytes");
  return traits;
}

Templates templates_of_reset(const scenario::Fault& rule) {
  const std::string rest =
      rule.has("after_bytes")
          ? ", after {after_bytes} bytes in one direction, {probability} of the TCP connections"
          : " the connection at {probability} of the messages";
  return {"Reset" + rest, "the network resets" + rest};
}

std::vector<FaultGenerator> generators_of_reset() {
  return {{"resets", "resets",
           [](const RandomSource& random, const GeneratorContext&) { return random.probability(5, 50); },
           has_servers},
          {.name = "cut streams",
           .noun = "resets within messages",
           .keys =
               [](const RandomSource& random, const GeneratorContext&) {
                 return fmt::format("after_bytes = \"1..{}\"", random.one_of("bytes", {100, 1'000, 10'000}));
               },
           .needs = metrics::Activity::sends_over_tcp}};
}

}  // namespace

Kind reset() {
  return {.known = {.declaration =
                        {.name = "reset",
                         .summary =
                             "cuts connections in mid-request: the message is dropped, and its sender knows",
                         .parameters = {Parameter{"probability", ParameterType::share, "",
                                                  "the probability that a message is cut off; with "
                                                  "after_bytes, that a connection is, by default 100%"}
                                            .unless_certain_with("after_bytes"),
                                        Parameter{"after_bytes",
                                                  ParameterType::count_range,
                                                  "none",
                                                  "a TCP connection is cut once this many bytes have passed "
                                                  "in one direction, counted from the start of the fault",
                                                  {},
                                                  Range{0, 1'000'000'000}}
                                            .only_for(Parameter::Needs::servers,
                                                      "other nodes exchange whole messages")},
                         .worlds = "sim, live, programs"},
                    .on_messages = true,
                    .lasting = true,
                    .ramps = {"probability"},
                    .effect = Effect::resets,
                    .traits = traits_of_reset},
          .generators = generators_of_reset(),
          .target = TargetTraffic::connections,
          .target_of =
              [](const scenario::Fault& rule) {
                return rule.has("after_bytes") ? TargetTraffic::tcp : TargetTraffic::connections;
              },
          .templates_of = templates_of_reset,
          .on_messages = make_reset};
}

}  // namespace hearsay::faults
