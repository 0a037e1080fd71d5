#pragma once

// One step of a test case: a fault, an action, or the end of a round. Its kind declares what its parameters
// mean, so no code here knows a kind by name.

#include <optional>
#include <string>
#include <string_view>

#include "faults/kinds.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::testgen {

struct TestStep : scenario::Fault {
  const faults::Kind* declaration = nullptr;
  const faults::FaultGenerator* generator =
      nullptr;  ///< the way in which a search draws such a step; null: it draws none

  Duration later_by = 0;   ///< Each run draws a start that is up to so much later.
  Duration longer_by = 0;  ///< Each run draws a length that is up to so much longer.

  /// A fault of a scenario. Its generator is the one that its name begins with, or else the first of its
  /// kind.
  static TestStep of(scenario::Fault fault);

  Duration at() const { return window.at; }
  TestStep& set_at(Duration at);

  /// How long it lasts, or keeps its nodes down. Nothing if its kind has no length, or it has no fixed end.
  std::optional<Duration> length() const;
  TestStep& set_length(Duration length);

  /// About when it has done all that it does in a cluster of this size.
  Duration end(NodeId nodes) const;

  /// Whether its nodes stay down.
  bool is_death() const { return effect == scenario::Effect::stops && !traits().downtime; }

  TestStep& set(std::string_view parameter, scenario::Value value);
  scenario::Table table(Tick opens = 0) const;
};

/// Reads a step whose parameters are these lines of TOML. `program` has the roles that they may name. Throws
/// InputError.
TestStep step_of(std::string name, std::string_view kind, std::string_view lines, Duration at = 0,
                 std::optional<Duration> length = {}, const scenario::ProgramConfig& program = {});

}  // namespace hearsay::testgen
