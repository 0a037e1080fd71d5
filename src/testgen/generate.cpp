#include "testgen/generate.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "base/units.hpp"
#include "testgen/deaths.hpp"
#include "testgen/deep_burst.hpp"
#include "testgen/load.hpp"
#include "testgen/pairs.hpp"
#include "testgen/test_case_builder.hpp"

namespace hearsay::testgen {
namespace {

using faults::RandomSource;
using Place = faults::FaultGenerator::Position;

constexpr std::uint64_t kRunsOfSeed = 1'000'000;
// About how long a server takes to reach its next timer tick.
constexpr Duration kResponseTime = 150 * kMillisecond;
constexpr Duration kTripsOfHandshake = 7;
bool joins(const StepGenerator* generator) {
  return generator->kind->known.effect == scenario::Effect::joins;
}

bool crashes_many_programs(const TestStep& step) {
  return step.generator != nullptr && step.generator->crashes_many_programs;
}

/// Generates one test case. Its steps come in chains, bursts or pairs (see `RunShape::Steps`). A burst is
/// many closely timed steps of a few kinds, and a pair is two steps that a search tests together. A chain is
/// a few closely timed steps that mostly target one node, the focus. One of them, the lead, takes the
/// catalog's generators in turn, so that each gets used. The others are random.
class Generator {
 public:
  Generator(const FaultCatalog& catalog, std::uint64_t seed)
      : catalog_(catalog),
        scale_(catalog.scale),
        turn_(turn_of(scale_, number_of_run(seed))),
        random_(RandomKey(seed, "search")),
        builder_{catalog, catalog.blank} {
    test_.seed = seed;
    test_.shape = &shape_;
    test_.has_full_ending = shape_.full_ending.occurs(random_, "full ending");
    if (scale_.recheck)
      test_.set_text("clients", "recheck", format_duration(*scale_.recheck)).length = kSecond;
  }

  TestCase run() {
    const StepGenerators lasting = step_generators(
        [](const StepGenerator* generator) { return generator->generator->suits_long_runs; }, false);
    if (shape_.steps == Steps::long_fault && !lasting.empty())
      return draw_long_fault(*lasting[turn_.count / 2 % lasting.size()]);
    if (const StepGenerators idle = placed(Place::between_rare_writes);
        shape_.steps == Steps::rare_writes && !idle.empty())
      return draw_long_fault(*idle[turn_.count % idle.size()]);
    if (shape_.steps == Steps::pairs && !catalog_.pairs.empty()) return draw_run_of_pairs();
    draw_cluster(shape_.late);
    draw_knobs();
    if (shape_.steps == Steps::bursts)
      draw_bursts();
    else if (shape_.steps != Steps::none)
      draw_rounds_of_chains();
    if (OneIn{catalog_.writes_one_in}.occurs(random_, "has writes"))
      draw_load(builder_, turn_, random_, end_, chains_);
    draw_step_at_rest();
    if (number_of_run(test_.seed) < odds().gentle_runs) std::erase_if(test_.steps, crashes_many_programs);
    std::ranges::stable_sort(test_.steps, {}, &TestStep::at);
    return std::move(test_);
  }

 private:
  using Steps = RunShape::Steps;

  /// Returns the catalog's generators that satisfy `is_wanted` and fit the cluster size. If `is_weighted`,
  /// each is repeated according to its weight. The shuffled order is the same in all runs of a search.
  StepGenerators step_generators(auto is_wanted, bool is_weighted = true) const {
    StepGenerators all;
    for (const StepGenerator& generator : catalog_.generators)
      if (is_wanted(&generator) && generator.generator->min_nodes <= test_.nodes)
        all.insert(all.end(), is_weighted ? generator.generator->weight : 1, &generator);
    StepGenerators shuffled;
    for (const NodeId place :
         RandomSource(RandomKey(test_.seed / kRunsOfSeed, "turns")).shuffled(static_cast<NodeId>(all.size())))
      shuffled.push_back(all[place]);
    return shuffled;
  }
  StepGenerators placed(Place place) const {
    return step_generators([place](const StepGenerator* generator) {
      return generator->generator->place == place && !joins(generator);
    });
  }

  void end_round() { builder_.add(step_of("settle", "settle", "", end_)); }

  void draw_rounds_of_chains() {
    const std::uint64_t rounds = shape_.rounds.drawn(random_, "rounds");
    for (std::uint64_t round = 0; round < rounds; ++round) {
      if (round > 0) end_round();
      draw_chains(random_.of(fmt::format("round {}", round)), rounds - 1 - round);
    }
  }

