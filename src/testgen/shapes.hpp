#pragma once

// The tuning of the generator, as data: the shapes (templates) of generated runs, and the probabilities of
// its choices. generate.cpp and deep_burst.cpp take their tunable numbers from here.

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "faults/fault_generator.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::testgen {

/// An inclusive range from which a number is drawn.
struct NumberRange {
  std::uint64_t min = 0;
  std::uint64_t max = min;

  std::uint64_t drawn(const faults::RandomSource& random, std::string_view name) const {
    return random.number(name, min, max);
  }
};

/// A probability of 1 in `one_in`. 0 means never.
struct OneIn {
  std::uint64_t one_in = 0;

  bool occurs(const faults::RandomSource& random, std::string_view name) const {
    return one_in > 0 && random.one_in(one_in, name);
  }
};

/// A template for generated runs: their cluster size, the arrangement of their steps, and their load.
struct RunShape {
  enum class Steps : std::uint8_t {
    none,
    /// A chain is a few steps that mostly target one node, the focus. Each is timed relative to the previous
    /// one. One step of each chain, the lead, takes the generators of the `FaultCatalog` in turn.
    chains,
    bursts,  ///< Many rounds, each with a burst: closely timed steps of a few kinds. See deep_burst.hpp.
    pairs,   ///< Each round tests two basic steps, such as a pause and a kill, together. See pairs.hpp.
    /// One node is unreachable for far longer, or misses far more writes, than programs usually allow for.
    long_fault,
    /// A few writes with long pauses, under one fault on idle connections. Without such a fault, like
    /// `chains`.
    rare_writes,
  };
  enum class Load : std::uint8_t {
    /// Clients write until well after the last step. A program without a disk may lose earlier writes in a
    /// restart, so only those late writes can be checked.
    steady,
    /// A few writes, which end during or after the steps. A later write may repair a loss, or reveal it.
    few,
    many,        ///< Like `few`, but with up to `SearchLap::writes` writes.
    concurrent,  ///< Many clients each write at the same moment.
  };

  std::string_view name;
  std::uint64_t weight;                 ///< The frequency of this shape, relative to the others.
  std::uint64_t early_weight = weight;  ///< The weight during the first `SearchScale::early_runs` runs.
  Steps steps;
  Load load;
  /// The chance that a run of servers observes the cluster for the usual time after its faults. Otherwise it
  /// ends as soon as its cluster has converged.
  OneIn full_ending = {1};

  // The size of the cluster.
  NumberRange nodes;
  OneIn small = {};  ///< The chance of using `nodes.min`.
  OneIn large = {};  ///< The chance of raising the maximum to `SearchLap::nodes`.
  NodeId late = 0;   ///< The number of nodes that join late, if the program supports joins.

  // For `Steps::chains`.
  NumberRange rounds = {1};
  NumberRange chains = {1};  ///< The number of chains in a round.
  NumberRange steps_of_chain = {1, 3};
  /// The chance that the last round has a step after which findings are tolerated, such as a permanent death.
  OneIn ending = {1};
  /// The chance that a round's steps last at most `SearchLap::fault / SearchScale::short_part`.
  OneIn short_round = {};

  // For `Steps::bursts`.
  NumberRange steps_of_burst = {};
  NumberRange variety = {};  ///< The number of kinds of step in a burst.
  NumberRange turns = {};    ///< The approximate duration of all bursts, in units of `SearchScale::turn`.
  std::vector<Duration> tempos = {};  ///< The choices for a run's maximum step duration.

  // For `Steps::long_fault` and `Steps::rare_writes`: the fault's length, and the number of writes during it.
  NumberRange seconds = {};
  NumberRange writes = {};
};

/// One set of upper limits for generated runs, called a lap. A search moves to the next lap after a constant
/// number of runs, and later laps allow longer faults, more writes or more nodes.
struct SearchLap {
  Duration fault;
  Duration recovery_period;
  std::uint64_t writes;
  NodeId nodes;
  std::uint64_t budget = 0;  ///< The work limit of a run. If 0, the limit is derived from the run's length.
};

/// The shapes, sizes and times of the generated runs for one kind of program (servers or Maelstrom programs).
struct SearchScale {
  std::vector<RunShape> shapes;
  std::uint64_t early_runs = 0;
  std::vector<SearchLap> laps;  ///< The search cycles through these.
  Duration turn;  ///< The basic unit of time: about how long a node needs to restart and become useful again.

  /// The poll interval while a run waits for convergence (see `scenario::ClientConfig::recheck`). If it is
  /// set, the run has no minimum length beyond its steps.
  std::optional<Duration> recheck = {};

  // For rounds of chains. The pauses are the idle time before and after a round's steps.
  Duration pause_before = 0;
  Duration pause_after = 0;
  Duration short_part;  ///< A short round divides `SearchLap::fault` by this.
  /// A chain begins within the first 1/`start_part` of the round's maximum step duration.
  Duration start_part;
  /// The chance that a chain with a kill gets short steps, so that it falls within the start of the run, when
  /// clients write. Only a busy node can be killed between acknowledging a write and storing it.
  OneIn quick_kills = {};

