#include "search/generate.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "search/deep_burst.hpp"
#include "search/sketch.hpp"

namespace hearsay::search {
namespace {

using faults::Draw;
using Place = faults::Drawing::Place;

constexpr std::uint64_t kRunsOfSeed = 1'000'000;
constexpr std::uint64_t kRunsOfLap = 12;
constexpr std::uint64_t kGentleRuns = 6;  // the first ones have no blunt step

bool joins(const Way* way) { return way->kind->known.effect == scenario::Effect::joins; }

bool is_blunt(const Step& step) {
  const faults::Drawing* const drawing = drawing_of(step);
  return drawing != nullptr && drawing->is_blunt;
}

/// Whether a run of the search is deep, and its number among those of its sort. The first runs are mostly
/// broad.
std::pair<bool, std::uint64_t> sort_of_run(const Scale& scale, std::uint64_t number) {
  constexpr std::uint64_t kEarly = 2 * kRunsOfLap;
  constexpr std::uint64_t kLater = 8;  // one of so many later runs is broad
  if (!scale.has_deep_runs) return {false, number};
  if (number < kEarly) return {number % 2 == 1, number / 2};
  return (number - kEarly) % kLater == 0 ? std::pair(false, kRunsOfLap + (number - kEarly) / kLater)
                                         : std::pair(true, number);
}

class Generator {
 public:
  Generator(const Menu& menu, std::uint64_t seed)
      : menu_(menu),
        is_deep_(sort_of_run(menu.scale, number_of_run(seed)).first),
        number_(sort_of_run(menu.scale, number_of_run(seed)).second),
        lap_(lap_of(menu.scale, seed)),
        draw_(Key(seed, "search")),
        sketch_{menu, menu.blank} {
    test_.seed = seed;
    writes_ = menu.writes_one_in > 0 && draw_.one_in(menu.writes_one_in, "has writes");
  }

  TestCase run() {
    const std::uint64_t every = menu_.scale.marathons;
    const Ways lasting = ways([](const Way* way) { return way->drawing->may_last; }, false);
    if (!lasting.empty() && !is_deep_ &&
        (number_ % every == every - 1 || (number_ % every == every / 2 && menu_.writes_one_in > 0)))
      return marathon(*lasting[number_ / every % lasting.size()], number_ % every == every / 2);
    draw_cluster();
    draw_knobs();
    is_deep_ ? draw_deep_rounds() : draw_broad_rounds();
    is_server() ? draw_steady_load() : draw_load();
    if (number_of_run(test_.seed) < kGentleRuns) std::erase_if(test_.steps, is_blunt);
    std::ranges::stable_sort(test_.steps, {}, &Step::at);
    return std::move(test_);
  }

 private:
  /// A Maelstrom program rests without work, so its runs can go far in nodes or in writes.
  bool is_server() const { return menu_.program.programs.server.has_value(); }
  bool has_many_writes() const { return !is_server() && number_ % 3 == 2; }
  bool has_many_nodes() const { return !is_server() && number_ % 15 == 7; }
  bool has_burst_of_writes() const { return !is_server() && number_ % 9 == 8; }
  bool has_only_load() const { return !is_server() && number_ % 11 == 0; }

  /// Some ways of the menu, in an order that stays for the whole search.
  Ways ways(auto is_wanted, bool is_weighted = true) const {
    Ways all;
    for (const Way& way : menu_.ways)
      if (is_wanted(&way) && way.drawing->least_nodes <= test_.nodes)
        all.insert(all.end(), is_weighted ? way.drawing->weight : 1, &way);
    Ways shuffled;
    for (const NodeId place :
         Draw(Key(test_.seed / kRunsOfSeed, "turns")).shuffled(static_cast<NodeId>(all.size())))
      shuffled.push_back(all[place]);
    return shuffled;
  }
  Ways placed(Place place) const {
    return ways([place](const Way* way) { return way->drawing->place == place && !joins(way); });
  }

