#pragma once

// The catalog of the steps that a search may generate for one program. Each kind of fault declares
// generators, which produce random steps of that kind. `add_step_generators` selects those that suit the
// program.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "testgen/shapes.hpp"
#include "testgen/test_case.hpp"

namespace hearsay::testgen {

/// A fault generator, together with the ways in which its steps can be restricted for this program.
struct StepGenerator {
  const faults::Kind* kind;
  const faults::FaultGenerator* generator;

  // A subset of the traffic to which a step can be restricted. An empty protocol or port 0 means any.
  struct Part {
    std::string protocol = {};
    std::uint16_t port = 0;

    friend bool operator==(const Part&, const Part&) = default;
    void narrow(TestStep& step) const {
      if (!protocol.empty()) step.protocol = protocol;
      if (port != 0) step.port = port;
    }
  };
  /// The selectors (`from`, `to`) that may be set to a single node.
  std::vector<scenario::Selector scenario::Fault::*> ends = {};
  std::vector<Part> traffic = {};

  static StepGenerator named(std::string_view name);
  TestStep step(const faults::RandomSource& random, const faults::GeneratorContext& context,
                Duration at) const;
};

/// One half of a `StepPair`: a fault on one node, a join, or an operator action.
struct SimpleStep {
  std::size_t step_generator = 0;  ///< The index in `FaultCatalog::generators`.
  StepGenerator::Part part = {};
  std::string action = {};

  friend bool operator==(const SimpleStep&, const SimpleStep&) = default;
};

/// Two steps that a search should test together. See pairs.hpp.
struct StepPair {
  /// When the second step begins: while the peers suspect the first step's node but have not yet declared it
  /// dead, just before the first step ends, or just after it ends.
  enum class Moment : std::uint8_t { suspected, before_end, after_end };

  SimpleStep first;
  SimpleStep second;
  bool is_on_peer;  ///< Whether the second step targets a different node than the first.
  Moment moment;
};

/// Patterns for log lines that appeared under a fault but not in the fault-free run, by the fault's effect.
using RareLines = std::map<scenario::Effect, std::vector<std::string>>;

struct FaultCatalog {
  TestCase blank;              ///< A test case for the program, without steps or writes.
  scenario::Scenario program;  ///< The program's parsed description.
  SearchScale scale;
  std::optional<NodeId> nodes;  ///< A fixed cluster size. If empty, each run picks one.
  bool is_durable;
  std::uint64_t writes_one_in;  ///< One run in this many has writes. 0 if the program takes no writes.
  std::vector<StepGenerator> generators = {};
  RareLines rare_lines = {};
  std::vector<StepPair> pairs = {};
  std::optional<Duration> detection = {};  ///< The measured time that the nodes need to detect a killed node.
};

/// The traffic observed in the fault-free run. It is empty if there was no such run.
using FaultFreeTraffic = metrics::ProgramResult::Traffic;

/// Adds to `catalog` the step generators that suit the program and that its `[search]` section allows, and
/// the pairs of their steps. `is_valid` returns whether a test case loads as a scenario.
void add_step_generators(FaultCatalog& catalog, const FaultFreeTraffic& traffic,
                         const std::function<bool(const TestCase&)>& is_valid);

}  // namespace hearsay::testgen
