#pragma once

// A test case is a scenario file as an editable value: a cluster, a load, and a list of steps.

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

/// A configurable value of the program, with the choices from which a search picks.
struct Knob {
  std::string name;
  scenario::Array choices;  ///< The possible values. The first is the default.
  /// The index of the `[[nodes.group]]` that declares the knob. Empty if it applies to all nodes.
  std::optional<std::size_t> group = {};
};

/// Two steps that a test case has in order to test their combination: the index of that combination in
/// `FaultCatalog::pairs`, and the names of the two steps.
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
  // Optional keys, which `toml` writes only if they are set.
  std::optional<DurationModel> latency = {};
  std::optional<Duration> deadline = {};  ///< The commit deadline of each write.
  std::optional<Duration> length = {};    ///< The minimum length of the run.
  std::optional<Duration> recovery_period = {};
  std::optional<std::uint64_t> budget = {};
  std::optional<std::uint32_t> clients = {};
  bool is_timed = true;
  std::vector<scenario::Expectation> expectations = {};  ///< The explicit expectations, without the defaults.

  scenario::Table rest = {};        ///< All other keys of the scenario file.
  Tick warmup = 0;                  ///< A copy of `run.warmup` in `rest`.
  const RunShape* shape = nullptr;  ///< The template from which a search generated it, or null.
  /// If false, a search may end this run as soon as the cluster has converged. A run of the saved file never
  /// ends early in that way.
  bool has_full_ending = true;
  std::vector<DrawnPair> pairs = {};

  /// Converts a scenario to a test case. A scenario of built-in nodes is moved to the world `sim`.
  static TestCase of(const scenario::Scenario& scenario);
  std::string toml() const;
  bool operator==(const TestCase& other) const { return toml() == other.toml(); }

  // ---- Access to the keys in `rest`. An empty `section` means the top level of the file.

  TestCase& set(const std::string& section, const std::string& key, scenario::NodeValue value);
  TestCase& set_text(const std::string& section, const std::string& key, std::string text);
  TestCase& erase(const std::string& section, std::string_view key);
  const scenario::Node* find(const std::string& section, std::string_view key) const;
  /// Returns the knobs of `[nodes]` and of its groups.
  std::vector<Knob> knobs() const;

  /// Returns the value to which a knob is pinned, or null if it is not pinned.
  const scenario::Node* choice_of(const Knob& knob) const;
  TestCase& pin(const Knob& knob, const scenario::Node& choice);

  Duration writes_end() const { return interval * static_cast<Duration>(versions); }
  Duration steps_end() const;
  bool has(scenario::Effect effect) const;
};

}  // namespace hearsay::testgen
