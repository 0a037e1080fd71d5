#pragma once

// Describes a kind of fault to the scenario reader.

#include <string>
#include <string_view>
#include <vector>

#include "base/parameter.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// An error in fault parameters that are valid individually, but conflict with each other.
struct ParameterConflict {
  std::string_view key;  ///< The parameter at which to report it. Empty for the fault as a whole.
  std::string why;       ///< The message, which follows `"behind" in fault "late" ` or `fault "late" `.
  std::string allowed;   ///< A description of what would be valid.
};

/// What the reader needs to know about a fault kind to validate a [[fault]] of that kind.
struct FaultKind {
  Declaration declaration;
  /// Whether the fault acts on messages. A fault on nodes has a parameter `nodes` instead of `from` and `to`.
  bool on_messages;
  /// Whether the fault takes `for` and `until`. An instantaneous fault takes only `at` and `every`.
  bool lasting;
  /// For a fault on messages: whether it takes `from` and `to`, rather than `between`.
  bool on_links = true;
  std::vector<std::string_view> ramps = {};  ///< The share and duration parameters that `ramp` can vary.

  /// Returns the conflicts in a fault whose keys are valid individually. Null if the kind can have none.
  std::vector<ParameterConflict> (*check)(const Fault& fault) = nullptr;

  Effect effect = Effect::drops;
  bool is_uniform = false;  ///< Whether each message is treated alike, independently of earlier messages.

  /// A key that makes a fault of a `lasting` kind instantaneous, and the effect that the fault then has. The
  /// key is empty if the kind has none.
  std::string_view momentary_with = {};
  Effect momentary_effect = Effect::drops;

  /// Computes `Fault::changes_cluster`. Null means false.
  bool (*changes_cluster)(const Fault& fault) = nullptr;

  /// Derives the traits from a fault's parameters. It must tolerate missing parameters, because it is also
  /// called for invalid faults.
  FaultTraits (*traits)(const Fault& fault) = nullptr;

  std::string_view name() const { return declaration.name; }
};

/// A helper for `FaultKind::check`. Returns a conflict unless exactly one of `parameters` is set, as a value
/// or as a ramp.
std::vector<ParameterConflict> exactly_one_of(const Fault& fault,
                                              const std::vector<std::string_view>& parameters);

}  // namespace hearsay::scenario
