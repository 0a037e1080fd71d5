#include "testgen/deep_burst.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace hearsay::testgen {
namespace {

using faults::Draw;
using scenario::Effect;

/// 0 for the effects that share one weight.
std::uint64_t weight_of(Effect effect, const Menu& menu) {
  const std::uint64_t actions =
      effect == Effect::asks ? menu.program.programs.server.value().actions.size() : 0;
  for (const auto& [each, weight] : odds().effects)
    if (each == effect) return weight + odds().each_action * actions;
  return 0;
}

/// A step before it has its keys. The same draw gives the same keys again.
struct Choice {
  const Way* way;
  Draw draw;
  NodeId node;
  Duration at;
  Duration length;
};

class DeepDrawing {
 public:
  DeepDrawing(Sketch& sketch, const DeepBurst& burst, Duration begin)
      : sketch_(sketch), burst_(burst), begin_(begin) {
    Ways others;
    for (const Way& way : sketch.menu.ways) {
      const Effect effect = way.kind->known.effect;
      if (way.drawing->least_nodes > sketch.test.nodes || effect == Effect::joins) continue;
      if (effect == Effect::stops && !way.drawing->has_length)
        continue;  // that takes long, and empties all memories
      if (way.drawing->place == faults::Drawing::Place::aftermath) aftermaths_.push_back(&way);
      if (way.drawing->place == faults::Drawing::Place::prelude) preludes_.push_back(&way);
      if (way.drawing->place != faults::Drawing::Place::anywhere) continue;
      Ways& own = weight_of(effect, sketch.menu) > 0 ? by_effect_[effect] : others;
      own.insert(own.end(),
                 std::size_t{way.drawing->weight} * (way.drawing->is_narrow ? odds().narrow_ways : 1), &way);
      if (effect == Effect::separates && way.drawing->may_last)
        cuts_.insert(cuts_.end(), way.drawing->weight, &way);
    }
    std::vector<Ways> all;
    for (const auto& [effect, ways] : by_effect_) all.insert(all.end(), weight_of(effect, sketch.menu), ways);
    if (!others.empty()) all.insert(all.end(), odds().other_effects, others);
    if (!aftermaths_.empty() && by_effect_.contains(Effect::stops))
      all.insert(all.end(), odds().aftermaths, aftermaths_);
    for (std::uint64_t i = 0; i < burst.variety && !all.empty(); ++i)
      kinds_.push_back(any_of(all, burst.kinds, fmt::format("kind {}", i)));
  }

  void run(const Draw& draw) {
    for (std::uint64_t i = 0;
         i < burst_.steps && !kinds_.empty() && (made_.empty() || made_.back().at < burst_.until); ++i)
      draw_step(draw.of(fmt::format("step {}", i)));
    if (odds().background.comes(draw, "has background")) draw_background(draw.of("background"));
    if (by_effect_.contains(Effect::asks) && !odds().no_work.comes(burst_.kinds, "no work"))
      draw_work(draw.of("work"));
  }

 private:
  Duration length(const Draw& draw) const {
    return odds().long_step.comes(draw, "long")
               ? draw.time("length", burst_.longest / 2, burst_.longest)
               : draw.any_time("length", burst_.longest / 32, burst_.longest);
  }
  Duration soon(const Draw& draw) const { return draw.time("soon", kMillisecond, sketch_.exchange); }
  Duration gap(const Draw& draw) const {
    return odds().at_once.comes(draw, "at once")
               ? soon(draw)
               : draw.any_time("gap", burst_.longest / 64, burst_.longest / 2);
  }

  NodeId any_node(const Draw& draw) const { return sketch_.any_node(draw, "node"); }
  NodeId other_than(NodeId node) const { return node == burst_.focus ? burst_.peer : burst_.focus; }
  NodeId node(const Draw& draw) const {
    const std::uint64_t which =
        draw.number("which node", 1, odds().on_focus + odds().on_peer + odds().on_any);
    return which <= odds().on_focus                    ? burst_.focus
           : which <= odds().on_focus + odds().on_peer ? burst_.peer
                                                       : any_node(draw);
  }

