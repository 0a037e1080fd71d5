#pragma once

// What a search may draw for one program. The kinds of fault describe themselves; this picks those that fit.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "faults/kinds.hpp"
#include "measure/outcome.hpp"
#include "search/shapes.hpp"
#include "search/test_case.hpp"

namespace hearsay::search {

/// A way to draw a step.
struct Way {
  const faults::Kind* kind;
  const faults::Drawing* drawing;

  // How a step may hit only a part of the traffic.
  struct Part {
    std::string protocol = {};
    std::uint16_t port = 0;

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
