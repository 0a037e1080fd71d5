// Drops messages in bursts: the model of E. N. Gilbert, "Capacity of a burst-noise channel", BSTJ 39 (1960),
// and E. O. Elliott, "Estimates of error rates for codes on burst-noise channels", BSTJ 42 (1963).

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/units.hpp"
#include "faults/kinds.hpp"
#include "faults/ramping.hpp"
#include "faults/scope.hpp"

namespace hearsay::faults {
namespace {

/// A Markov chain with a good and a bad state. Before each message, the chain moves from good to bad with
/// probability `p`, and from bad to good with probability `r`. Each state has its own loss rate.
struct Model {
  double p;
  double r;
  double bad_loss;
  double good_loss;

  /// The long-run fraction of messages that are sent in the bad state.
  double bad() const { return p + r == 0 ? 0 : p / (p + r); }
  double loss() const { return bad() * bad_loss + (1 - bad()) * good_loss; }
};

/// Returns the model that drops every message in the bad state and none in the good state, and has the mean
/// loss rate `loss`. The length of a burst is geometrically distributed, with mean `length`.
Model of_runs(double loss, double length) {
  if (loss >= 1) return {1, 0, 1, 0};
  // If the rule's `ramp` raises the loss rate towards 100%, the rate may need bursts longer than `length`
  // (see `min_length`). The bursts are then lengthened.
  const double r = 1 / std::max(length, loss / (1 - loss));
  return {std::min(1.0, r * loss / (1 - loss)), r, 1, 0};
}

/// The least mean burst length that is possible at this loss rate. With shorter bursts, the good state would
/// have to last less than one message.
double min_length(double loss) { return loss >= 1 ? 1 : loss / (1 - loss); }

bool by_runs(const scenario::Fault& rule) { return rule.has("burst_length"); }

class Burst final : public MessageFault {
 public:
  explicit Burst(const Context& context)
      : key_(context.key),
        scope_(context.rule.get<std::string>("scope")),
        length_(by_runs(context.rule) ? context.rule.get<double>("burst_length") : 0),
        loss_(context.rule, "probability"),
        p_(context.rule, "p"),
        r_(context.rule, "r"),
        bad_loss_(context.rule, "1-h", 1),
        good_loss_(context.rule, "1-k"),
        ramped_(context.rule.ramp.has_value()),
        model_(model_at(context.rule.window.at)) {}

  std::uint64_t apply(MessageBatch& batch, MessageMask eligible, FaultId id, Effects&) override {
    std::uint64_t hits = 0;
    for (std::size_t i = 0; i < batch.size(); ++i) {
      if (eligible[i] == 0 || !loses(scope_.of(batch.from()[i], batch.to()[i]), batch.at()[i])) continue;
      batch.dropped_by()[i] = id;
      ++hits;
    }
    return hits;
  }

  bool is_off() const override {
    if (length_ != 0) return loss_.max() == 0;
    return good_loss_.max() == 0 && (p_.max() == 0 || bad_loss_.max() == 0);
  }
  bool remembers() const override { return true; }
  std::optional<double> chance() const override {
    return ramped_ ? std::nullopt : std::optional(model_.loss());
  }

 private:
  /// The state of one Markov chain. It is packed into 8 bytes, since there may be millions of links.
  struct Chain {
    std::uint64_t messages : 63 = 0;  // The number of messages so far.
    bool bad : 1 = false;
  };

  Model model_at(Tick at) const {
    if (length_ != 0) return of_runs(loss_.at(at), length_);
    return {p_.at(at), r_.at(at), bad_loss_.at(at), good_loss_.at(at)};
  }

  /// Advances the Markov chain of `scope`, and returns whether its next message is dropped. A scope is a set
  /// of messages that share one chain, such as all messages to one receiver.
  ///
  /// One random number decides the transition, and a low number leads to the bad state from either state. So
  /// with the same seed, a higher loss rate mostly drops the same messages as a lower one, and more.
  bool loses(std::uint64_t scope, Tick at) {
    const Model model = ramped_ ? model_at(at) : model_;
    Chain& chain = chains_[scope];
    const std::uint64_t number = chain.messages++;
    const RandomBlock drawn = key_.with(scope).block(static_cast<std::uint32_t>(number),
                                                     static_cast<std::uint32_t>(number >> 32), 0, 0);
    const double to_bad = number == 0 ? model.bad() : chain.bad ? 1 - model.r : model.p;
    chain.bad = Chance(to_bad).hits(drawn[0]);
    return Chance(chain.bad ? model.bad_loss : model.good_loss).hits(drawn[1]);
  }

