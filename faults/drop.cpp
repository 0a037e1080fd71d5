// The fault `drop`: drops each message with some probability.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "faults/probability.hpp"
#include "faults/traits.hpp"

namespace hearsay::faults {
namespace {

/// Drops messages, their responses, or both. If only the response is dropped, the message is delivered, but
/// its sender never finds out.
class Drop final : public RandomFault {
 public:
  explicit Drop(const Context& context) : RandomFault(context), response_key_(context.key.with("response")) {
    const auto& what = context.rule.get<std::string>("what");
    drops_requests_ = what != "response";
    drops_responses_ = what != "request";
    if (const auto* const size = context.rule.find<std::uint64_t>("larger_than")) larger_than_ = *size;
  }

  void narrow(const MessageBatch& batch, std::uint64_t, const Effects&,
              std::span<std::uint8_t> eligible) override {
    if (larger_than_ && batch.traffic().packet_size <= *larger_than_) eligible[0] = 0;
  }

  std::uint64_t apply(MessageBatch& batch, MessageMask eligible, FaultId id, Effects&) override {
    std::uint64_t hits = 0;
    if (drops_requests_) {
      hits += draw(batch, key(), eligible);
      if (hits != 0) drop_messages(batch, hits_, id);
    }
    return drops_responses_ ? hits + drop_responses(batch, eligible) : hits;
  }

  std::optional<double> chance() const override {
    const std::optional<double> one = RandomFault::chance();
    if (!one || !drops_requests_ || !drops_responses_) return one;
    return 1 - (1 - *one) * (1 - *one);
  }

 private:
  std::uint64_t drop_responses(MessageBatch& batch, MessageMask eligible) {
    answerable_.assign(eligible.begin(), eligible.end());
    for (std::size_t i = 0; i < batch.size(); ++i)
      if (batch.dropped_by()[i] != kNoFault) answerable_[i] = 0;
    const std::uint64_t hits = draw(batch, response_key_, answerable_);
    if (hits != 0) mark(batch, hits_, kUnanswered);
    return hits;
  }

  RandomKey response_key_;
  bool drops_requests_;
  bool drops_responses_;
  std::optional<std::uint64_t> larger_than_;
  std::vector<std::uint8_t> answerable_;
};

std::string all_to_focus(const RandomSource&, const GeneratorContext& context) {
  return fmt::format("probability = \"100%\"\nto = {}", context.focus);
}

std::vector<FaultGenerator> generators_of_drop() {
  return {
      {.name = "loss",
       .noun = "loss",
       .keys = [](const RandomSource& random, const GeneratorContext&) { return random.probability(5, 70); },
       .weight = 2},
      {.name = "deaf",
       .noun = "a cut-off",
       .keys = all_to_focus,
       .fits =
           [](const GeneratorContext& generator_context) {
             return generator_context.program.server && generator_context.program.server->one_process;
           },
       .suits_long_runs = true},
      {.name = "firewall",
       .noun = "a closed port",
       .keys = all_to_focus,
       .fits = has_servers,
       .is_narrow = true,
       .is_simple = true},
      {.name = "black hole",
       .noun = "an MTU black hole",
       .keys =
           [](const RandomSource& random, const GeneratorContext&) {
             return fmt::format("larger_than = {}", random.one_of("size", {256, 576, 1'280}));
           },
       .fits = has_servers},
      {.name = "lost acknowledgements",
       .noun = "loss between clients and servers",
       .keys = [](const RandomSource& random,
                  const GeneratorContext&) { return random.probability(30, 100) + "\nto = \"initiator\""; },
       .fits = has_writing_clients,
       .min_nodes = 1}};
}

scenario::FaultTraits traits_of_drop(const scenario::Fault& rule) {
  scenario::FaultTraits traits = usual_traits(rule);
  traits.spares_requests = rule.says("what", "response");
  traits.drops_responses = traits.spares_requests || rule.says("what", "both");
  traits.is_selective = rule.has("larger_than");
  return traits;
}

std::vector<scenario::ParameterConflict> check_drop(const scenario::Fault& rule) {
  if (!rule.has("larger_than") || rule.is("what", "request")) return {};
  return {{"what", R"(cannot be combined with "larger_than", which drops packets)", R"(no "what")"}};
}

Templates templates_of_drop(const scenario::Fault& rule) {
  const std::string rest = rule.has("larger_than")
                               ? "{probability} of the packets of more than {larger_than} bytes"
                               : "{probability} of the {dropped}";
  return {"Drop " + rest, "the network drops " + rest};
}

}  // namespace

Kind drop() {
  return {
      .known = {.declaration =
                    {.name = "drop",
                     .summary = "drops messages, each independently of the others",
                     .parameters =
                         {Parameter{
                              "probability", ParameterType::share, "",
                              "the probability of dropping a message; with larger_than, by default 100%"}
                              .unless_certain_with("larger_than"),
                          {"what",
                           ParameterType::choice,
                           "request",
                           "drops the message, or its response (it arrives, but the sender does not know), "
                           "or each with this probability; among programs, only HTTP servers have responses",
                           {"request", "response", "both"}},
                          Parameter::count("larger_than", "none", {1, 1'499},
                                           "an MTU black hole: only IP packets of more bytes than this, with "
                                           "their headers, are dropped")
                              .only_for(Parameter::Needs::servers, "only they send IP packets")},
                     .worlds = "sim, live, programs"},
                .on_messages = true,
                .lasting = true,
                .ramps = {"probability"},
                .check = check_drop,
                .effect = Effect::drops,
                .is_uniform = true,
                .traits = traits_of_drop},
      .generators = generators_of_drop(),
      .target = TargetTraffic::messages,
      .target_of =
          [](const scenario::Fault& rule) {
            return rule.has("larger_than") ? TargetTraffic::packets : TargetTraffic::messages;
          },
      .templates_of = templates_of_drop,
      .on_messages = new_fault<Drop>};
}

}  // namespace hearsay::faults
