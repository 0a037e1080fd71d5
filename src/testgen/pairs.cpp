#include "testgen/pairs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace hearsay::testgen {
namespace {

using faults::Draw;
using scenario::Effect;
using Moment = Pair::Moment;

Effect effect_of(const SimpleStep& step, const Menu& menu) { return menu.ways[step.way].kind->known.effect; }

std::vector<SimpleStep> simple_steps_of(const Menu& menu) {
  std::vector<SimpleStep> all;
  for (std::size_t i = 0; menu.program.programs.server && i < menu.ways.size(); ++i) {
    const Way& way = menu.ways[i];
    if (!way.drawing->is_simple) continue;
    if (way.kind->known.effect == Effect::asks) {
      for (const auto& [name, action] : menu.program.programs.server->actions)
        if (name != scenario::kRemove) all.push_back({.way = i, .action = name});
    } else if (way.drawing
                   ->is_narrow) {  // A port stands in for a protocol only if the program has one protocol.
      for (const Way::Part& part : way.traffic)
        if (part.protocol.empty() == way.traffic.front().protocol.empty()) all.push_back({i, part});
    } else {
      all.push_back({i});
    }
  }
  return all;
}

/// Nothing can happen to a node before it joins, and only its links can fail while it is down. A step without
/// a length has no time before its end.
bool is_possible(const Pair& pair, const Menu& menu) {
  const Effect first = effect_of(pair.first, menu);
  const Effect second = effect_of(pair.second, menu);
  if (second == Effect::joins && (!pair.is_on_peer || first == Effect::joins)) return false;
  if (!menu.ways[pair.first.way].drawing->has_length) return pair.moment != Moment::before_end;
  if (pair.is_on_peer || pair.moment == Moment::after_end) return true;
  if (pair.first == pair.second || (first == Effect::pauses && second == Effect::asks)) return false;
  return first != Effect::stops ||
         (menu.ways[pair.second.way].kind->known.on_messages && pair.moment == Moment::before_end);
}

Duration detection_of(const Menu& menu) {
  return std::clamp(menu.detection.value_or(menu.scale.turn), kSecond, kMinute);
}

class PairDrawing {
 public:
  PairDrawing(Sketch& sketch, const Draw& draw) : sketch_(sketch), order_(sketch.shuffled(draw)) {}

  NodeId focus() const { return order_.front(); }

  void add(std::size_t place, const Draw& draw) {
    const Pair& pair = menu_.pairs.at(place);
    const bool joins_first = effect_of(pair.first, menu_) == Effect::joins;
    const bool joins_second = effect_of(pair.second, menu_) == Effect::joins;
    if ((joins_first || joins_second) && sketch_.members == sketch_.test.nodes) return;
    const NodeId one = joins_first ? sketch_.members++ : focus();
    const NodeId peer =
        joins_second ? sketch_.members++ : order_.at(draw.number("peer", 1, order_.size() - 1));
    const Duration at = next_round() + draw.time("phase", 0, kSecond);
    const Duration length = menu_.ways[pair.first.way].drawing->has_length ? noticed_length(draw) : 0;
    const Duration later =
        pair.moment == Moment::suspected    ? draw.time("suspected", detection_ / 2, detection_ * 9 / 10)
        : pair.moment == Moment::before_end ? length - draw.time("before", kMillisecond, sketch_.exchange)
                                            : length + draw.any_time("after", sketch_.exchange);
    const std::string first = add_step(pair.first, draw.of("first"), one, at, length);
    const std::string second = add_step(pair.second, draw.of("second"), pair.is_on_peer ? peer : one,
                                        at + later, noticed_length(draw.of("second")));
    sketch_.test.pairs.push_back({place, first, second});
    add_lost_change(draw.of("change"));
  }

 private:
  Duration noticed_length(const Draw& draw) const {
    return draw.time("length", detection_ * 5 / 4, detection_ * odds().detections_of_pair);
  }

  /// Ends the present round, if there is one, and returns when the next one begins.
  Duration next_round() {
    if (!sketch_.test.steps.empty())
      sketch_.add(step_of("settle", "settle", "", sketch_.test.steps_end() + kSecond / 2));
    return sketch_.test.steps_end() + kSecond / 2;
  }