  RandomKey key_;
  StateScope scope_;
  double length_;  // The mean burst length, or 0 if the rule gives `p` and `r` instead.
  RampedShare loss_;
  RampedShare p_;
  RampedShare r_;
  RampedShare bad_loss_;
  RampedShare good_loss_;
  bool ramped_;
  Model model_;
  StateByScope<Chain> chains_;
};

constexpr const char* kEitherModel =
    "\"probability\" with \"burst_length\", or \"p\" with \"r\" and optionally \"1-h\" and \"1-k\"";

using Misfits = std::vector<scenario::ParameterConflict>;

/// Checks that a rule has either "probability" and "burst_length", or "p" and "r".
Misfits check_burst(const scenario::Fault& rule) {
  const auto given = [&rule](std::string_view name) {
    return rule.written.find(name) != nullptr || rule.ramps(name);
  };
  if (Misfits misfits = scenario::exactly_one_of(rule, {"probability", "p"}); !misfits.empty())
    return misfits;
  const bool runs = !rule.has("p") && !rule.ramps("p");
  for (const std::string_view name : {"burst_length", "r", "1-h", "1-k"}) {
    const bool of_runs = name == "burst_length";
    if (given(name) && of_runs != runs)
      return {{name,
               fmt::format("belongs to \"{}\", not to \"{}\"", of_runs ? "probability" : "p",
                           of_runs ? "p" : "probability"),
               kEitherModel}};
  }
  if (!given(runs ? "burst_length" : "r"))
    return {{"", runs ? "needs a \"burst_length\" beside \"probability\"" : "needs an \"r\" beside \"p\"",
             kEitherModel}};
  if (!runs) return {};
  const double loss =
      rule.ramps("probability") ? std::max(rule.ramp->from, rule.ramp->to) : rule.get<double>("probability");
  constexpr double kRounding = 1e-5;  // Tolerance, since the error message rounds the bound to six digits.
  if (rule.get<double>("burst_length") >= min_length(loss) * (1 - kRounding)) return {};
  return {
      {"burst_length",
       fmt::format("must be at least {:.6g} to drop {} of messages", min_length(loss), format_share(loss)),
       fmt::format("at least {:.6g}", min_length(loss))}};
}

std::vector<FaultGenerator> generators_of_burst() {
  return {{"bursts", "bursts of loss", [](const RandomSource& random, const GeneratorContext&) {
             return fmt::format("{}\nburst_length = {}", random.probability(15, 50),
                                random.number("length", 2, 10));
           }}};
}

}  // namespace

Kind burst() {
  return {
      .known = {.declaration =
                    {.name = "burst",
                     .summary = "drops bursts of messages: the Gilbert-Elliott model",
                     .parameters =
                         {{"probability", ParameterType::share, "none", "the mean loss"},
                          {"burst_length", ParameterType::number, "none",
                           "mean number of messages dropped in a row"},
                          {"p", ParameterType::share, "none",
                           "the probability of entering the bad state, per message; in place of probability"},
                          {"r", ParameterType::share, "none",
                           "the probability of leaving the bad state, per message"},
                          {"1-h", ParameterType::share, "100%",
                           "the probability of dropping a message in the bad state"},
                          {"1-k", ParameterType::share, "0%",
                           "the probability of dropping a message in the good state"},
                          StateScope::parameter("which messages share a state")},
                     .worlds = "sim, live, programs"},
                .on_messages = true,
                .lasting = true,
                .ramps = {"probability", "p", "r", "1-h", "1-k"},
                .check = check_burst,
                .effect = Effect::drops},
      .generators = generators_of_burst(),
      .target = TargetTraffic::messages,
      .instruction = "Drop bursts of messages",
      .narration = "the network drops bursts of messages",
      .on_messages = new_fault<Burst>};
}

}  // namespace hearsay::faults
