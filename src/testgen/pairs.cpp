#include "testgen/pairs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace hearsay::testgen {
namespace {

using faults::RandomSource;
using scenario::Effect;
using Moment = StepPair::Moment;

Effect effect_of(const SimpleStep& step, const FaultCatalog& catalog) {
  return catalog.generators[step.step_generator].kind->known.effect;
}

std::vector<SimpleStep> simple_steps_of(const FaultCatalog& catalog) {
  std::vector<SimpleStep> all;
  for (std::size_t i = 0; catalog.program.programs.server && i < catalog.generators.size(); ++i) {
    const StepGenerator& generator = catalog.generators[i];
    if (!generator.generator->is_simple) continue;
    if (generator.kind->known.effect == Effect::requests) {
      for (const auto& [name, action] : catalog.program.programs.server->actions)
        if (name != scenario::kRemove) all.push_back({.step_generator = i, .action = name});
      // A generator that always targets part of the traffic gives one step per protocol, or one per port if
      // the program has only one protocol.
    } else if (generator.generator->is_narrow) {
      for (const StepGenerator::Part& part : generator.traffic)
        if (part.protocol.empty() == generator.traffic.front().protocol.empty()) all.push_back({i, part});
    } else {
      all.push_back({i});
    }
  }
  return all;
}

/// Returns whether a pair makes sense. Nothing can happen to a node before it joins, and only its links can
/// fail while it is down. A first step without a length has no moment `before_end`.
bool is_possible(const StepPair& pair, const FaultCatalog& catalog) {
  const Effect first = effect_of(pair.first, catalog);
  const Effect second = effect_of(pair.second, catalog);
  if (second == Effect::joins && (!pair.is_on_peer || first == Effect::joins)) return false;
  if (!catalog.generators[pair.first.step_generator].generator->has_length)
    return pair.moment != Moment::before_end;
  if (pair.is_on_peer || pair.moment == Moment::after_end) return true;
  if (pair.first == pair.second || (first == Effect::pauses && second == Effect::requests)) return false;
  return first != Effect::stops || (catalog.generators[pair.second.step_generator].kind->known.on_messages &&
                                    pair.moment == Moment::before_end);
}

Duration detection_of(const FaultCatalog& catalog) {
  return std::clamp(catalog.detection.value_or(catalog.scale.turn), kSecond, kMinute);
}

class PairGenerator {
 public:
  PairGenerator(TestCaseBuilder& builder, const RandomSource& random)
      : builder_(builder), order_(builder.shuffled(random)) {}

  NodeId focus() const { return order_.front(); }

  void add(std::size_t index, const RandomSource& random) {
    const StepPair& pair = catalog_.pairs.at(index);
    const bool joins_first = effect_of(pair.first, catalog_) == Effect::joins;
    const bool joins_second = effect_of(pair.second, catalog_) == Effect::joins;
    if ((joins_first || joins_second) && builder_.members == builder_.test.nodes) return;
    const NodeId one = joins_first ? builder_.members++ : focus();
    const NodeId peer =
        joins_second ? builder_.members++ : order_.at(random.number("peer", 1, order_.size() - 1));
    const Duration at = next_round() + random.time("phase", 0, kSecond);
    const Duration length =
        catalog_.generators[pair.first.step_generator].generator->has_length ? noticed_length(random) : 0;
    const Duration later =
        pair.moment == Moment::suspected    ? random.time("suspected", detection_ / 2, detection_ * 9 / 10)
        : pair.moment == Moment::before_end ? length - random.time("before", kMillisecond, builder_.exchange)
                                            : length + random.any_time("after", builder_.exchange);
    const std::string first = add_step(pair.first, random.of("first"), one, at, length);
    const std::string second = add_step(pair.second, random.of("second"), pair.is_on_peer ? peer : one,
                                        at + later, noticed_length(random.of("second")));
    builder_.test.pairs.push_back({index, first, second});
    add_lost_change(random.of("change"));
  }

 private:
  Duration noticed_length(const RandomSource& random) const {
    return random.time("length", detection_ * 5 / 4, detection_ * odds().detections_of_pair);
  }

  /// Ends the current round, if there is one, and returns the start time of the next.
  Duration next_round() {
    if (!builder_.test.steps.empty())
      builder_.add(step_of("settle", "settle", "", builder_.test.steps_end() + kSecond / 2));
    return builder_.test.steps_end() + kSecond / 2;
  }

