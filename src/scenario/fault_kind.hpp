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
  /// Whether the fault lasts for a time, and so takes `for` and `until`. Otherwise it is *momentary*: it acts
  /// at one instant, and takes only `at` and `every`.
  bool lasting;
  /// For a fault on messages: whether it takes `from` and `to`, rather than `between`.
  bool on_links = true;
  /// The parameters that the key `ramp` can change gradually while the fault is active. Each is a fraction or
  /// a duration.
  std::vector<std::string_view> ramps = {};

  /// Returns the conflicts in a fault whose keys are valid individually. Null if the kind can have none.
  std::vector<ParameterConflict> (*check)(const Fault& fault) = nullptr;

  Effect effect = Effect::drops;
  bool is_uniform = false;  ///< Whether each message is treated alike, independently of earlier messages.

  /// A key that makes a fault of a `lasting` kind momentary, and the effect that the fault then has. The key
  /// is empty if the kind has none.
  std::string_view momentary_with = {};
  Effect momentary_effect = Effect::drops;

  /// Returns whether `fault` changes the cluster more than a plain kill, a pause or a clock fault does, as a
  /// join does. The result is stored in `Fault::changes_cluster`. Null means false.
  bool (*changes_cluster)(const Fault& fault) = nullptr;

  /// Derives the traits from a fault's parameters. It must tolerate missing parameters, because it is also
  /// called for invalid faults.
  FaultTraits (*traits)(const Fault& fault) = nullptr;

  std::string_view name() const { return declaration.name; }
};

/// A helper for `FaultKind::check`. Returns a conflict unless exactly one of `parameters` is set, either
/// directly or through the fault's key `ramp`.
std::vector<ParameterConflict> exactly_one_of(const Fault& fault,
                                              const std::vector<std::string_view>& parameters);

}  // namespace hearsay::scenario
