#pragma once

// What a search may draw for one program. The kinds of fault describe themselves; this picks those that fit.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "testgen/shapes.hpp"
#include "testgen/test_case.hpp"

namespace hearsay::testgen {

/// A way to draw a step.
struct StepGenerator {
  const faults::Kind* kind;
  const faults::FaultGenerator* generator;

  // How a step may hit only a part of the traffic.
  struct Part {
    std::string protocol = {};
    std::uint16_t port = 0;

    friend bool operator==(const Part&, const Part&) = default;
    void narrow(TestStep& step) const {
      if (!protocol.empty()) step.protocol = protocol;
      if (port != 0) step.port = port;
    }
  };
  std::vector<scenario::Selector scenario::Fault::*> ends = {};  ///< senders and receivers
  std::vector<Part> traffic = {};

  static StepGenerator named(std::string_view name);
  TestStep step(const faults::RandomSource& random, const faults::GeneratorContext& context,
                Duration at) const;
};

/// One half of a pair: a fault on one node, a join, or an action.
struct SimpleStep {
  std::size_t step_generator = 0;  ///< Its place in the catalog.
  StepGenerator::Part part = {};
  std::string action = {};

  friend bool operator==(const SimpleStep&, const SimpleStep&) = default;
};

/// Two steps that a search should test together: see pairs.hpp.
struct StepPair {
  /// When the second step comes: while the peers only suspect the first one, or just before or after its end.
  enum class Moment : std::uint8_t { suspected, before_end, after_end };

  SimpleStep first;
  SimpleStep second;
  bool is_on_peer;  ///< The second step hits another node.
  Moment moment;
};

/// Patterns for lines of the log that came only with a fault, by its effect.
using RareLines = std::map<scenario::Effect, std::vector<std::string>>;

struct FaultCatalog {
  TestCase blank;              ///< the program, without steps and writes
  scenario::Scenario program;  ///< the same, as it was read
  SearchScale scale;
  std::optional<NodeId> nodes;  ///< nothing: the search draws the number
  bool is_durable;
  std::uint64_t writes_one_in;  ///< of so many runs; 0: the program has no versions
  std::vector<StepGenerator> generators = {};
  RareLines rare_lines = {};
  std::vector<StepPair> pairs = {};
  std::optional<Duration> detection = {};  ///< The nodes have needed about so long to detect a kill.
};

/// What a run without faults has shown. All is empty if there was none.
using FaultFreeTraffic = metrics::ProgramResult::Traffic;

/// Adds the ways that fit the program, and that [search] allows, and their pairs. `is_valid` says whether a
/// test case loads.
void add_step_generators(FaultCatalog& catalog, const FaultFreeTraffic& traffic,
                         const std::function<bool(const TestCase&)>& is_valid);

}  // namespace hearsay::testgen
