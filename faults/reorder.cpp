#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "base/units.hpp"
#include "faults/kinds.hpp"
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

  bool off() const override { return ChanceFault::off() || delay_.most() == 0; }
  bool delays() const override { return true; }

 private:
  void hit(Batch& batch, Picked hits, Fate, Effects&) override {
    if (!delay_.constant()) batch.draw(delay_key_);
    delay_.add(batch.drawn(), hits, batch.delay());
  }

  Key delay_key_;
  RandomDuration delay_;
};

/// Holds a message until `behind` later messages of its scope have come, but no longer than `at_most`.
class ReorderBehind final : public RandomFault {
 public:
  explicit ReorderBehind(const Context& context)
      : RandomFault(context),
        scope_(context.rule.get<std::string>("scope")),
        behind_(context.rule.get<std::uint64_t>("behind")),
        at_most_(context.rule.get<Duration>("at_most")) {}

  std::uint64_t judge(Batch& batch, Picked eligible, Fate, Effects& effects) override {
    const std::uint64_t count = draw(batch, key(), eligible);
    pass(batch, eligible, effects);
    return count;
  }

  void let_pass(Batch& batch, Picked eligible, Effects& effects) override {
    hits_.assign(batch.size(), 0);
    pass(batch, eligible, effects);
  }

  bool remembers() const override { return true; }
  bool delays() const override { return true; }

  /// A message that another fault already holds cannot wait here, too.
  bool narrows() const override { return true; }
  void narrow(const Batch& batch, std::uint64_t, const Effects&, std::span<std::uint8_t> eligible) override {
    for (std::size_t i = 0; batch.marked() && i < batch.size(); ++i)
      if ((batch.marks(i) & kHeldBack) != 0) eligible[i] = 0;
  }

 private:
  /// The held messages of one scope, in the order in which they will go.
  struct Line {
    struct Place {
      std::uint64_t goes_at;  // the message is released when `came` reaches this
      Holds::Number number;
    };
    std::uint64_t came = 0;
    Fifo<Place> places;
  };

  void pass(Batch& batch, Picked eligible, Effects& effects) {
    for (std::size_t i = 0; i < batch.size(); ++i) {
      if (eligible[i] == 0) continue;
      const Tick at = batch.at()[i];
      const std::uint64_t scope = scope_.of(batch.from()[i], batch.to()[i]);
      if (hits_[i] == 0 && !lines_.contains(scope)) continue;
      Line& line = lines_[scope];
      ++line.came;
      for (; !line.places.empty() && line.places.front().goes_at <= line.came; line.places.pop())
        effects.holds().let_go(line.places.front().number, at);
      if (hits_[i] != 0)
        line.places.push({line.came + behind_, effects.holds().hold(batch, i, at + at_most_)});
    }
  }

  Scope scope_;
  std::uint64_t behind_;
  Duration at_most_;
  Memory<Line> lines_;
};

std::vector<scenario::Misfit> check_reorder(const scenario::Fault& rule) {
  for (const std::string_view key : {"scope", "at_most"})
    if (rule.has("delay") && !rule.has("behind") && rule.written.find(key) != nullptr)
      return {{key, "belongs to \"behind\", not to \"delay\"", "neither \"scope\" nor \"at_most\""}};
  return scenario::exactly_one_of(rule, {"behind", "delay"});
}

std::vector<Drawing> drawings_of_reorder() {
  return {{"late", "late messages",
           [](const Draw& draw, const Stage& stage) {
             return fmt::format("{}\ndelay = \"0s..{}\"", draw.probability(20, 50),
                                format_duration(stage.length));
           }},
          {"disorder", "reordering", [](const Draw& draw, const Stage&) {
             return fmt::format("{}\nbehind = {}", draw.probability(10, 50), draw.number("behind", 1, 10));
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
                                        Scope::parameter("with \"behind\": among which messages"),
                                        Parameter::duration("at_most", "1s", {kMicrosecond},
                                                            "with \"behind\": the longest time it waits")},
                         .worlds = "sim, live, programs"},
                    .on_messages = true,
                    .lasting = true,
                    .ramps = {"probability"},
                    .check = check_reorder,
                    .effect = Effect::reorders},
          .drawings = drawings_of_reorder(),
          .longest_delay = [](const scenario::Fault& rule) -> Longest {
            return rule.has("delay") ? Longest::of(rule.get<DurationModel>("delay")) : Longest{};
          },
          .delay_keys = {"delay"},
          .target = Target::datagrams,
          .instruction = "Reorder {probability} of the messages",
          .narration = "the network reorders {probability} of the messages",
          .on_messages = [](const Context& context) -> std::unique_ptr<MessageFault> {
            if (context.rule.has("behind")) return std::make_unique<ReorderBehind>(context);
            return std::make_unique<ReorderByTime>(context);
          }};
}

}  // namespace hearsay::faults
