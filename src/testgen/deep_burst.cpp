#include "testgen/deep_burst.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace hearsay::testgen {
namespace {

using faults::RandomSource;
using scenario::Effect;

/// Returns the weight with which a burst picks steps of this effect, or 0 for the effects that share the
/// weight `SharedOdds::other_effects`.
std::uint64_t weight_of(Effect effect, const FaultCatalog& catalog) {
  const std::uint64_t actions =
      effect == Effect::requests ? catalog.program.programs.server.value().actions.size() : 0;
  for (const auto& [each, weight] : odds().effects)
    if (each == effect) return weight + odds().each_action * actions;
  return 0;
}

/// The inputs from which a step is generated. The same `random` yields the same parameters, so a step can be
/// repeated.
struct Choice {
  const StepGenerator* generator;
  RandomSource random;
  NodeId node;
  Duration at;
  Duration length;
};

class DeepBurstGenerator {
 public:
  DeepBurstGenerator(TestCaseBuilder& builder, const DeepBurst& burst, Duration begin)
      : builder_(builder), burst_(burst), begin_(begin) {
    StepGenerators others;
    for (const StepGenerator& step_generator : builder.catalog.generators) {
      const Effect effect = step_generator.kind->known.effect;
      if (step_generator.generator->min_nodes > builder.test.nodes || effect == Effect::joins) continue;
      // Skips restarts that have no length parameter, such as a rolling restart: they are slow, and wipe
      // every node's memory.
      if (effect == Effect::stops && !step_generator.generator->has_length) continue;
      if (step_generator.generator->place == faults::FaultGenerator::Position::aftermath)
        aftermaths_.push_back(&step_generator);
      if (step_generator.generator->place == faults::FaultGenerator::Position::prelude)
        preludes_.push_back(&step_generator);
      if (step_generator.generator->place != faults::FaultGenerator::Position::anywhere) continue;
      StepGenerators& own = weight_of(effect, builder.catalog) > 0 ? by_effect_[effect] : others;
      own.insert(own.end(),
                 std::size_t{step_generator.generator->weight} *
                     (step_generator.generator->is_narrow ? odds().narrow_generators : 1),
                 &step_generator);
      if (effect == Effect::separates && step_generator.generator->suits_long_runs)
        cut_generators_.insert(cut_generators_.end(), step_generator.generator->weight, &step_generator);
    }
    std::vector<StepGenerators> all;
    for (const auto& [effect, step_generators] : by_effect_)
      all.insert(all.end(), weight_of(effect, builder.catalog), step_generators);
    if (!others.empty()) all.insert(all.end(), odds().other_effects, others);
    if (!aftermaths_.empty() && by_effect_.contains(Effect::stops))
      all.insert(all.end(), odds().aftermaths, aftermaths_);
    for (std::uint64_t i = 0; i < burst.variety && !all.empty(); ++i)
      kinds_.push_back(any_of(all, burst.kinds, fmt::format("kind {}", i)));
  }

  void run(const RandomSource& draw) {
    for (std::uint64_t i = 0;
         i < burst_.steps && !kinds_.empty() && (made_.empty() || made_.back().at < burst_.until); ++i)
      draw_step(draw.of(fmt::format("step {}", i)));
    if (odds().background.occurs(draw, "has background")) draw_background(draw.of("background"));
    if (by_effect_.contains(Effect::requests) && !odds().no_actions.occurs(burst_.kinds, "no work"))
      draw_actions(draw.of("work"));
  }

 private:
  Duration length(const RandomSource& draw) const {
    return odds().long_step.occurs(draw, "long")
               ? draw.time("length", burst_.longest / 2, burst_.longest)
               : draw.any_time("length", burst_.longest / 32, burst_.longest);
  }
  Duration soon(const RandomSource& draw) const { return draw.time("soon", kMillisecond, builder_.exchange); }
  Duration gap(const RandomSource& draw) const {
    return odds().concurrent.occurs(draw, "at once")
               ? soon(draw)
               : draw.any_time("gap", burst_.longest / 64, burst_.longest / 2);
  }