  std::vector<std::string_view> topologies = {};  ///< The topologies to choose from. "" keeps the default.
};

const SearchScale& scale_of_servers();
const SearchScale& scale_of_maelstrom();

/// The shape and the limits of one run. Shapes rotate by weight instead of being drawn at random, so that
/// even a short search covers them.
struct ShapeTurn {
  const RunShape* shape;
  std::uint64_t count;  ///< The number of earlier runs with the same `RunShape::steps`.
  const SearchLap* lap;
};
ShapeTurn turn_of(const SearchScale& scale, std::uint64_t number_of_run);

/// The probabilities and weights that all shapes share. Each `OneIn` is the chance of what its comment
/// describes.
struct SharedOdds {
  /// This many runs at the start of a search omit the steps that crash many programs.
  std::uint64_t gentle_runs = 6;
  std::vector<DurationModel> latencies;

  OneIn side_services = {4};  ///< A run's steps also target nodes that are not cluster members.
  OneIn step_at_rest = {2};   ///< A run ends with an operator action whose completion time is checked.
  /// The number of such actions in a row. Only an action whose key `calm` says how long to wait before it can
  /// follow another.
  NumberRange steps_at_rest = {1, 4};

  // For any step.
  OneIn one_end = {3};      ///< A fault on messages is restricted to one sender, or to one receiver.
  OneIn one_traffic = {5};  ///< A fault on messages is restricted to one protocol or port.

  // For chains.
  OneIn generator_in_run = {
      2};  ///< A generator is included in the subset from which a run picks the non-lead steps of its chains.
  OneIn short_step = {3};
  OneIn short_after_join = {8};
  OneIn cut_after_join = {2};  ///< A step that follows a join cuts the new node off from others.
  OneIn other_node = {4};      ///< A step targets a random node instead of the chain's focus node.
  OneIn aims_at_write = {2};
  /// A chain that is aimed at a write begins just before it, instead of while it spreads.
  OneIn before_write = {2};

  // For the final steps of a run, such as a permanent death, after which some findings are tolerated.
  OneIn other_than_death = {4};  ///< The final step after bursts need not be a death.
  OneIn two_endings = {3};
  OneIn ending_on_first = {3};
  OneIn ending_on_focus = {2};
  OneIn death_alone = {2};  ///< The death is a single step, instead of part of a chain.
  OneIn ending_amid = {3};  ///< The final step falls within the last burst, instead of after it.
  OneIn no_companion = {3};
  OneIn aftermath = {2};
  OneIn aftermath_of_bursts = {4};

  // For bursts.
  OneIn keeps_focus = {2};  ///< All bursts of a run have the same focus node.
  OneIn keeps_kinds = {2};
  OneIn long_step = {2};
  OneIn concurrent = {3};   ///< A step follows the end of another within the time of a handshake.
  OneIn aims_at_any = {3};  ///< A step is timed relative to a random earlier step, instead of the latest.
  OneIn rival = {3};        ///< An operator action is raced by one on another node.
  OneIn same_action = {2};
  OneIn again = {6};  ///< The previous step repeats, on the same node.
  OneIn waits_for_line = {8};
  OneIn aftermath_waits_for_line = {2};

  OneIn prelude = {2};
  /// The step that leads up to a node going down is a pause, partition or drop on that node.
  OneIn impairs = {2};
  OneIn ends_before = {2};  ///< That impairment ends just before the node goes down, instead of just after.
  OneIn background = {3};   ///< A fault on messages or threads lasts for the whole burst.
  /// A burst is not followed by operator actions.
  OneIn no_actions = {4};
  OneIn actions_without_cut = {
      4};  ///< Those actions run without a partition that drops their first messages.
  NumberRange workers = {1, 4};
  /// The relative weights of a step's target: the focus node, its peer, or any node.
  std::uint64_t on_focus = 3;
  std::uint64_t on_peer = 1;
  std::uint64_t on_any = 1;

  // The weight of each effect in a burst. Effects that change a node's state or knowledge weigh most.
  std::vector<std::pair<scenario::Effect, std::uint64_t>> effects;
  /// Added to the weight of `Effect::requests` for each action that the program has.
  std::uint64_t each_action = 2;
  std::uint64_t other_effects = 2;
  std::uint64_t aftermaths = 2;
  /// A factor on the weight of generators that always target one protocol or port.
  std::uint64_t narrow_generators = 5;

  // For pairs.
  Duration max_pairs = 4;  ///< The maximum number of pairs in one run.
  /// The maximum length of a step, as a multiple of the failure detection time.
  Duration detections_of_pair = 3;
  /// Pairs are tested in a shuffled order. The position of a pair that is less likely to find a bug is
  /// multiplied by this.
  std::uint64_t delay_of_pair = 3;

  // For the load of Maelstrom programs.
  OneIn no_reads = {5};
  OneIn long_recovery_period = {5};  ///< A run gets a long recovery period. Applies from the fourth lap on.
};
const SharedOdds& odds();

}  // namespace hearsay::testgen
