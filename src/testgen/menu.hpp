#pragma once

// What a search may draw for one program. The kinds of fault describe themselves; this picks those that fit.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "faults/kinds.hpp"
#include "metrics/outcome.hpp"
#include "testgen/shapes.hpp"
#include "testgen/test_case.hpp"

namespace hearsay::testgen {

/// A way to draw a step.
struct Way {
  const faults::Kind* kind;
  const faults::Drawing* drawing;

  // How a step may hit only a part of the traffic.
  struct Part {
    std::string protocol = {};
    std::uint16_t port = 0;

    friend bool operator==(const Part&, const Part&) = default;
    void narrow(Step& step) const {
      if (!protocol.empty()) step.protocol = protocol;
      if (port != 0) step.port = port;
    }
  };
  std::vector<scenario::Selector scenario::Fault::*> ends = {};  ///< senders and receivers
  std::vector<Part> traffic = {};

  static Way named(std::string_view name);
  Step step(const faults::Draw& draw, const faults::Stage& stage, Duration at) const;
};

/// One half of a pair: a fault on one node, a join, or an action.
struct SimpleStep {
  std::size_t way = 0;  ///< Its place in the menu.
  Way::Part part = {};
  std::string action = {};

  friend bool operator==(const SimpleStep&, const SimpleStep&) = default;
};

/// Two steps that a search should test together: see pairs.hpp.
struct Pair {
  /// When the second step comes: while the peers only suspect the first one, or just before or after its end.
  enum class Moment : std::uint8_t { suspected, before_end, after_end };

  SimpleStep first;
  SimpleStep second;
  bool is_on_peer;  ///< The second step hits another node.
  Moment moment;
};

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
  std::vector<Pair> pairs = {};
  std::optional<Duration> detection = {};  ///< The nodes have needed about so long to detect a kill.
};

/// What a run without faults has shown. All is empty if there was none.
using Traffic = metrics::Programs::Traffic;

/// Adds the ways that fit the program, and that [search] allows, and their pairs. `is_valid` says whether a
/// test case loads.
void add_ways(Menu& menu, const Traffic& traffic, const std::function<bool(const TestCase&)>& is_valid);

}  // namespace hearsay::testgen