  void draw_broad_rounds() {
    const std::uint64_t rounds =
        has_only_load() ? 0 : draw_.number("rounds", (menu_.scale.rounds + 1) / 2, menu_.scale.rounds);
    for (std::uint64_t round = 0; round < rounds; ++round) {
      if (round > 0) sketch_.add(step_of("settle", "settle", "", end_));
      draw_burst(draw_.of(fmt::format("round {}", round)), rounds - 1 - round);
    }
  }

  /// A short burst finds what a later restart would hide, and a dense one what needs many steps. Short steps
  /// make more bursts in a second, and long ones let timeouts expire. So all tempos get about the same time.
  void draw_deep_rounds() {
    constexpr std::size_t kEnoughSteps = 150;  // one more round stays within the limit of a scenario
    const bool is_dense = draw_.one_in(3, "dense");
    const Duration time = menu_.scale.turn * static_cast<Duration>(draw_.number("turns", 2, 12));
    longest_ = menu_.scale.turn / 10 * draw_.one_of<Duration>("tempo", {2, 5, 12, 30});
    Duration begin = 0;
    NodeId focus = 0;
    for (Duration round = 0; end_ + round * menu_.scale.turn / 2 < time && test_.steps.size() < kEnoughSteps;
         ++round) {
      const Draw own = draw_.of(fmt::format("round {}", round));
      if (round > 0) sketch_.add(step_of("settle", "settle", "", end_));
      begin = end_ + kSecond / 2;
      if (members_ < test_.nodes) draw_chain(own.of("join"), *ways(joins).front(), members_++, begin);
      const std::vector<NodeId> order = (draw_.one_in(2, "keeps its focus") ? draw_ : own).shuffled(members_);
      focus = order.front();
      draw_deep_burst(sketch_,
                      {.kinds = draw_.one_in(2, "keeps its kinds") ? draw_ : own,
                       .steps = is_dense ? own.number("steps", 12, 30) : own.number("steps", 2, 6),
                       .variety = is_dense ? own.number("variety", 4, 8) : draw_.number("variety", 1, 4),
                       .longest = is_dense ? longest_ / 2 : longest_,
                       .focus = focus,
                       .peer = order.at(1 % members_)},
                      own, begin);
      end_ = test_.steps_end() + kSecond / 2;
    }
    draw_ending(draw_.of("ending"), draw_.one_in(3, "amid") ? begin : end_,
                draw_.one_in(2, "on the focus") ? std::optional(focus) : std::nullopt);
    end_ = test_.steps_end();
  }

  /// Each knob that the description leaves open gets one of its choices.
  void draw_knobs() {
    for (const scenario::Member& knob : test_.knobs().members)
      if (test_.value_of(knob.key) == nullptr)
        test_.pin(knob.key, any_of(*knob.node.as<scenario::Array>(), draw_.of("knobs"), knob.key));
  }

  /// One node is away for far longer, or misses far more, than anybody has planned for.
  TestCase marathon(const Way& way, bool is_backlog) {
    const Duration length =
        is_backlog ? 6 * menu_.scale.turn : draw_.time("length", 18 * kMinute, 22 * kMinute);
    test_.nodes = menu_.nodes.value_or(3);
    test_.versions = menu_.writes_one_in == 0 ? 0 : is_backlog ? draw_.number("writes", 2'000, 4'000) : 10;
    test_.interval = length / static_cast<Duration>(std::max<std::uint64_t>(test_.versions, 1));
    sketch_.add(
        way.step(draw_, sketch_.stage(static_cast<NodeId>(draw_.number("focus", 0, test_.nodes - 1)), length),
                 menu_.scale.turn / 10));
    if (!is_server()) test_.set("clients", "reads", std::int64_t{0});
    return std::move(test_);
  }