  /// Just after the start of an earlier step, amid it, or after its end. Mostly that step is the last one.
  Duration moment(const Draw& draw) const {
    if (made_.empty()) return begin_ + soon(draw);
    const Choice& earlier =
        odds().aims_at_any.comes(draw, "any step") ? any_of(made_, draw, "step") : made_.back();
    const std::uint64_t where = draw.number("where", 1, 4);
    if (where == 1) return earlier.at + soon(draw);
    if (where == 2 && earlier.length > kMillisecond)
      return earlier.at + draw.time("amid", kMillisecond, earlier.length);
    return earlier.at + earlier.length + gap(draw);
  }

  Step step_of(const Choice& choice) const {
    faults::Stage stage = sketch_.stage(choice.node, choice.length);
    stage.peer = other_than(choice.node);
    return Sketch::narrowed(*choice.way, choice.draw, stage, choice.at);
  }

  void add(Choice choice) {
    sketch_.add(step_of(choice));
    if (!choice.way->drawing->has_length) choice.length = 0;
    made_.push_back(choice);
  }

  const Way* way_with(Effect effect, const Draw& draw) const {
    return any_of(by_effect_.at(effect), draw, "way");
  }

  void draw_step(const Draw& draw) {
    Choice choice = {any_of(any_of(kinds_, draw, "kind"), draw, "way"), draw, node(draw), moment(draw),
                     length(draw)};
    if (choice.way->drawing->place == faults::Drawing::Place::aftermath) return draw_aftermath(choice);
    const Choice* const last =
        made_.empty() || made_.back().way->drawing->place != faults::Drawing::Place::anywhere ? nullptr
                                                                                              : &made_.back();
    if (last != nullptr && last->way->kind->known.effect == Effect::asks &&
        odds().rival.comes(draw, "rival")) {
      const auto other = static_cast<NodeId>(
          (last->node + draw.number("other", 1, std::max<NodeId>(sketch_.members - 1, 1))) % sketch_.members);
      choice = {last->way, odds().same_action.comes(draw, "same") ? last->draw : draw, other,
                last->at + draw.any_time("rival at", sketch_.exchange), 0};
    } else if (last != nullptr && odds().again.comes(draw, "again")) {
      choice = {last->way, last->draw, last->node, last->at + last->length + gap(draw), last->length};
    } else if (last != nullptr && odds().waits_for_line.comes(draw, "waits") &&
               wait_for_line(step_of(choice), *last, draw)) {
      return;
    }
    add(choice);
    if (choice.way->kind->known.effect == Effect::stops && odds().prelude.comes(draw, "prelude"))
      odds().impairs.comes(draw, "impairs") ? draw_impairment(draw.of("prelude"))
                                            : draw_prelude(draw.of("prelude"));
  }

  /// A way with one of these effects. Null if the menu lacks the effect that is drawn.
  const Way* way_among(std::initializer_list<Effect> effects, const Draw& draw) const {
    const Effect effect = draw.one_of("effect", effects);
    return by_effect_.contains(effect) ? way_with(effect, draw) : nullptr;
  }

  /// The earliest time for a step that leads up to another one.
  Duration earliest() const { return begin_ - kSecond / 4; }

  /// Adds a fault on what a node sends just before it goes down, and while it does. It takes effect after the
  /// restart.
  void draw_prelude(const Draw& draw) {
    const Choice& last = made_.back();
    if (preludes_.empty()) return;
    const Duration at = std::max(last.at - draw.time("before", kMillisecond, burst_.longest / 2), earliest());
    const Duration until_back = last.at - at + last.length;
    sketch_.add(step_of({any_of(preludes_, draw, "way"), draw, last.node, at,
                         until_back + sketch_.exchange + gap(draw)})
                    .set_length(std::min(until_back, last.at - at + sketch_.exchange)));
  }

