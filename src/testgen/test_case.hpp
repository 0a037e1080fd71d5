#pragma once

// A test case is a scenario file as a plain value: a cluster, a load, and a list of steps.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"
#include "testgen/shapes.hpp"
#include "testgen/step.hpp"

namespace hearsay::testgen {

inline constexpr DurationModel kFastLinks = {.low = kMillisecond, .high = 5 * kMillisecond};

struct Knob {
  std::string name;
  scenario::Array choices;                ///< the first is its default
  std::optional<std::size_t> group = {};  ///< the place of its group; nothing: it is one of all nodes
};

/// A pair of the catalog, with the names of its two steps in a test case.
struct DrawnPair {
  std::size_t place;
  std::string first;
  std::string second;
};

struct TestCase {
  std::uint64_t seed = 1;
  NodeId nodes = 5;
  std::uint64_t versions = 0;
  Duration interval = 0;
  std::vector<TestStep> steps = {};
  // Keys that the file has only if they are set here.
  std::optional<DurationModel> latency = {};
  std::optional<Duration> deadline = {};  ///< of a version
  std::optional<Duration> length = {};    ///< of the run, at least
  std::optional<Duration> recovery_period = {};
  std::optional<std::uint64_t> budget = {};
  std::optional<std::uint32_t> clients = {};
  bool is_timed = true;
  std::vector<scenario::Expectation> expectations = {};  ///< those that it writes

  scenario::Table rest = {};        ///< all other keys of the file
  Tick warmup = 0;                  ///< as `rest` has it
  const RunShape* shape = nullptr;  ///< in which a search has drawn it
  bool has_full_ending = true;      ///< in the search. Its file always has
  std::vector<DrawnPair> pairs = {};

  /// A model gets the world "sim".
  static TestCase of(const scenario::Scenario& scenario);
  std::string toml() const;
  bool operator==(const TestCase& other) const { return toml() == other.toml(); }

  // ---- Keys of `rest`. An empty section stands for the top of the file.

  TestCase& set(const std::string& section, const std::string& key, scenario::NodeValue value);
  TestCase& set_text(const std::string& section, const std::string& key, std::string text);
  TestCase& erase(const std::string& section, std::string_view key);
  const scenario::Node* find(const std::string& section, std::string_view key) const;
  /// Those of [nodes] and of its groups.
  std::vector<Knob> knobs() const;

  /// The value that pins a knob; null: there is none.
  const scenario::Node* choice_of(const Knob& knob) const;
  TestCase& pin(const Knob& knob, const scenario::Node& choice);

  Duration writes_end() const { return interval * static_cast<Duration>(versions); }
  Duration steps_end() const;
  bool has(scenario::Effect effect) const;
};

}  // namespace hearsay::testgen
