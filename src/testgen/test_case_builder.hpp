#pragma once

// A test case under construction, with the state that the parts of the generator share.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "testgen/fault_catalog.hpp"

namespace hearsay::testgen {

using StepGenerators = std::vector<const StepGenerator*>;

template <typename T>
const T& any_of(const std::vector<T>& all, const faults::RandomSource& random, std::string_view name) {
  return all[random.number(name, 0, all.size() - 1)];
}

struct TestCaseBuilder {
  const FaultCatalog& catalog;
  TestCase test;
  NodeId members = 0;     ///< The number of nodes that have joined so far.
  Duration exchange = 0;  ///< The approximate duration of a handshake between two nodes.
  std::map<std::string, int> names = {};

  /// Returns the context for generating a step of this length that targets `focus`.
  faults::GeneratorContext context_for(NodeId focus, Duration length) const;

  /// Returns the nodes that have joined, in a random order. In most runs it omits side services (nodes that
  /// are not cluster members).
  std::vector<NodeId> shuffled(const faults::RandomSource& random) const;
  NodeId any_node(const faults::RandomSource& random, std::string_view name) const {
    return any_of(targets(), random, name);
  }
  std::vector<NodeId> targets() const;

  /// Generates a step. A fault on messages may be randomly restricted to one node, link, protocol or port.
  static TestStep narrowed(const StepGenerator& generator, const faults::RandomSource& random,
                           const faults::GeneratorContext& context, Duration at);

  /// Appends a step with `is_optional` set, so that the run can pass even if the step hits nothing, as a
  /// random one may. A repeated name gets a number as its suffix.
  void add(TestStep step);
};

}  // namespace hearsay::testgen
