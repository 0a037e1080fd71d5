// The fault `delay`: delays each message by a constant or a random time.

#include <fmt/format.h>

#include <vector>

#include "base/bytes.hpp"
#include "base/units.hpp"
#include "faults/kinds.hpp"
#include "faults/probability.hpp"
#include "faults/ramping.hpp"
#include "faults/scope.hpp"
#include "faults/traits.hpp"

namespace hearsay::faults {
namespace {

class Delay final : public MessageFault {
 public:
  explicit Delay(const Context& context)
      : key_(context.key), delay_(context.rule.get<DurationModel>("delay")) {}

  std::uint64_t apply(MessageBatch& batch, MessageMask eligible, FaultId, Effects&) override {
    if (!delay_.constant()) batch.draw(key_);
    delay_.add(batch.drawn(), eligible, batch.delay());
    return sum_of_bytes(eligible);
  }

  bool is_off() const override { return delay_.max() == 0; }
  bool delays() const override { return true; }

 private:
  RandomKey key_;
  RandomDuration delay_;
};

/// A delay that changes with time. All messages that are sent at the same time have the same delay.
class RampedDelay final : public MessageFault {
 public:
  explicit RampedDelay(const Context& context) : delay_(RampValue::of_duration(context.rule)) {}

  std::uint64_t apply(MessageBatch& batch, MessageMask eligible, FaultId, Effects&) override {
    for (std::size_t i = 0; i < batch.size(); ++i)
      if (eligible[i] != 0) batch.delay()[i] += static_cast<std::uint32_t>(delay_.at(batch.at()[i]));
    return sum_of_bytes(eligible);
  }

  bool is_off() const override { return delay_.max() == 0; }
  bool delays() const override { return true; }

 private:
  RampValue delay_;
};

double correlation(const Context& context) { return RampedShare(context.rule, "correlation").max(); }

/// A random delay that is correlated with the previous delay on the same link.
///
/// Each delay is computed from a random word. With probability `correlation`, a message reuses the word of
/// the previous message on its link. So the delays of messages that are k apart have the correlation
/// `correlation`^k, for any distribution, and the distribution itself does not change.
class CorrelatedDelay final : public MessageFault {
 public:
  explicit CorrelatedDelay(const Context& context)
      : key_(context.key),
        repeat_key_(context.key.with("correlation")),
        repeat_(correlation(context)),
        delay_(context.rule.get<DurationModel>("delay")) {}

  std::uint64_t apply(MessageBatch& batch, MessageMask eligible, FaultId, Effects&) override {
    batch.draw(repeat_key_);
    repeats_.assign(batch.drawn().begin(), batch.drawn().end());
    batch.draw(key_);
    for (std::size_t i = 0; i < batch.size(); ++i) {
      if (eligible[i] == 0) continue;
      const std::uint32_t drawn = batch.drawn()[i];
      const auto [last, first] = last_words_.try_emplace(links_.of(batch.from()[i], batch.to()[i]), drawn);
      if (!first && !repeat_.hits(repeats_[i])) last.value() = drawn;
      batch.delay()[i] += static_cast<std::uint32_t>(delay_.of(last->second));
    }
    return sum_of_bytes(eligible);
  }

  bool is_off() const override { return delay_.max() == 0; }
  bool delays() const override { return true; }
  bool remembers() const override { return true; }

 private:
  RandomKey key_;
  RandomKey repeat_key_;
  Chance repeat_;
  RandomDuration delay_;
  StateScope links_{"link"};
  // For each message of the batch, the random word that decides whether it reuses the previous delay.
  std::vector<std::uint32_t> repeats_;
  StateByScope<std::uint32_t> last_words_;
};

/// Applies another delay to only some of the messages.
class OccasionalDelay final : public ChanceFault {
 public:
  OccasionalDelay(const Context& context, std::unique_ptr<MessageFault> delay)
      : ChanceFault({context.rule, context.key.with("probability"), context.nodes, context.seed}),
        delay_(std::move(delay)) {}

  bool is_off() const override { return ChanceFault::is_off() || delay_->is_off(); }
  bool delays() const override { return true; }
  bool remembers() const override { return delay_->remembers(); }

 private:
  void hit(MessageBatch& batch, MessageMask hits, FaultId id, Effects& effects) override {
    delay_->apply(batch, hits, id, effects);
  }