  /// Adds a fault on the node that goes down last, up to that moment. So the others are waiting for it, or
  /// suspect it.
  void draw_impairment(const Draw& draw) {
    const Choice& last = made_.back();
    const Duration at =
        std::max(last.at - draw.time("before", burst_.longest / 4, burst_.longest), earliest());
    const Duration end =
        last.at + (odds().ends_before.comes(draw, "ends before") ? -soon(draw) / 4 : soon(draw));
    if (const Way* const way = way_among({Effect::pauses, Effect::separates, Effect::drops}, draw);
        way != nullptr && end > at + kMillisecond)
      sketch_.add(step_of({way, draw, last.node, at, (end - at) / kMillisecond * kMillisecond}));
  }

  /// Adds a fault on messages or threads that lasts for the whole burst.
  void draw_background(const Draw& draw) {
    const Duration length = std::max(sketch_.test.steps_end() - begin_, burst_.longest);
    if (const Way* const way = way_among({Effect::separates, Effect::drops, Effect::stalls}, draw))
      sketch_.add(step_of({way, draw, node(draw), begin_, length}));
  }

  /// Adds the step so that it waits for a line that faults like the last one have caused, if there is one.
  bool wait_for_line(Step step, const Choice& last, const Draw& draw) {
    const auto lines = sketch_.menu.rare_lines.find(last.way->kind->known.effect);
    if (lines == sketch_.menu.rare_lines.end() || lines->second.empty()) return false;
    step.when = {.log = any_of(lines->second, draw, "line"),
                 .after = draw.any_time("after", burst_.longest / 8),
                 .within = last.length + kSecond};
    sketch_.add(step.set_at(last.at));

    return true;
  }

  /// A node is down for long, and meanwhile the step is about it.
  void draw_aftermath(Choice choice) {
    const Duration down = choice.draw.time("down", burst_.longest / 2, burst_.longest);
    const Choice outage = {way_with(Effect::stops, choice.draw), choice.draw, choice.node, choice.at, down};
    sketch_.add(step_of(outage).set("nodes", scenario::Selector::of_nodes({choice.node})));
    made_.push_back(outage);
    if (odds().aftermath_waits_for_line.comes(choice.draw, "waits") &&
        wait_for_line(step_of(choice), outage, choice.draw))
      return;
    choice.at += choice.draw.time("meanwhile", down / 4, down - kMillisecond);
    add(choice);
  }

  /// Some nodes each get an action. It must take effect, also if its first news is lost.
  void draw_work(const Draw& draw) {
    const Duration at =
        sketch_.test.steps_end() + draw.any_time("at", burst_.longest / 32, burst_.longest / 4);
    std::vector<NodeId> workers = sketch_.shuffled(draw);
    workers.resize(std::min<std::size_t>(odds().workers.drawn(draw, "workers"), workers.size()));
    for (const NodeId worker : workers) {
      const Draw own = draw.of(std::to_string(worker));
      if (!cuts_.empty() && !odds().work_is_heard.comes(draw, "is heard"))
        add({any_of(cuts_, own, "cut"), own.of("cut"), worker, at, kSecond});
      add({way_with(Effect::asks, own), own, worker, at + soon(own), 0});
    }
  }

  Sketch& sketch_;
  const DeepBurst& burst_;
  Duration begin_;
  std::map<Effect, Ways> by_effect_;
  Ways preludes_;
  Ways aftermaths_;
  Ways cuts_;  // that part a node from others
  std::vector<Ways> kinds_;
  std::vector<Choice> made_;
};

}  // namespace

void draw_deep_burst(Sketch& sketch, const DeepBurst& burst, const Draw& draw, Duration begin) {
  DeepDrawing(sketch, burst, begin).run(draw);
}

}  // namespace hearsay::testgen
