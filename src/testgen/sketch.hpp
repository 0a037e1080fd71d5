#pragma once

// A test case while the generator draws it.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "testgen/menu.hpp"

namespace hearsay::testgen {

using Ways = std::vector<const Way*>;

template <typename T>
const T& any_of(const std::vector<T>& all, const faults::Draw& draw, std::string_view name) {
  return all[draw.number(name, 0, all.size() - 1)];
}

struct Sketch {
  const Menu& menu;
  TestCase test;
  NodeId members = 0;     ///< that have joined so far
  Duration exchange = 0;  ///< about as long as a handshake takes
  std::map<std::string, int> names = {};

  faults::Stage stage(NodeId focus, Duration length) const;

  /// Returns the nodes that have joined, in a random order. Most runs leave out the side services.
  std::vector<NodeId> shuffled(const faults::Draw& draw) const;
  NodeId any_node(const faults::Draw& draw, std::string_view name) const {
    return any_of(targets(), draw, name);
  }
  std::vector<NodeId> targets() const;

  /// A step of this way. A fault on messages may hit only one node, one link, one protocol or one port.
  static Step narrowed(const Way& way, const faults::Draw& draw, const faults::Stage& stage, Duration at);

  /// A drawn step may find nothing to hit. The second step of a way gets a number.
  void add(Step step);
};

}  // namespace hearsay::testgen