  /// Adds rounds of one burst each, and then the final steps (see `draw_ending`). The total time is chosen
  /// independently of the maximum step duration, so a run with short steps gets more bursts.
  void draw_bursts() {
    // Low enough that one more round stays within a scenario's limit on steps.
    constexpr std::size_t kEnoughSteps = 150;
    constexpr Duration kAroundBurst = kSecond / 2;
    const Duration time = scale_.turn * static_cast<Duration>(shape_.turns.drawn(random_, "turns"));
    longest_ = any_of(shape_.tempos, random_, "tempo");
    Duration begin = 0;
    NodeId focus = 0;
    for (Duration round = 0; end_ + round * scale_.turn / 2 < time && test_.steps.size() < kEnoughSteps;
         ++round) {
      const RandomSource own = random_.of(fmt::format("round {}", round));
      if (round > 0) end_round();
      begin = end_ + kAroundBurst;
      if (members_ < test_.nodes)
        draw_chain(own.of("join"), *step_generators(joins).front(), members_++, begin);
      const std::vector<NodeId> order =
          builder_.shuffled(odds().keeps_focus.occurs(random_, "keeps its focus") ? random_ : own);
      focus = order.front();
      draw_deep_burst(builder_,
                      {.kinds = odds().keeps_kinds.occurs(random_, "keeps its kinds") ? random_ : own,
                       .steps = shape_.steps_of_burst.drawn(own, "steps"),
                       .variety = shape_.variety.drawn(random_, "variety"),
                       .longest = longest_,
                       .until = std::max(time, begin + 2 * longest_),
                       .focus = focus,
                       .peer = order.at(1 % members_)},
                      own, begin);
      end_ = test_.steps_end() + kAroundBurst;
    }
    draw_ending(random_.of("ending"), odds().ending_amid.occurs(random_, "amid") ? begin : end_,
                odds().ending_on_focus.occurs(random_, "on the focus") ? std::optional(focus) : std::nullopt);
    end_ = test_.steps_end();
  }

  /// Generates a run with one pair of steps per round. The knobs keep their defaults, since the pairs are
  /// timed by a failure detection time that was measured with the defaults. If a node may die, the run ends
  /// with a death, which the cluster must still detect.
  TestCase draw_run_of_pairs() {
    const std::vector<std::size_t> indices =
        pairs_of_turn(catalog_, RandomSource(RandomKey(test_.seed / kRunsOfSeed, "pairs")), turn_.count);
    const auto late = static_cast<NodeId>(std::ranges::count_if(indices, [this](std::size_t index) {
      return joins(&catalog_.generators[catalog_.pairs[index].first.step_generator]) ||
             joins(&catalog_.generators[catalog_.pairs[index].second.step_generator]);
    }));
    draw_cluster(late, late + (catalog_.program.programs.server.value().roles.empty() ? 0 : 1));
    if (OneIn{catalog_.writes_one_in}.occurs(random_, "has writes")) test_.interval = scale_.turn / 5;
    const NodeId focus = draw_pairs(builder_, indices, random_);
    end_ = test_.steps_end() + scale_.pause_after;
    longest_ = scale_.turn;
    if (max_destroyed_ > 0) {
      end_round();
      draw_ending(
          random_.of("ending"), end_ + scale_.pause_before,
          odds().ending_on_focus.occurs(random_, "on the focus") ? std::optional(focus) : std::nullopt);
    }
    if (test_.interval > 0)
      test_.versions = static_cast<std::uint64_t>((test_.steps_end() + scale_.turn) / test_.interval);
    std::ranges::stable_sort(test_.steps, {}, &TestStep::at);
    return std::move(test_);
  }

  /// Sometimes appends operator actions that need a converged cluster, after all other steps.
  void draw_step_at_rest() {
    const StepGenerators all = placed(Place::at_rest);
    const RandomSource random = random_.of("at rest");
    if (all.empty() || !odds().step_at_rest.occurs(random, "comes")) return;
    const NodeId focus = builder_.any_node(random, "focus");
    for (std::uint64_t i = 0; i < odds().steps_at_rest.drawn(random, "steps"); ++i) {
      const RandomSource own = i == 0 ? random : random.of(std::to_string(i));
      TestStep step = any_of(all, own, "way")->step(own, builder_.context_for(focus, 0), 0);
      const std::optional<Duration> fault_free_time =
          catalog_.program.programs.server.value().actions.at(scenario::action_of(step)).fault_free_time;
      if (i > 0 && !fault_free_time) return;
      builder_.add(step.set_at(test_.steps_end() +
                               fault_free_time.value_or(scenario::kFaultFreeTimeBeforeAction) +
                               (i == 0 ? scale_.turn : builder_.exchange)));
    }
  }

