#pragma once

// The shapes of the runs of a search, and its odds, as data. generate.cpp and deep_burst.cpp have no numbers
// of their own to tune.

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "faults/fault_generator.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::testgen {

/// Both ends are included.
struct NumberRange {
  std::uint64_t min = 0;
  std::uint64_t max = min;

  std::uint64_t drawn(const faults::RandomSource& random, std::string_view name) const {
    return random.number(name, min, max);
  }
};

/// A chance of one in so many; 0: never.
struct OneIn {
  std::uint64_t one_in = 0;

  bool comes(const faults::RandomSource& random, std::string_view name) const {
    return one_in > 0 && random.one_in(one_in, name);
  }
};

/// A sort of run.
struct RunShape {
  enum class Steps : std::uint8_t {
    none,
    chains,      ///< a few steps around one node, each aimed at the one before. They take turns through the
                 ///< catalog
    bursts,      ///< many rounds with a few kinds of step: see deep_burst.hpp
    pairs,       ///< Each round has the next untried pair of simple steps: see pairs.hpp.
    long_fault,  ///< one node is away for far longer, or misses far more, than anybody has planned for
  };
  enum class Load : std::uint8_t {
    steady,  ///< clients write until well after the last step: without a disk, only those versions count
    few,   ///< the writes end during the steps, or after them: a later write may repair a loss, or reveal it
    many,  ///< the same with as many writes as the lap allows
    concurrent,  ///< each of many clients writes at the same moment
  };

  std::string_view name;
  std::uint64_t weight;                 ///< how often it comes, against the other shapes
  std::uint64_t early_weight = weight;  ///< the same among the first runs
  Steps steps;
  Load load;
  OneIn full_ending = {1};  ///< else a run of servers ends as soon as its cluster has settled

  // The cluster.
  NumberRange nodes;
  OneIn small = {};  ///< it has the least nodes
  OneIn large = {};  ///< the most nodes are those of the lap
  NodeId late = 0;   ///< so many of them join late, if the program allows that

  // Of chains.
  NumberRange rounds = {1};
  NumberRange chains = {1};  ///< in a round
  NumberRange steps_of_chain = {1, 3};
  OneIn ending = {1};      ///< the last round has a step that gives an excuse
  OneIn short_round = {};  ///< its steps last only a part of the lap's longest fault

  // Of bursts.
  NumberRange steps_of_burst = {};
  NumberRange variety = {};           ///< how many kinds of step a burst has
  NumberRange turns = {};             ///< all bursts together take about so many turns of a node
  std::vector<Duration> tempos = {};  ///< the longest step of a run is one of these

  // Of a long fault.
  NumberRange seconds = {};
  NumberRange writes = {};
};

/// The limits of the runs grow as a search goes on. Each lap has the same number of runs.
struct SearchLap {
  Duration fault;
  Duration recovery_period;
  std::uint64_t writes;
  NodeId nodes;
  std::uint64_t budget = 0;  ///< steps of work; 0: it grows with the time of a run
};

/// The shapes, sizes and times of the runs for a kind of program.
struct SearchScale {
  std::vector<RunShape> shapes;
  std::uint64_t early_runs = 0;
  std::vector<SearchLap> laps;  ///< the first follows the last
  Duration turn;                ///< what a node needs to come back, and to be of use again

  std::optional<Duration> recheck =
      {};  ///< see scenario::ClientConfig. With it, a run lasts no longer than its steps

  // Of rounds with chains.
  Duration pause_before = 0;
  Duration pause_after = 0;
  Duration short_part;     ///< a short round divides the longest fault by this
  Duration start_part;     ///< chains begin within this part of their longest step
  OneIn quick_kills = {};  ///< a kill falls between an answer and a write to disk only if nodes are busy

  std::vector<std::string_view> topologies = {};  ///< "" leaves the default
};

const SearchScale& scale_of_servers();
const SearchScale& scale_of_maelstrom();

