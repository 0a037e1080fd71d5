#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "base/units.hpp"
#include "faults/probability.hpp"
#include "faults/scope.hpp"

namespace hearsay::faults {
namespace {

/// Delays messages, so that others overtake them.
class ReorderByTime final : public ChanceFault {
 public:
  explicit ReorderByTime(const Context& context)
      : ChanceFault(context),
        delay_key_(context.key.with("delay")),
        delay_(context.rule.get<DurationModel>("delay")) {}

  bool is_off() const override { return ChanceFault::is_off() || delay_.max() == 0; }
  bool delays() const override { return true; }

 private:
  void hit(MessageBatch& batch, MessageMask hits, FaultId, Effects&) override {
    if (!delay_.constant()) batch.draw(delay_key_);
    delay_.add(batch.drawn(), hits, batch.delay());
  }

  RandomKey delay_key_;
  RandomDuration delay_;
};

/// Holds a message back until `behind` later messages of its scope have been sent, but for no longer than
/// `at_most`. A scope is a set of messages that are counted together, such as all messages to one receiver:
/// see `StateScope`.
class ReorderBehind final : public RandomFault {
 public:
  explicit ReorderBehind(const Context& context)
      : RandomFault(context),
        scope_(context.rule.get<std::string>("scope")),
        behind_(context.rule.get<std::uint64_t>("behind")),
        at_most_(context.rule.get<Duration>("at_most")) {}

  std::uint64_t apply(MessageBatch& batch, MessageMask eligible, FaultId, Effects& effects) override {
    const std::uint64_t count = draw(batch, key(), eligible);
    pass(batch, eligible, effects);
    return count;
  }

  void pass_through(MessageBatch& batch, MessageMask eligible, Effects& effects) override {
    hits_.assign(batch.size(), 0);
    pass(batch, eligible, effects);
  }

  bool remembers() const override { return true; }
  bool delays() const override { return true; }

  /// Excludes the messages that another fault already holds back, since a message can be held only once.
  void narrow(const MessageBatch& batch, std::uint64_t, const Effects&,
              std::span<std::uint8_t> eligible) override {
    for (std::size_t i = 0; batch.has_marks() && i < batch.size(); ++i)
      if ((batch.marks(i) & kHeldBack) != 0) eligible[i] = 0;
  }

 private:
  /// The held messages of one scope, in the order of their release.
  struct Line {
    struct Place {
      std::uint64_t release_at;  // The message is released when `came` reaches this count.
      MessageBuffer::Number number;
    };
    // The number of eligible messages in this scope since the `Line` was created.
    std::uint64_t came = 0;
    Fifo<Place> places;
  };

  // Counts the eligible messages, releases the held messages that have been overtaken often enough, and holds
  // back the messages in `hits_`.
  void pass(MessageBatch& batch, MessageMask eligible, Effects& effects) {
    for (std::size_t i = 0; i < batch.size(); ++i) {
      if (eligible[i] == 0) continue;
      const Tick at = batch.at()[i];
      const std::uint64_t scope = scope_.of(batch.from()[i], batch.to()[i]);
      if (hits_[i] == 0 && !lines_.contains(scope)) continue;
      Line& line = lines_[scope];
      ++line.came;
      for (; !line.places.empty() && line.places.front().release_at <= line.came; line.places.pop())
        effects.holds().release(line.places.front().number, at);
      if (hits_[i] != 0)
        line.places.push({line.came + behind_, effects.holds().hold(batch, i, at + at_most_)});
    }
  }

  StateScope scope_;
  std::uint64_t behind_;
  Duration at_most_;
  StateByScope<Line> lines_;
};

std::vector<scenario::ParameterConflict> check_reorder(const scenario::Fault& rule) {
  for (const std::string_view key : {"scope", "at_most"})
    if (rule.has("delay") && !rule.has("behind") && rule.written.find(key) != nullptr)
      return {{key, "belongs to \"behind\", not to \"delay\"", "neither \"scope\" nor \"at_most\""}};
  return scenario::exactly_one_of(rule, {"behind", "delay"});
}

std::vector<FaultGenerator> generators_of_reorder() {
  return {{"late", "late messages",
           [](const RandomSource& random, const GeneratorContext& context) {
             return fmt::format("{}\ndelay = \"0s..{}\"", random.probability(20, 50),
                                format_duration(context.length));
           }},
          {"disorder", "reordering", [](const RandomSource& random, const GeneratorContext&) {
             return fmt::format("{}\nbehind = {}", random.probability(10, 50),
                                random.number("behind", 1, 10));
           }}};
}

}  // namespace

Kind reorder() {
  return {.known = {.declaration =
                        {.name = "reorder",
                         .summary = "holds a fraction of the messages back, so that later ones overtake them",
                         .parameters = {{"probability", ParameterType::share, "",
                                         "the probability that a message is held back"},
                                        {"behind", ParameterType::count, "none",
                                         "a message waits for this many later messages of its scope"},
                                        {"delay", ParameterType::duration_range, "none",
                                         "how long a message waits; in place of behind"},
                                        StateScope::parameter("with \"behind\": among which messages"),
                                        Parameter::duration("at_most", "1s", {kMicrosecond},
                                                            "with \"behind\": the longest time it waits")},
                         .worlds = "sim, live, programs"},
                    .on_messages = true,
                    .lasting = true,
                    .ramps = {"probability"},
                    .check = check_reorder,
                    .effect = Effect::reorders},
          .generators = generators_of_reorder(),
          .longest_delay = [](const scenario::Fault& rule) -> LongestDuration {
            return rule.has("delay") ? LongestDuration::of(rule.get<DurationModel>("delay"))
                                     : LongestDuration{};
          },
          .delay_keys = {"delay"},
          .target = TargetTraffic::datagrams,
          .instruction = "Reorder {probability} of the messages",
          .narration = "the network reorders {probability} of the messages",
          .on_messages = [](const Context& context) -> std::unique_ptr<MessageFault> {
            if (context.rule.has("behind")) return std::make_unique<ReorderBehind>(context);
            return std::make_unique<ReorderByTime>(context);
          }};
}

}  // namespace hearsay::faults
