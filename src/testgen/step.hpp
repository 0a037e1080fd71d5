#pragma once

// One step of a test case: a fault, an operator action, or the end of a round. Each kind of fault declares
// what its parameters mean, so this code knows no kind by name.

#include <optional>
#include <string>
#include <string_view>

#include "faults/kinds.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::testgen {

struct TestStep : scenario::Fault {
  const faults::Kind* declaration = nullptr;
  /// The generator that creates such steps in a search. Null if the kind has none.
  const faults::FaultGenerator* generator = nullptr;

  Duration later_by = 0;   ///< Each run delays the start by a random time up to this.
  Duration longer_by = 0;  ///< Each run extends the length by a random time up to this.

  /// Converts a scenario's fault to a step. Its generator is the one whose name is a prefix of the fault's
  /// name, or else the first generator of its kind.
  static TestStep of(scenario::Fault fault);

  Duration at() const { return window.at; }
  TestStep& set_at(Duration at);

  /// Returns how long the step lasts, or keeps its nodes down. Empty if its kind has no length, or if the
  /// length is infinite or random.
  std::optional<Duration> length() const;
  TestStep& set_length(Duration length);

  /// Returns the approximate time at which the step is over, including its repeats, in a cluster of size
  /// `nodes`.
  Duration end(NodeId nodes) const;

  /// Whether the step takes its nodes down permanently.
  bool is_death() const { return effect == scenario::Effect::stops && !traits().downtime; }

  TestStep& set(std::string_view parameter, scenario::Value value);
  scenario::Table table(Tick opens = 0) const;
};

/// Creates a step from `lines`, its parameters in TOML. `program` provides the roles that they may name.
/// Throws `InputError` if they are invalid.
TestStep step_of(std::string name, std::string_view kind, std::string_view lines, Duration at = 0,
                 std::optional<Duration> length = {}, const scenario::ProgramConfig& program = {});

}  // namespace hearsay::testgen