/// Which shape a run has. The shapes take turns by their weights, so a short search has each.
struct ShapeTurn {
  const RunShape* shape;
  std::uint64_t count;  ///< of the earlier runs with the same sort of steps
  const SearchLap* lap;
};
ShapeTurn turn_of(const SearchScale& scale, std::uint64_t number_of_run);

/// The odds that all shapes share.
struct SharedOdds {
  std::uint64_t gentle_runs = 6;  ///< the first ones have no step that crashes many programs
  std::vector<DurationModel> latencies;

  OneIn side_services = {4};           ///< The steps of a run also aim at nodes that are no members.
  OneIn step_at_rest = {2};            ///< a run ends with an action whose time is judged
  NumberRange steps_at_rest = {1, 4};  ///< So many follow each other, if their actions set `calm`.

  // Of a step.
  OneIn one_end = {3};      ///< a fault on messages hits only one sender, or one receiver
  OneIn one_traffic = {5};  ///< or only one protocol or port

  // Of a chain.
  OneIn generator_in_run = {
      2};  ///< a way is among those that a run uses beside the first steps of its chains
  OneIn short_step = {3};
  OneIn short_after_join = {8};
  OneIn cut_after_join = {2};  ///< a step after a join parts the new node from others
  OneIn other_node = {4};      ///< a step is not about the node of its chain
  OneIn aims_at_write = {2};
  OneIn before_write = {2};  ///< else it begins while the write spreads

  // Of the steps that end a run, since they give an excuse.
  OneIn other_than_death = {4};  ///< after bursts
  OneIn two_endings = {3};
  OneIn ending_on_first = {3};
  OneIn ending_on_focus = {2};
  OneIn death_alone = {2};  ///< else it is part of a chain
  OneIn ending_amid = {3};  ///< the last burst
  OneIn no_companion = {3};
  OneIn aftermath = {2};
  OneIn aftermath_of_bursts = {4};

  // Of bursts.
  OneIn keeps_focus = {2};  ///< all bursts of a run are about the same node
  OneIn keeps_kinds = {2};
  OneIn long_step = {2};
  OneIn concurrent = {3};   ///< a step follows another one within an exchange
  OneIn aims_at_any = {3};  ///< of the earlier steps; else at the last one
  OneIn rival = {3};        ///< another node gets an action at the same time
  OneIn same_action = {2};
  OneIn again = {6};  ///< a step comes again, on the same node
  OneIn waits_for_line = {8};
  OneIn aftermath_waits_for_line = {2};

  OneIn prelude = {2};
  OneIn impairs = {2};      ///< as a prelude, the node is frozen, cut off or deaf until it goes down
  OneIn ends_before = {2};  ///< that ends just before it does, else just after
  OneIn background = {3};   ///< a fault on messages or threads lasts for the whole burst
  OneIn no_work = {4};
  OneIn work_is_heard = {4};  ///< else a cut takes its first news
  NumberRange workers = {1, 4};
  std::uint64_t on_focus = 3;  ///< against `on_peer` and `on_any`
  std::uint64_t on_peer = 1;
  std::uint64_t on_any = 1;

  // How often a burst has steps of an effect. Those that change what a node knows or is count most.
  std::vector<std::pair<scenario::Effect, std::uint64_t>> effects;
  std::uint64_t each_action = 2;  ///< adds to the weight of actions
  std::uint64_t other_effects = 2;
  std::uint64_t aftermaths = 2;
  std::uint64_t narrow_generators = 5;  ///< multiplies their weight

  // Of pairs.
  Duration max_pairs = 4;           ///< The limit for one run.
  Duration detections_of_pair = 3;  ///< A step lasts up to so many times as long as the detection of a kill.
  std::uint64_t delay_of_pair = 3;  ///< A less promising pair comes so many times later, on average.

  // Of the load of Maelstrom programs.
  OneIn no_reads = {5};
  OneIn long_recovery_period = {5};  ///< from the fourth lap on
};
const SharedOdds& odds();

}  // namespace hearsay::testgen