  NodeId other_than(NodeId node) const { return node == burst_.focus ? burst_.peer : burst_.focus; }
  NodeId node(const RandomSource& random) const {
    const std::uint64_t which =
        random.number("which node", 1, odds().on_focus + odds().on_peer + odds().on_any);
    return which <= odds().on_focus                    ? burst_.focus
           : which <= odds().on_focus + odds().on_peer ? burst_.peer
                                                       : builder_.any_node(random, "node");
  }

  /// Picks a start time just after the start of an earlier step, during that step, or after its end. The
  /// earlier step is usually the latest one.
  Duration moment(const RandomSource& random) const {
    if (made_.empty()) return begin_ + soon(random);
    const Choice& earlier =
        odds().aims_at_any.occurs(random, "any step") ? any_of(made_, random, "step") : made_.back();
    const std::uint64_t where = random.number("where", 1, 4);
    if (where == 1) return earlier.at + soon(random);
    if (where == 2 && earlier.length > kMillisecond)
      return earlier.at + random.time("amid", kMillisecond, earlier.length);
    return earlier.at + earlier.length + gap(random);
  }

  TestStep step_of(const Choice& choice) const {
    faults::GeneratorContext context = builder_.context_for(choice.node, choice.length);
    context.peer = other_than(choice.node);
    return TestCaseBuilder::narrowed(*choice.generator, choice.random, context, choice.at);
  }

  void add(Choice choice) {
    builder_.add(step_of(choice));
    if (!choice.generator->generator->has_length) choice.length = 0;
    made_.push_back(choice);
  }

  const StepGenerator* generator_with(Effect effect, const RandomSource& random) const {
    return any_of(by_effect_.at(effect), random, "way");
  }

  // Adds one step: a competing action on another node, a repeat of the previous step, a step triggered by a
  // log line, or a fresh one. A step that takes a node down may get a fault that leads up to it.
  void draw_step(const RandomSource& random) {
    Choice choice = {any_of(any_of(kinds_, random, "kind"), random, "way"), random, node(random),
                     moment(random), length(random)};
    if (choice.generator->generator->place == faults::FaultGenerator::Position::aftermath)
      return draw_aftermath(choice);
    const Choice* const last = made_.empty() || made_.back().generator->generator->place !=
                                                    faults::FaultGenerator::Position::anywhere
                                   ? nullptr
                                   : &made_.back();
    if (last != nullptr && last->generator->kind->known.effect == Effect::requests &&
        odds().rival.occurs(random, "rival")) {
      const auto other = static_cast<NodeId>(
          (last->node + random.number("other", 1, std::max<NodeId>(builder_.members - 1, 1))) %
          builder_.members);
      choice = {last->generator, odds().same_action.occurs(random, "same") ? last->random : random, other,
                last->at + random.any_time("rival at", builder_.exchange), 0};
    } else if (last != nullptr && odds().again.occurs(random, "again")) {
      choice = {last->generator, last->random, last->node, last->at + last->length + gap(random),
                last->length};
    } else if (last != nullptr && odds().waits_for_line.occurs(random, "waits") &&
               wait_for_line(step_of(choice), *last, random)) {
      return;
    }
    add(choice);
    if (choice.generator->kind->known.effect == Effect::stops && odds().prelude.occurs(random, "prelude"))
      odds().impairs.occurs(random, "impairs") ? draw_impairment(random.of("prelude"))
                                               : draw_prelude(random.of("prelude"));
  }

  /// Picks one of `effects`, and returns a step generator for it, or null if the catalog has none.
  const StepGenerator* generator_among(std::initializer_list<Effect> effects,
                                       const RandomSource& random) const {
    const Effect effect = random.one_of("effect", effects);
    return by_effect_.contains(effect) ? generator_with(effect, random) : nullptr;
  }

  /// Returns the earliest start time for a step that leads up to another one.
  Duration earliest() const { return begin_ - kSecond / 4; }

  /// Adds a fault, such as a delay, on the messages that a node sends just before and while it goes down.
  /// Those messages arrive after the node has restarted.
  void draw_prelude(const RandomSource& random) {
    const Choice& last = made_.back();
    if (preludes_.empty()) return;
    const Duration at =
        std::max(last.at - random.time("before", kMillisecond, burst_.longest / 2), earliest());
    const Duration until_back = last.at - at + last.length;
    builder_.add(step_of({any_of(preludes_, random, "way"), random, last.node, at,
                          until_back + builder_.exchange + gap(random)})
                     .set_length(std::min(until_back, last.at - at + builder_.exchange)));
  }

