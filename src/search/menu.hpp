#pragma once

// What a search may draw for one program. The kinds of fault describe themselves; this picks those that fit.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "faults/kinds.hpp"
#include "measure/outcome.hpp"
#include "search/test_case.hpp"

namespace hearsay::search {

/// The ranges of one lap of the search, which has twelve runs.
struct Lap {
  Duration fault;
  Duration quiet;
  std::uint64_t writes;
  NodeId nodes;
  std::uint64_t budget = 0;  ///< steps of work; 0: it grows with the time of a run
};

/// The sizes and times of the runs for a kind of program.
struct Scale {
  std::vector<Lap> laps;  ///< the first follows the last
  NodeId least_nodes;
  std::uint64_t rounds;        ///< of a run, at most
  std::uint64_t chains;        ///< of steps in a round, at most
  Duration turn;               ///< what a node needs to come back, and to be of use again
  std::uint64_t marathons;     ///< one of so many runs has a very long fault, and one a very long backlog
  bool has_deep_runs = false;  ///< see generate.hpp
};

/// A way to draw a step.
struct Way {
  const faults::Kind* kind;
  const faults::Drawing* drawing;

  // The keys with which a step may hit only a part of the traffic.
  std::vector<std::string> ends = {};     ///< "from" and "to"
  std::vector<std::string> traffic = {};  ///< lines with a protocol or a port

  static Way named(std::string_view name);
  Step step(const faults::Draw& draw, const faults::Stage& stage, Duration at) const;
};

/// The way that a step was drawn in, by its name; else the first of its kind. Null if the kind has none.
const faults::Drawing* drawing_of(const Step& step);

/// Patterns for lines of the log that came only with a fault, by its effect.
using RareLines = std::map<scenario::Effect, std::vector<std::string>>;

struct Menu {
  TestCase blank;              ///< the program, without steps and writes
  scenario::Scenario program;  ///< the same, as it was read
  Scale scale;
  std::optional<NodeId> nodes;  ///< nothing: the search draws the number
  bool is_durable;
  std::uint64_t writes_one_in;  ///< of so many runs; 0: the program has no versions
  std::vector<Way> ways = {};
  RareLines rare_lines = {};
};

/// What a run without faults has shown. All is empty if there was none.
using Traffic = measure::Programs::Traffic;

/// Adds the ways that fit the program, and that [search] allows. `is_valid` says whether a test case loads.
void add_ways(Menu& menu, const Traffic& traffic, const std::function<bool(const TestCase&)>& is_valid);

}  // namespace hearsay::search