  /// Every third cluster grows. Its late nodes are the last ones.
  void draw_cluster() {
    constexpr NodeId kToForm = 3;
    constexpr NodeId kMostLate = 4;
    const bool grows = number_ % (is_deep_ ? 5 : 3) == 0 &&
                       std::ranges::any_of(menu_.ways, [](const Way& way) { return joins(&way); });
    const NodeId for_roles = is_server() && !menu_.program.programs.server->roles.empty() ? 2 : 0;
    const NodeId least = has_only_load() ? 7 : menu_.scale.least_nodes + for_roles;
    const bool is_large = has_only_load() || draw_.one_in(is_deep_ ? 6 : 4, "large");
    const NodeId most = is_large ? std::max<NodeId>(lap_.nodes, 5 + for_roles) : 5 + for_roles / 2;
    const auto drawn =
        static_cast<NodeId>(has_burst_of_writes() ? least : draw_.number("nodes", least, most));
    test_.nodes = menu_.nodes.value_or(has_many_nodes() ? 25
                                       : !grows         ? drawn
                                       : is_deep_       ? drawn + 1
                                                        : kToForm + kMostLate);
    const NodeId late = std::min(is_deep_ ? 2 : kMostLate, test_.nodes);
    members_ = !grows || test_.nodes == 1 ? test_.nodes
                                          : std::max(std::min(kToForm, test_.nodes - 1), test_.nodes - late);
    destroys_ = std::min<NodeId>(menu_.program.search.destroys.value_or(kMaxNodes), (members_ - 1) / 2);
    if (const char* const topology =
            draw_.one_of("topology", {"", "", "", "line", "tree2", "tree4", "total"});
        *topology != 0 && !is_server() && test_.find("nodes", "topology") == nullptr)
      test_.set_text("nodes", "topology", topology);
    const auto [latency, slowest] = draw_.one_of<std::pair<const char*, Duration>>(
        "latency",
        {{"1ms..5ms", 5}, {"1ms..5ms", 5}, {"1ms", 1}, {"20ms", 20}, {"1ms..100ms", 100}, {"100ms", 100}});
    test_.set_text("network", "latency", latency);
    sketch_.exchange = (150 + 7 * slowest) * kMillisecond;
    const Ways ordinary = placed(Place::anywhere);
    turn_ = number_ * menu_.scale.rounds * menu_.scale.chains / (is_server() ? 2 : 1);
    std::ranges::copy_if(ordinary, std::back_inserter(half_), [&](const Way* way) {
      return way->drawing->may_last || draw_.one_in(2, way->drawing->name);
    });
    if (half_.empty()) half_ = ordinary;
  }

  void draw_burst(const Draw& draw, std::uint64_t rounds_left) {
    const Ways leads = placed(Place::anywhere);
    if (leads.empty()) return;
    const bool is_short = has_many_writes() || has_many_nodes() ||
                          (is_server() && members_ == test_.nodes && !draw.one_in(2, "long"));
    longest_ = !is_short ? lap_.fault : lap_.fault / (is_server() ? 5 : 12);
    const Duration begin = end_ + (is_server() ? 2 * kSecond : 0);
    const std::uint64_t chains = draw.number("chains", (menu_.scale.chains + 1) / 2, menu_.scale.chains);
    const auto late = static_cast<NodeId>((test_.nodes - members_ + rounds_left) / (rounds_left + 1));
    for (NodeId i = 0; i < late; ++i)
      draw_chain(draw.of(fmt::format("join {}", i)), *ways(joins).front(), members_++, begin);
    for (std::uint64_t i = std::min<std::uint64_t>(chains, std::uint64_t{2} * late); i < chains; ++i) {
      const Draw own = draw.of(fmt::format("chain {}", i));
      const Way& lead = *leads[turn_++ % leads.size()];
      // A kill falls between an answer and a write to disk only if nodes are busy.
      if (!is_server() && lead.kind->takes_down != nullptr && own.one_in(2, "dense"))
        longest_ = menu_.scale.turn / 2;
      draw_chain(own, lead, static_cast<NodeId>(own.number("focus", 0, members_ - 1)), begin);
    }
    if (rounds_left == 0) draw_ending(draw, begin);
    end_ = test_.steps_end() + (is_server() ? menu_.scale.turn / 2 : 0);
  }