  /// Returns the name of the step.
  std::string add_step(const SimpleStep& simple, const Draw& draw, NodeId node, Duration at,
                       Duration length) {
    faults::Stage stage = sketch_.stage(node, length);
    stage.wants_simple = true;
    stage.action = simple.action;
    Step step = menu_.ways[simple.way].step(draw, stage, at);
    simple.part.narrow(step);
    sketch_.add(std::move(step));
    return sketch_.test.steps.back().name;
  }

  /// The change is a write, and an action on the focus and on a peer.
  void add_lost_change(const Draw& draw) {
    const auto loss = std::ranges::find_if(menu_.ways, [](const Way& way) {
      return way.kind->known.effect == Effect::drops && way.kind->known.is_uniform;
    });
    const auto action = std::ranges::find_if(menu_.ways, [](const Way& way) {
      return way.drawing->is_simple && way.kind->known.effect == Effect::asks;
    });
    const Duration interval = sketch_.test.interval;
    if (interval == 0 && action == menu_.ways.end()) return;
    Duration at = next_round();
    if (interval > 0) at = (at / interval + 1) * interval;
    if (loss != menu_.ways.end())
      sketch_.add(
          loss->step(draw, sketch_.stage(focus(), kSecond), at - kMillisecond).set("probability", 1.0));
    for (std::size_t i = 0; action != menu_.ways.end() && i < 2; ++i)
      sketch_.add(action->step(draw.of(std::to_string(i)), sketch_.stage(order_.at(i), 0),
                               at + static_cast<Duration>(i) * sketch_.exchange));
  }

  Sketch& sketch_;
  const Menu& menu_ = sketch_.menu;
  Duration detection_ = detection_of(menu_);
  std::vector<NodeId> order_;
};

}  // namespace

std::vector<Pair> pairs_of(const Menu& menu) {
  if (menu.nodes.value_or(kMaxNodes) < 3) return {};
  const std::vector<SimpleStep> steps = simple_steps_of(menu);
  std::vector<Pair> all;
  for (const SimpleStep& first : steps)
    for (const SimpleStep& second : steps)
      for (const bool is_on_peer : {false, true})
        for (const Moment moment : {Moment::suspected, Moment::before_end, Moment::after_end})
          if (Pair pair = {first, second, is_on_peer, moment}; is_possible(pair, menu))
            all.push_back(std::move(pair));
  return all;
}

/// A node that restarts or joins begins with an empty memory, and its peers must mend theirs. A step that
/// comes twice interrupts its own repair. So those pairs tend to come sooner, and so do pairs on one node.
/// Short timeouts leave room for more pairs in one run. There the restarts come first, since they would erase
/// what another pair has left in the memory of the focus.
std::vector<std::size_t> pairs_of_turn(const Menu& menu, const Draw& of_search, std::uint64_t turn) {
  const auto begins_anew = [&](std::size_t place) {
    return std::ranges::any_of(
        std::array{menu.pairs[place].first, menu.pairs[place].second}, [&](const SimpleStep& step) {
          return effect_of(step, menu) == Effect::stops || effect_of(step, menu) == Effect::joins;
        });
  };
  std::vector<std::pair<std::uint64_t, std::size_t>> order;
  for (const NodeId place : of_search.shuffled(static_cast<NodeId>(menu.pairs.size()))) {
    const Pair& pair = menu.pairs[place];
    const std::uint64_t delay = (pair.is_on_peer ? odds().delay_of_pair : 1) *
                                (begins_anew(place) || pair.first == pair.second ? 1 : odds().delay_of_pair);
    order.emplace_back((order.size() + 1) * delay, place);
  }
  std::ranges::sort(order);
  const auto in_run = static_cast<std::size_t>(
      std::clamp<Duration>(3 * menu.scale.turn / detection_of(menu), 1, odds().most_pairs));
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < std::min(in_run, order.size()); ++i)
    places.push_back(order[(turn * in_run + i) % order.size()].second);
  std::ranges::stable_partition(places, begins_anew);
  return places;
}

NodeId draw_pairs(Sketch& sketch, const std::vector<std::size_t>& places, const Draw& draw) {
  PairDrawing drawing(sketch, draw);
  for (const std::size_t place : places) drawing.add(place, draw.of(fmt::format("pair {}", place)));
  return drawing.focus();
}

}  // namespace hearsay::testgen