  std::unique_ptr<MessageFault> delay_;
};

std::unique_ptr<MessageFault> make_delay_of_all(const Context& context) {
  if (context.rule.ramps("delay")) return std::make_unique<RampedDelay>(context);
  const bool constant = RandomDuration(context.rule.get<DurationModel>("delay")).constant();
  if (constant || correlation(context) == 0) return std::make_unique<Delay>(context);
  return std::make_unique<CorrelatedDelay>(context);
}

bool delays_only_some(const scenario::Fault& rule) {
  const auto* const probability = rule.find<double>("probability");
  return probability != nullptr && *probability < 1;
}

std::unique_ptr<MessageFault> make_delay(const Context& context) {
  if (delays_only_some(context.rule))
    return std::make_unique<OccasionalDelay>(context, make_delay_of_all(context));
  return make_delay_of_all(context);
}

bool delays_requests(const scenario::Fault& rule) {
  return (rule.protocol == "http" || rule.protocol == "any") && !rule.says("per", "packet");
}

std::vector<scenario::ParameterConflict> check_delay(const scenario::Fault& rule) {
  if (!rule.has("per") || rule.protocol == "http" || rule.protocol == "any") return {};
  return {{"per", R"(needs protocol = "http" or "any": other traffic is delayed packet by packet)",
           R"(no "per")"}};
}

scenario::FaultTraits traits_of_delay(const scenario::Fault& rule) {
  scenario::FaultTraits traits = usual_traits(rule);
  traits.is_selective = delays_only_some(rule);
  return traits;
}

Templates templates_of_delay(const scenario::Fault& rule) {
  const std::string rest =
      fmt::format("a delay of {{delay}} to {}the {}", delays_only_some(rule) ? "{probability} of " : "",
                  rule.protocol != "http" ? "messages"
                  : delays_requests(rule) ? "requests"
                                          : "packets");
  return {"Add " + rest, "the network adds " + rest};
}

std::vector<FaultGenerator> generators_of_delay() {
  return {{"delays", "delays",
           [](const RandomSource& random, const GeneratorContext&) {
             const std::uint64_t min = 50 * random.number("least", 0, 10);
             return fmt::format("delay = \"{}ms..{}ms\"\n{}", min, min + 50 * random.number("more", 1, 20),
                                random.one_in(4, "some") ? random.probability(5, 50) : "");
           }},
          {.name = "last words",
           .noun = "delays",
           .keys =
               [](const RandomSource&, const GeneratorContext& context) {
                 return fmt::format("from = {}\ndelay = \"{}\"", context.focus,
                                    format_duration(context.length));
               },
           .place = FaultGenerator::Position::prelude}};
}

}  // namespace

Kind delay() {
  return {
      .known =
          {.declaration =
               {.name = "delay",
                .summary = "delays messages by a constant or a random time",
                .parameters = {{"delay", ParameterType::duration_range, "",
                                "how long a message is delayed; latency and all delays add up to at most 1h"},
                               {"correlation", ParameterType::share, "0%",
                                "how closely a random delay follows the previous one on the link"},
                               {"probability", ParameterType::share, "100%",
                                "the probability that a message is delayed"},
                               {"per",
                                ParameterType::choice,
                                "none",
                                "with the protocol http or any: whether each request is delayed once, or "
                                "each packet of its connection; none: request",
                                {"request", "packet"}}},
                .worlds = "sim, live, programs"},
           .on_messages = true,
           .lasting = true,
           .ramps = {"delay"},
           .check = check_delay,
           .effect = Effect::delays,
           .is_uniform = true,
           .traits = traits_of_delay},
      .generators = generators_of_delay(),
      .extra_duration = [](const scenario::Fault& rule,
                           NodeId) { return rule.ramps("delay") ? 0 : rule.get<DurationModel>("delay").low; },
      .longest_delay = [](const scenario::Fault& rule) -> LongestDuration {
        if (!rule.ramps("delay")) return LongestDuration::of(rule.get<DurationModel>("delay"));
        return {RampValue::of_duration(rule).max()};
      },
      .delay_keys = {"delay", "ramp"},
      .target_of =
          [](const scenario::Fault& rule) {
            return delays_requests(rule) ? TargetTraffic::messages : TargetTraffic::packets;
          },
      .templates_of = templates_of_delay,
      .implied_keys = {"per"},
      .on_messages = make_delay};
}

}  // namespace hearsay::faults