  /// The steps that give an excuse come last. A node that all others need to join keeps its address and its
  /// data.
  void draw_ending(const Draw& draw, Duration begin, std::optional<NodeId> victim = {}) {
    const bool is_death = is_deep_ && destroys_ > 0 && draw.one_in(2, "death");
    const Ways all = ways([&](const Way* way) {
      return way->drawing->place == Place::destruction
                 ? destroys_ > 0 && !(is_death && way->drawing->has_length)
                 : way->drawing->place == Place::last_round && !is_death;
    });
    const NodeId first = scenario::has_one_contact(menu_.program.programs) ? 1 : 0;
    for (std::uint64_t i = 0;
         !all.empty() && first < members_ && i < (destroys_ > 1 && draw.one_in(3, "two") ? 2 : 1); ++i) {
      const Draw own = draw.of(fmt::format("ending {}", i));
      const Way& lead = i == 0 && !is_deep_ ? *all[number_ % all.size()] : *any_of(all, own, "way");
      const auto focus = i == 0 && victim >= first
                             ? *victim
                             : static_cast<NodeId>(
                                   own.number("focus", first, own.one_in(3, "first") ? first : members_ - 1));
      const Duration at = draw_chain(own, lead, focus, begin);
      draw_companion(own.of("companion"), lead, focus, at);
      if (const Ways after = placed(Place::aftermath); lead.drawing->place == Place::destruction &&
                                                       !lead.drawing->has_length && !after.empty() &&
                                                       own.one_in(2, "after"))
        sketch_.add(any_of(after, own, "after")
                        ->step(own, sketch_.stage(focus, longest_),
                               at + own.time("after at", 3 * menu_.scale.turn, 4 * menu_.scale.turn)));
    }
  }

  /// It begins with the lead, and has an end only if the node comes back.
  void draw_companion(const Draw& draw, const Way& lead, NodeId focus, Duration at) {
    const Ways all = ways([&](const Way* way) {
      return way->drawing->place == Place::companion && way->drawing->has_length == lead.drawing->has_length;
    });
    if (!all.empty() && !draw.one_in(3, "none"))
      sketch_.add(
          any_of(all, draw, "way")->step(draw, sketch_.stage(focus, longest_ + menu_.scale.turn), at));
  }

  /// Returns when the lead begins. Nothing can happen to a node before it joins.
  Duration draw_chain(const Draw& draw, const Way& lead, NodeId focus, Duration begin) {
    const std::uint64_t steps = draw.number("steps", joins(&lead) ? 3 : is_server() && !is_deep_ ? 2 : 1, 3);
    const std::uint64_t place = joins(&lead) ? 0 : draw.number("place", 0, steps - 1);
    Duration at = begin + draw.any_time("at", is_server() ? longest_ / 4 : longest_ / 12);
    Duration lead_at = at;
    chains_.push_back(test_.steps.size());
    for (std::uint64_t i = 0; i < steps; ++i) {
      const Draw own = draw.of(fmt::format("step {}", i));
      const Way& way = i == place ? lead : *any_of(half_, own, "way");
      const Duration length = own.one_in(joins(&lead) ? 8 : 3, "short")
                                  ? own.any_time("length", longest_)
                                  : own.time("length", longest_ / 2, longest_);
      const bool strays = i != place && !joins(&lead) && own.one_in(4, "strays");
      const faults::Stage here =
          sketch_.stage(strays ? static_cast<NodeId>(own.number("node", 0, members_ - 1)) : focus, length);
      sketch_.add(Sketch::narrowed(way, own, here, at));
      if (i == place) lead_at = at;
      const Duration soon = own.time("soon", kMillisecond, sketch_.exchange);
      const std::uint64_t aim = own.number("aim", 0, 3);
      if (joins(&lead))
        at = lead_at + soon;
      else
        at += aim < 2 || !way.drawing->has_length ? soon
              : aim == 2 && length <= menu_.scale.turn
                  ? length + soon
                  : own.time("during", kMillisecond, length / 2 + kMillisecond);
    }
    return lead_at;
  }

  /// Clients of a server write until well after the last step: without a disk, only those versions count.
  void draw_steady_load() {
    if (!writes_) return;
    const Duration writing = end_ + menu_.scale.turn;
    const auto wanted = static_cast<Duration>(draw_.number("writes", lap_.writes / 2, lap_.writes));
    test_.interval =
        std::clamp(writing / wanted / kMillisecond * kMillisecond, 100 * kMillisecond, 3 * kSecond);
    test_.versions = static_cast<std::uint64_t>(writing / test_.interval);
    aim_at_writes();
  }