  /// Adds a step, and returns the unique name that it got.
  std::string add_step(const SimpleStep& simple, const RandomSource& random, NodeId node, Duration at,
                       Duration length) {
    faults::GeneratorContext context = builder_.context_for(node, length);
    context.wants_simple = true;
    context.action = simple.action;
    TestStep step = catalog_.generators[simple.step_generator].step(random, context, at);
    simple.part.narrow(step);
    builder_.add(std::move(step));
    return builder_.test.steps.back().name;
  }

  /// Adds a round that tests whether the cluster still repairs missed updates. All messages are dropped for a
  /// second, while a client writes, and while the pairs' main target (`focus()`) and one peer each get an
  /// operator action.
  void add_lost_change(const RandomSource& random) {
    const auto loss = std::ranges::find_if(catalog_.generators, [](const StepGenerator& generator) {
      return generator.kind->known.effect == Effect::drops && generator.kind->known.is_uniform;
    });
    const auto action = std::ranges::find_if(catalog_.generators, [](const StepGenerator& generator) {
      return generator.generator->is_simple && generator.kind->known.effect == Effect::requests;
    });
    const Duration interval = builder_.test.interval;
    if (interval == 0 && action == catalog_.generators.end()) return;
    Duration at = next_round();
    if (interval > 0) at = (at / interval + 1) * interval;
    if (loss != catalog_.generators.end())
      builder_.add(loss->step(random, builder_.context_for(focus(), kSecond), at - kMillisecond)
                       .set("probability", 1.0));
    for (std::size_t i = 0; action != catalog_.generators.end() && i < 2; ++i)
      builder_.add(action->step(random.of(std::to_string(i)), builder_.context_for(order_.at(i), 0),
                                at + static_cast<Duration>(i) * builder_.exchange));
  }

  TestCaseBuilder& builder_;
  const FaultCatalog& catalog_ = builder_.catalog;
  Duration detection_ = detection_of(catalog_);
  std::vector<NodeId> order_;
};

}  // namespace

std::vector<StepPair> pairs_of(const FaultCatalog& catalog) {
  if (catalog.nodes.value_or(kMaxNodes) < 3) return {};
  const std::vector<SimpleStep> steps = simple_steps_of(catalog);
  std::vector<StepPair> all;
  for (const SimpleStep& first : steps)
    for (const SimpleStep& second : steps)
      for (const bool is_on_peer : {false, true})
        for (const Moment moment : {Moment::suspected, Moment::before_end, Moment::after_end})
          if (StepPair pair = {first, second, is_on_peer, moment}; is_possible(pair, catalog))
            all.push_back(std::move(pair));
  return all;
}

/// The pairs are shuffled, with a bias towards the promising ones:
///  - A restart or join, since the node starts with empty memory and its peers must update their state.
///  - The same step twice, since it interrupts the recovery from itself.
///  - Both steps on one node.
///
/// A short failure detection time leaves room for more pairs in one run. Within a run the restarts come
/// first, since they would erase what another pair has left in the focus node's memory.
std::vector<std::size_t> pairs_of_turn(const FaultCatalog& catalog, const RandomSource& of_search,
                                       std::uint64_t turn) {
  const auto begins_anew = [&](std::size_t index) {
    return std::ranges::any_of(
        std::array{catalog.pairs[index].first, catalog.pairs[index].second}, [&](const SimpleStep& step) {
          return effect_of(step, catalog) == Effect::stops || effect_of(step, catalog) == Effect::joins;
        });
  };
  std::vector<std::pair<std::uint64_t, std::size_t>> order;
  for (const NodeId place : of_search.shuffled(static_cast<NodeId>(catalog.pairs.size()))) {
    const StepPair& pair = catalog.pairs[place];
    const std::uint64_t delay = (pair.is_on_peer ? odds().delay_of_pair : 1) *
                                (begins_anew(place) || pair.first == pair.second ? 1 : odds().delay_of_pair);
    order.emplace_back((order.size() + 1) * delay, place);
  }
  std::ranges::sort(order);
  const auto in_run = static_cast<std::size_t>(
      std::clamp<Duration>(3 * catalog.scale.turn / detection_of(catalog), 1, odds().max_pairs));
  std::vector<std::size_t> indices;
  for (std::size_t i = 0; i < std::min(in_run, order.size()); ++i)
    indices.push_back(order[(turn * in_run + i) % order.size()].second);
  std::ranges::stable_partition(indices, begins_anew);
  return indices;
}

NodeId draw_pairs(TestCaseBuilder& builder, const std::vector<std::size_t>& indices,
                  const RandomSource& random) {
  PairGenerator generator(builder, random);
  for (const std::size_t index : indices) generator.add(index, random.of(fmt::format("pair {}", index)));
  return generator.focus();
}

}  // namespace hearsay::testgen
