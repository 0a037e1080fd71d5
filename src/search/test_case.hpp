#pragma once

// A test case is a scenario file as a plain value: a cluster, a load, and a list of steps.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::search {

using Value = decltype(scenario::Node::value);

/// One [[fault]]: a fault, an action, or the end of a round.
struct Step {
  std::string name;
  std::string kind;
  scenario::Table keys = {};  ///< all others

  /// Sets the keys that these lines of TOML have.
  Step& set(std::string_view lines);
  Step& set(const std::string& key, Duration time);

  /// Nothing if the key is absent, or is a range.
  std::optional<Duration> time(std::string_view key) const;
  Duration at() const { return time("at").value_or(0); }

  /// How long it lasts, or keeps its nodes down. Nothing if its kind has no length, or it has no end.
  std::optional<Duration> length() const;
  Step& set_length(Duration length);

  /// About when it has done all that it does in a cluster of this size.
  Duration end(NodeId nodes) const;

  scenario::Effect effect() const;
};

Step step_of(std::string name, std::string kind, std::string_view keys, Duration at,
             std::optional<Duration> length = {});

struct TestCase {
  std::uint64_t seed = 1;
  NodeId nodes = 5;
  std::uint64_t versions = 0;
  Duration interval = 0;
  std::vector<Step> steps = {};
  scenario::Table rest = {};  ///< all other keys of the file

  /// A model gets the world "sim".
  static TestCase of(const scenario::Scenario& scenario);
  std::string toml() const;
  bool operator==(const TestCase& other) const { return toml() == other.toml(); }

  // ---- Keys of `rest`. An empty section stands for the top of the file.

  TestCase& set(const std::string& section, const std::string& key, Value value);
  TestCase& set_text(const std::string& section, const std::string& key, std::string text);
  TestCase& set_time(const std::string& section, const std::string& key, Duration time);
  TestCase& erase(const std::string& section, std::string_view key);
  const scenario::Node* find(const std::string& section, std::string_view key) const;
  std::string text(const std::string& section, std::string_view key) const;
  std::optional<Duration> time(const std::string& section, std::string_view key) const;

  /// [nodes.knobs], and the value of [nodes.values] with a name; null: there is none.
  scenario::Table knobs() const;
  const scenario::Node* value_of(std::string_view name) const;
  TestCase& pin(const std::string& knob, const scenario::Node& choice);

  /// These take the place of all that the file has.
  TestCase& expect(const std::vector<scenario::Expectation>& expectations);

  /// Takes nodes away, and renumbers the others. Each side and each selector of a step keeps its first node,
  /// if there is room.
  TestCase& keep_nodes(NodeId count);

  Duration writes_end() const { return interval * static_cast<Duration>(versions); }
  Duration steps_end() const;
  bool has(scenario::Effect effect) const;
};

}  // namespace hearsay::search