  /// The writes end during the steps, or after them: a later write may repair a loss, or reveal it.
  void draw_load() {
    if (has_only_load())
      end_ = draw_.time("length", lap_.fault / 24, lap_.fault / (has_many_writes() ? 12 : 1));
    test_.versions = has_many_writes()
                         ? draw_.number("writes", lap_.writes / 2, lap_.writes)
                         : draw_.number("writes", 4 * std::min<std::uint64_t>(test_.nodes, 5), 40);
    const Duration interval = end_ / 100 * static_cast<Duration>(draw_.number("writing", 60, 130)) /
                              static_cast<Duration>(test_.versions);
    test_.interval = interval < kMillisecond ? interval : interval / kMillisecond * kMillisecond;
    std::uint64_t clients = test_.nodes * draw_.number("clients", 1, 4);
    if (has_burst_of_writes()) {
      clients = test_.versions =
          draw_.number("burst", menu_.scale.laps.back().writes / 2, menu_.scale.laps.back().writes);
      test_.interval = 0;
    }
    test_.set("clients", "count", static_cast<std::int64_t>(clients));
    test_.set("clients", "reads",
              draw_.one_in(5, "no reads")
                  ? 0
                  : std::min<std::int64_t>(static_cast<std::int64_t>(test_.versions), 100));
    if (has_only_load() || (number_ > 3 * kRunsOfLap && draw_.one_in(5, "waits")))
      test_.set_time("clients", "quiet", draw_.time("quiet", lap_.quiet / 2, lap_.quiet) / kSecond * kSecond);
    aim_at_writes();
  }

  /// Moves every second chain, so that it begins just before a write, or while one spreads.
  void aim_at_writes() {
    chains_.push_back(test_.steps.size());
    for (std::size_t i = 0; i + 1 < chains_.size(); ++i) {
      const Draw own = draw_.of(fmt::format("aim {}", i));
      const Duration at = test_.steps[chains_[i]].at();
      if (test_.interval > 0 && own.one_in(2, "aims")) continue;
      const Duration write = test_.interval == 0 ? 0 : (at / test_.interval + 1) * test_.interval;
      const Duration aimed = std::max<Duration>(
          write + (own.one_in(2, "before") ? -1 : own.any_time("after", 200 * kMillisecond)), 0);
      for (Step& step : std::span(test_.steps).subspan(chains_[i], chains_[i + 1] - chains_[i]))
        if (step.effect() != scenario::Effect::settles) step.set("at", step.at() + aimed - at);
    }
  }

  const Menu& menu_;
  bool is_deep_;
  std::uint64_t number_;  // among the runs of its sort
  const Lap& lap_;
  Draw draw_;
  Sketch sketch_;
  TestCase& test_ = sketch_.test;
  NodeId& members_ = sketch_.members;
  bool writes_;
  NodeId destroys_ = 0;              // how many it may
  Ways half_;                        // for the steps that lead no chain
  std::uint64_t turn_ = 0;           // of the next lead
  Duration longest_ = 0;             // a step of this round
  Duration end_ = 0;                 // of the last round so far
  std::vector<std::size_t> chains_;  // where each begins among the steps
};

}  // namespace

std::uint64_t seed_of_run(std::uint64_t seed, std::uint64_t number) {
  constexpr std::uint64_t kSeedsOfSearches = 9'000'000'000'000;  // so that the result fits a number of TOML
  return seed % kSeedsOfSearches * kRunsOfSeed + number;
}

std::uint64_t number_of_run(std::uint64_t seed) { return seed % kRunsOfSeed; }

const Lap& lap_of(const Scale& scale, std::uint64_t seed) {
  return scale.laps.at(sort_of_run(scale, number_of_run(seed)).second / kRunsOfLap % scale.laps.size());
}

TestCase generate(const Menu& menu, std::uint64_t seed) { return Generator(menu, seed).run(); }

}  // namespace hearsay::search
