#pragma once

// A test case while the generator draws it.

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
  NodeId members = 0;     ///< that have joined so far
  Duration exchange = 0;  ///< about as long as a handshake takes
  std::map<std::string, int> names = {};

  faults::GeneratorContext stage(NodeId focus, Duration length) const;

  /// Returns the nodes that have joined, in a random order. Most runs leave out the side services.
  std::vector<NodeId> shuffled(const faults::RandomSource& random) const;
  NodeId any_node(const faults::RandomSource& random, std::string_view name) const {
    return any_of(targets(), random, name);
  }
  std::vector<NodeId> targets() const;

  /// A step of this way. A fault on messages may hit only one node, one link, one protocol or one port.
  static TestStep narrowed(const StepGenerator& generator, const faults::RandomSource& random,
                           const faults::GeneratorContext& context, Duration at);

  /// A drawn step may find nothing to hit. The second step of a way gets a number.
  void add(TestStep step);
};

}  // namespace hearsay::testgen
