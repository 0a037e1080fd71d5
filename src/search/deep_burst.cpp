#include "search/deep_burst.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/units.hpp"
#include "scenario/written.hpp"

namespace hearsay::search {
namespace {

using faults::Draw;
using scenario::Effect;

/// How often a burst has steps of an effect. Those that change what a node knows or is count most.
std::uint64_t weight_of(Effect effect, const Menu& menu) {
  if (effect == Effect::asks) return 6 + 2 * menu.program.programs.server.value().actions.size();
  if (effect == Effect::stops) return 10;
  if (effect == Effect::separates) return 6;
  return effect == Effect::pauses || effect == Effect::delays || effect == Effect::drops ? 3 : 0;
}

class DeepDrawing {
 public:
  DeepDrawing(Sketch& sketch, const DeepBurst& burst, Duration begin)
      : sketch_(sketch), burst_(burst), marks_{begin} {
    Ways others;
    for (const Way& way : sketch.menu.ways) {
      const Effect effect = way.kind->known.effect;
      if (way.drawing->least_nodes > sketch.test.nodes || effect == Effect::joins) continue;
      if (way.drawing->place == faults::Drawing::Place::aftermath) aftermaths_.push_back(&way);
      if (way.drawing->place != faults::Drawing::Place::anywhere) continue;
      Ways& own = weight_of(effect, sketch.menu) > 0 ? by_effect_[effect] : others;
      own.insert(own.end(), way.drawing->weight, &way);
    }
    std::vector<Ways> all;
    for (const auto& [effect, ways] : by_effect_) all.insert(all.end(), weight_of(effect, sketch.menu), ways);
    if (!others.empty()) all.insert(all.end(), 2, others);
    if (!aftermaths_.empty() && by_effect_.contains(Effect::stops)) all.insert(all.end(), 2, aftermaths_);
    for (std::uint64_t i = 0; i < burst.variety && !all.empty(); ++i)
      kinds_.push_back(any_of(all, burst.kinds, fmt::format("kind {}", i)));
  }

  void run(const Draw& draw) {
    for (std::uint64_t i = 0; i < burst_.steps && !kinds_.empty(); ++i)
      draw_step(draw.of(fmt::format("step {}", i)));
    if (by_effect_.contains(Effect::asks) && !draw.one_in(3, "no work")) draw_work(draw.of("work"));
  }

 private:
  Duration length(const Draw& draw) const {
    return draw.any_time("length", burst_.longest / 32, burst_.longest);
  }
  Duration soon(const Draw& draw) const { return draw.time("soon", kMillisecond, sketch_.exchange); }

  NodeId node(const Draw& draw) const {
    const std::uint64_t which = draw.number("which node", 1, 5);
    return which <= 3   ? burst_.focus
           : which == 4 ? burst_.peer
                        : static_cast<NodeId>(draw.number("node", 0, sketch_.members - 1));
  }

  /// Mostly after one of the two latest marks.
  Duration moment(const Draw& draw) const {
    const std::size_t recent =
        draw.one_in(4, "any mark") ? marks_.size() : std::min<std::size_t>(marks_.size(), 2);
    const Duration mark = marks_[marks_.size() - draw.number("mark", 1, recent)];
    return mark + (draw.one_in(3, "at once")
                       ? soon(draw)
                       : draw.any_time("gap", burst_.longest / 128, burst_.longest / 2));
  }

  Step step_of(const Way& way, const Draw& draw, NodeId node, Duration at, Duration length) const {
    faults::Stage stage = sketch_.stage(node, length);
    stage.peer = node == burst_.focus ? burst_.peer : burst_.focus;
    return Sketch::narrowed(way, draw, stage, at);
  }

  void add(const Step& step) {
    sketch_.add(step);
    last_ = step;
    marks_.push_back(step.at());
    if (const std::optional<Duration> length = step.length()) marks_.push_back(step.at() + *length);
  }

  void draw_step(const Draw& draw) {
    const Way& way = *any_of(any_of(kinds_, draw, "kind"), draw, "way");
    if (way.drawing->place == faults::Drawing::Place::aftermath) return draw_aftermath(way, draw);
    Step step = step_of(way, draw, node(draw), moment(draw), length(draw));
    if (last_ && step.effect() == Effect::delays && draw.one_in(2, "before")) {
      // What is sent around the last step arrives after that is over.
      step = step_of(way, draw, last_node_, std::max(last_->at() - soon(draw), marks_.front()),
                     last_->length().value_or(0) + length(draw));
    } else if (draw.one_in(6, "waits") && wait_for_line(step, draw)) {
      return sketch_.add(step);
    }
    last_node_ = step.effect() == Effect::delays ? last_node_ : node(draw);
    add(step);
  }

  /// Lets the step wait for a line that faults like the last one have caused.
  bool wait_for_line(Step& step, const Draw& draw) const {
    const auto lines = last_ ? sketch_.menu.rare_lines.find(last_->effect()) : sketch_.menu.rare_lines.end();
    if (lines == sketch_.menu.rare_lines.end() || lines->second.empty()) return false;
    step.set("at", last_->at())
        .set(fmt::format(R"(when = {{ log = {}, after = "{}", within = "{}" }})",
                         scenario::toml_string(any_of(lines->second, draw, "line")),
                         format_duration(draw.any_time("after", burst_.longest / 8)),
                         format_duration(last_->length().value_or(0) + kSecond)));
    return true;
  }

  /// A node is down for long, and meanwhile the step is about it.
  void draw_aftermath(const Way& way, const Draw& draw) {
    const Duration down = draw.time("down", burst_.longest / 2, burst_.longest);
    Step outage =
        step_of(*any_of(by_effect_.at(Effect::stops), draw, "outage"), draw, node(draw), moment(draw), down);
    if (outage.time("gap")) return;
    add(outage.set(fmt::format("nodes = {}", node(draw))));
    add(step_of(way, draw, node(draw), outage.at() + draw.time("meanwhile", down / 4, down - kMillisecond),
                0));
  }

  /// An action must take effect, also if its first news is lost.
  void draw_work(const Draw& draw) {
    const Duration at =
        std::ranges::max(marks_) + draw.any_time("at", burst_.longest / 16, burst_.longest / 2);
    const NodeId worker =
        draw.one_in(2, "any") ? static_cast<NodeId>(draw.number("node", 0, sketch_.members - 1)) : node(draw);
    if (by_effect_.contains(Effect::separates) && draw.one_in(2, "cut"))
      add(step_of(*any_of(by_effect_.at(Effect::separates), draw, "cut"), draw.of("cut"), worker, at,
                  kSecond));
    add(step_of(*any_of(by_effect_.at(Effect::asks), draw, "action"), draw, worker, at + soon(draw), 0));
  }

  Sketch& sketch_;
  const DeepBurst& burst_;
  std::map<Effect, Ways> by_effect_;
  Ways aftermaths_;
  std::vector<Ways> kinds_;
  std::vector<Duration> marks_;  // when steps begin and end
  std::optional<Step> last_;
  NodeId last_node_ = 0;
};

}  // namespace

void draw_deep_burst(Sketch& sketch, const DeepBurst& burst, const Draw& draw, Duration begin) {
  DeepDrawing(sketch, burst, begin).run(draw);
}

}  // namespace hearsay::search
