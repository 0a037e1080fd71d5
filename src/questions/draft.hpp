#pragma once

// A scenario as its file has it, to be changed key by key.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::questions {

/// It keeps the seed of the scenario. A model runs in the simulation.
class Draft {
 public:
  explicit Draft(const scenario::Scenario& scenario);

  std::string toml() const;

  /// Nothing if the draft is no valid scenario.
  std::optional<scenario::Scenario> scenario() const;

  /// `table` is the name of a section, or empty for the top.
  Draft& set(const std::string& table, const std::string& key, std::int64_t number);
  Draft& set(const std::string& table, const std::string& key, std::string text);
  Draft& erase(const std::string& table, const std::string& key);

  /// These take the place of all that the file has.
  Draft& expect(const std::vector<scenario::Expectation>& expectations);

  /// Takes nodes away, and renumbers the others. Each side and each selector of a fault keeps its first node,
  /// if there is room.
  Draft& keep_nodes(NodeId nodes, NodeId of);

  std::size_t faults() const;
  scenario::Table& fault(std::size_t index);
  Draft& erase_fault(std::size_t index);

  /// A time that a fault has under this key. Nothing if it has none, or a range.
  std::optional<Duration> time_of(std::size_t fault, const std::string& key) const;
  Draft& set_time(std::size_t fault, const std::string& key, Duration time);

 private:
  scenario::Table& section(const std::string& name);

  std::string file_;
  std::string command_;  // of the program, as the shell gets it
  scenario::Table tree_;
};

void put(scenario::Table& table, const std::string& key, decltype(scenario::Node::value) value);

}  // namespace hearsay::questions