  /// Pins each knob (a configurable value of the program) that the description leaves open to a random
  /// choice.
  void draw_knobs() {
    for (const Knob& knob : test_.knobs())
      if (test_.choice_of(knob) == nullptr)
        test_.pin(knob, any_of(knob.choices,
                               random_.of(knob.group ? fmt::format("knobs of {}", *knob.group) : "knobs"),
                               knob.name));
  }

  TestCase draw_long_fault(const StepGenerator& generator) {
    const Duration length = static_cast<Duration>(shape_.seconds.drawn(random_, "length")) * kSecond;
    test_.nodes = catalog_.nodes.value_or(shape_.nodes.drawn(random_, "nodes"));
    test_.versions = catalog_.writes_one_in == 0 ? 0 : shape_.writes.drawn(random_, "writes");
    test_.interval = length / static_cast<Duration>(std::max<std::uint64_t>(test_.versions, 1));
    const NodeId focus =
        any_of(scenario::targets_among(catalog_.program.programs, test_.nodes), random_, "focus");
    builder_.add(generator.step(random_, builder_.context_for(focus, length), scale_.turn / 10));
    if (!catalog_.program.programs.server) test_.set("clients", "reads", std::int64_t{0});
    return std::move(test_);
  }

  /// Picks the cluster size, the topology, the latency and the generators of this run. Up to `wanted_late`
  /// nodes, those with the highest ids, join late. A cluster with roles gets more nodes, so that each role
  /// has some.
  void draw_cluster(NodeId wanted_late, NodeId more_nodes = 0) {
    constexpr NodeId kToForm = 3;
    const std::optional<scenario::Server>& server = catalog_.program.programs.server;
    const bool has_roles = server && !server->roles.empty() && shape_.nodes.min < shape_.nodes.max;
    NumberRange nodes = {shape_.nodes.min + (has_roles ? 2 : 0), shape_.nodes.max + (has_roles ? 1 : 0)};
    if (shape_.small.occurs(random_, "small"))
      nodes.max = nodes.min;
    else if (shape_.large.occurs(random_, "large"))
      nodes.max = std::max<std::uint64_t>(turn_.lap->nodes, nodes.max + (has_roles ? 1 : 0));
    test_.nodes = catalog_.nodes.value_or(nodes.drawn(random_, "nodes") + more_nodes);
    const NodeId late = step_generators(joins).empty() ? 0 : std::min(wanted_late, test_.nodes - 1);
    members_ = std::max(std::min(kToForm, test_.nodes - std::min<NodeId>(late, 1)), test_.nodes - late);
    max_destroyed_ =
        std::min<NodeId>(catalog_.program.search.destroys.value_or(kMaxNodes), (members_ - 1) / 2);

    if (!scale_.topologies.empty() && test_.find("nodes", "topology") == nullptr)
      if (const std::string_view topology = any_of(scale_.topologies, random_, "topology"); !topology.empty())
        test_.set_text("nodes", "topology", std::string(topology));
    builder_.exchange =
        kResponseTime +
        kTripsOfHandshake * test_.latency.emplace(any_of(odds().latencies, random_, "latency")).high;

    const StepGenerators ordinary = placed(Place::anywhere);
    next_lead_ = turn_.count * ((shape_.rounds.max * shape_.chains.max + 1) / 2);
    std::ranges::copy_if(ordinary, std::back_inserter(non_lead_generators_),
                         [&](const StepGenerator* generator) {
                           return generator->generator->suits_long_runs ||
                                  odds().generator_in_run.occurs(random_, generator->generator->name);
                         });
    if (non_lead_generators_.empty()) non_lead_generators_ = ordinary;
    cut_generators_ =
        step_generators([](const StepGenerator* generator) { return generator->generator->suits_long_runs; });
  }