  /// Adds a pause, partition or drop that affects the node of the latest step until about the moment it goes
  /// down. Its peers are then already waiting for it, or suspect it.
  void draw_impairment(const RandomSource& random) {
    const Choice& last = made_.back();
    const Duration at =
        std::max(last.at - random.time("before", burst_.longest / 4, burst_.longest), earliest());
    const Duration end =
        last.at + (odds().ends_before.occurs(random, "ends before") ? -soon(random) / 4 : soon(random));
    if (const StepGenerator* const generator =
            generator_among({Effect::pauses, Effect::separates, Effect::drops}, random);
        generator != nullptr && end > at + kMillisecond)
      builder_.add(step_of({generator, random, last.node, at, (end - at) / kMillisecond * kMillisecond}));
  }

  /// Adds a partition, drop, thread stall or slicing of TCP data that lasts for the whole burst.
  void draw_background(const RandomSource& random) {
    const Duration length = std::max(builder_.test.steps_end() - begin_, burst_.longest);
    if (const StepGenerator* const generator =
            generator_among({Effect::separates, Effect::drops, Effect::stalls, Effect::slices}, random))
      builder_.add(step_of({generator, random, node(random), begin_, length}));
  }

  /// Adds `step`, to be triggered by a log line. The line is one that faults with the same effect as `last`
  /// have caused in earlier runs, and that the fault-free run did not have. Returns false, and adds nothing,
  /// if no such line is known.
  bool wait_for_line(TestStep step, const Choice& last, const RandomSource& random) {
    const auto lines = builder_.catalog.rare_lines.find(last.generator->kind->known.effect);
    if (lines == builder_.catalog.rare_lines.end() || lines->second.empty()) return false;
    step.when = {.log = any_of(lines->second, random, "line"),
                 .after = random.any_time("after", burst_.longest / 8),
                 .within = last.length + kSecond};
    builder_.add(step.set_at(last.at));

    return true;
  }

  /// Takes the node of `choice` down for a long time, and adds the step of `choice`, such as a removal of
  /// that node, during the outage.
  void draw_aftermath(Choice choice) {
    const Duration down = choice.random.time("down", burst_.longest / 2, burst_.longest);
    const Choice outage = {generator_with(Effect::stops, choice.random), choice.random, choice.node,
                           choice.at, down};
    builder_.add(step_of(outage).set("nodes", scenario::Selector::of_nodes({choice.node})));
    made_.push_back(outage);
    if (odds().aftermath_waits_for_line.occurs(choice.random, "waits") &&
        wait_for_line(step_of(choice), outage, choice.random))
      return;
    choice.at += choice.random.time("meanwhile", down / 4, down - kMillisecond);
    add(choice);
  }

  /// Adds an operator action on each of a few nodes, after the other steps. The node is usually cut off for a
  /// second, since the action must spread even if its first messages are lost.
  void draw_actions(const RandomSource& random) {
    const Duration at =
        builder_.test.steps_end() + random.any_time("at", burst_.longest / 32, burst_.longest / 4);
    std::vector<NodeId> workers = builder_.shuffled(random);
    workers.resize(std::min<std::size_t>(odds().workers.drawn(random, "workers"), workers.size()));
    for (const NodeId worker : workers) {
      const RandomSource own = random.of(std::to_string(worker));
      if (!cut_generators_.empty() && !odds().actions_without_cut.occurs(random, "is heard"))
        add({any_of(cut_generators_, own, "cut"), own.of("cut"), worker, at, kSecond});
      add({generator_with(Effect::requests, own), own, worker, at + soon(own), 0});
    }
  }

  TestCaseBuilder& builder_;
  const DeepBurst& burst_;
  Duration begin_;
  std::map<Effect, StepGenerators> by_effect_;
  StepGenerators preludes_;
  StepGenerators aftermaths_;
  StepGenerators cut_generators_;  // Generators that cut a node off from others.
  std::vector<StepGenerators> kinds_;
  std::vector<Choice> made_;
};

}  // namespace

void draw_deep_burst(TestCaseBuilder& builder, const DeepBurst& burst, const RandomSource& random,
                     Duration begin) {
  DeepBurstGenerator(builder, burst, begin).run(random);
}

}  // namespace hearsay::testgen