  void draw_chains(const RandomSource& random, std::uint64_t rounds_left) {
    const StepGenerators leads = placed(Place::anywhere);
    if (leads.empty()) return;
    longest_ = turn_.lap->fault / (shape_.short_round.occurs(random, "short") ? scale_.short_part : 1);
    const Duration begin = end_ + scale_.pause_before;
    const std::uint64_t chains = shape_.chains.drawn(random, "chains");
    const auto late = static_cast<NodeId>((test_.nodes - members_ + rounds_left) / (rounds_left + 1));
    for (NodeId i = 0; i < late; ++i)
      draw_chain(random.of(fmt::format("join {}", i)), *step_generators(joins).front(), members_++, begin);
    for (std::uint64_t i = std::min<std::uint64_t>(chains, std::uint64_t{2} * late); i < chains; ++i) {
      const RandomSource own = random.of(fmt::format("chain {}", i));
      const StepGenerator& lead = *leads[next_lead_++ % leads.size()];
      if (lead.kind->takes_down != nullptr && scale_.quick_kills.occurs(own, "dense"))
        longest_ = scale_.turn / 2;
      draw_chain(own, lead, builder_.any_node(own, "focus"), begin);
    }
    if (rounds_left == 0 && shape_.ending.occurs(random, "has ending")) draw_ending(random, begin);
    end_ = test_.steps_end() + scale_.pause_after;
  }

  /// Adds the final steps, such as a permanent death or a wiped data directory. They come last because some
  /// findings are tolerated after them, which would hide bugs in later rounds. If all nodes join through node
  /// 0, that node is spared.
  void draw_ending(const RandomSource& random, Duration begin, std::optional<NodeId> victim = {}) {
    const bool is_death =
        max_destroyed_ > 0 &&
        (shape_.steps == Steps::pairs ||
         (shape_.steps == Steps::bursts && !odds().other_than_death.occurs(random, "no death")));
    const StepGenerators all = step_generators([&](const StepGenerator* generator) {
      return generator->generator->place == Place::destruction
                 ? max_destroyed_ > 0 && !(is_death && generator->generator->has_length)
                 : generator->generator->place == Place::last_round && !is_death;
    });
    const NodeId first = scenario::depends_on_first_node(catalog_.program.programs) ? 1 : 0;
    for (std::uint64_t i = 0; !all.empty() && first < members_ &&
                              i < (max_destroyed_ > 1 && odds().two_endings.occurs(random, "two") ? 2 : 1);
         ++i) {
      const RandomSource own = random.of(fmt::format("ending {}", i));
      const StepGenerator& lead =
          i == 0 && shape_.steps == Steps::chains ? *all[turn_.count % all.size()] : *any_of(all, own, "way");
      const auto drawn =
          i == 0 && victim >= first
              ? *victim
              : static_cast<NodeId>(own.number(
                    "focus", first, odds().ending_on_first.occurs(own, "first") ? first : members_ - 1));
      const bool is_permanent = lead.generator->place == Place::destruction && !lead.generator->has_length;
      const std::optional<NodeId> focus = is_permanent ? next_killable(drawn, first) : drawn;
      if (!focus) continue;
      const Duration at =
          draw_chain(own, lead, *focus, begin,
                     is_death && (shape_.steps == Steps::pairs || odds().death_alone.occurs(own, "alone")));
      if (shape_.steps == Steps::pairs) return;
      draw_companion(own.of("companion"), lead, *focus, at);
      if (is_permanent) draw_aftermath(own, *focus, at);
    }
  }

  /// Returns the first member, starting at `drawn` and wrapping around, whose death leaves a live node in
  /// each `[[nodes.group]]` that other nodes depend on. Nodes below `first` are never chosen.
  std::optional<NodeId> next_killable(NodeId drawn, NodeId first) const {
    for (NodeId i = 0; first + i < members_; ++i) {
      const NodeId node = first + (drawn - first + i) % (members_ - first);
      std::set<NodeId> dead = deaths_in(test_);
      dead.insert(node);
      if (!lost_group(catalog_.program.programs, test_.nodes, dead)) return node;
    }
    return {};
  }

  /// Sometimes adds a step, such as a removal, that concerns the node `dead`, which died at `at`. In a run of
  /// chains, the step waits until all peers have had time to detect the death.
  void draw_aftermath(const RandomSource& random, NodeId dead, Duration at) {
    const StepGenerators all = placed(Place::aftermath);
    const bool has_bursts = shape_.steps == Steps::bursts;
    if (all.empty() || !(has_bursts ? odds().aftermath_of_bursts : odds().aftermath).occurs(random, "after"))
      return;
    const Duration later = has_bursts ? random.time("after at", scale_.turn / 10, 2 * scale_.turn)
                                      : random.time("after at", 3 * scale_.turn, 4 * scale_.turn);
    builder_.add(
        any_of(all, random, "after")->step(random, builder_.context_for(dead, longest_), at + later));
  }

  /// Usually adds a step, such as a DNS fault, that begins at `at` together with `lead`, the step that kills
  /// or moves `focus`. The added step lasts until the peers have had time to notice that the node is gone.
  void draw_companion(const RandomSource& random, const StepGenerator& lead, NodeId focus, Duration at) {
    const StepGenerators all = step_generators([&](const StepGenerator* generator) {
      return generator->generator->place == Place::companion &&
             generator->generator->has_length == lead.generator->has_length;
    });
    if (all.empty() || odds().no_companion.occurs(random, "none")) return;
    const Duration length = longest_ + scale_.turn;
    builder_.add(
        any_of(all, random, "way")->step(random, builder_.context_for(focus, length), at).set_length(length));
  }

  /// Adds a chain of closely timed steps around `focus`, one of which comes from `lead`. Returns the start
  /// time of that lead step. A join is always first in its chain, since nothing can happen to a node before
  /// it joins.
  Duration draw_chain(const RandomSource& random, const StepGenerator& lead, NodeId focus, Duration begin,
                      bool is_alone = false) {
    const std::uint64_t steps = is_alone || non_lead_generators_.empty() ? 1
                                : joins(&lead) ? shape_.steps_of_chain.max
                                               : shape_.steps_of_chain.drawn(random, "steps");
    const std::uint64_t index = joins(&lead) ? 0 : random.number("place", 0, steps - 1);
    Duration at = begin + random.any_time("at", longest_ / scale_.start_part);
    Duration lead_at = at;
    chains_.push_back(test_.steps.size());
    for (std::uint64_t i = 0; i < steps; ++i) {
      const RandomSource own = random.of(fmt::format("step {}", i));
      const bool cuts = joins(&lead) && !cut_generators_.empty() && odds().cut_after_join.occurs(own, "cuts");
      const StepGenerator& generator =
          i == index ? lead : *any_of(cuts ? cut_generators_ : non_lead_generators_, own, "way");
      const Duration length =
          (joins(&lead) ? odds().short_after_join : odds().short_step).occurs(own, "short")
              ? own.any_time("length", longest_)
              : own.time("length", longest_ / 2, longest_);
      const bool strays = i != index && !joins(&lead) && odds().other_node.occurs(own, "strays");
      const faults::GeneratorContext here =
          builder_.context_for(strays ? builder_.any_node(own, "node") : focus, length);
      builder_.add(TestCaseBuilder::narrowed(generator, own, here, at));
      if (i == index) lead_at = at;
      const Duration soon = own.time("soon", kMillisecond, builder_.exchange);
      const std::uint64_t aim = own.number("aim", 0, 3);
      if (joins(&lead))
        at = lead_at + soon;
      else
        at += aim < 2 || !generator.generator->has_length ? soon
              : aim == 2 && length <= scale_.turn
                  ? length + soon
                  : own.time("during", kMillisecond, length / 2 + kMillisecond);
    }
    return lead_at;
  }

  const FaultCatalog& catalog_;
  const SearchScale& scale_;
  ShapeTurn turn_;
  const RunShape& shape_ = *turn_.shape;

  RandomSource random_;
  TestCaseBuilder builder_;
  TestCase& test_ = builder_.test;
  NodeId& members_ = builder_.members;
  NodeId max_destroyed_ = 0;  // How many nodes this run may kill permanently or wipe.
  StepGenerators
      non_lead_generators_;  // A random subset of the generators, for the non-lead steps of chains.
  // Generators that cut a node off from others.
  StepGenerators cut_generators_;
  std::uint64_t next_lead_ = 0;
  Duration longest_ = 0;             // The maximum duration of a step in this round.
  Duration end_ = 0;                 // The end of the latest round.
  std::vector<std::size_t> chains_;  // The index of each chain's first step.
};

}  // namespace

std::uint64_t seed_of_run(std::uint64_t seed, std::uint64_t number) {
  // Keeps the result within the range of a TOML integer.
  constexpr std::uint64_t kSeedsOfSearches = 9'000'000'000'000;
  return seed % kSeedsOfSearches * kRunsOfSeed + number;
}

std::uint64_t number_of_run(std::uint64_t seed) { return seed % kRunsOfSeed; }

TestCase generate(const FaultCatalog& catalog, std::uint64_t seed) { return Generator(catalog, seed).run(); }

}  // namespace hearsay::testgen
