#pragma once

// Describes a kind of fault to the scenario reader.

#include <string>
#include <string_view>
#include <vector>

#include "base/parameter.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// An error in parameters that are right one by one, but do not fit together.
struct ParameterConflict {
  std::string_view key;  ///< the parameter to blame; empty: the fault as a whole
  std::string why;       ///< follows `"behind" in fault "late" ` or `fault "late" `
  std::string allowed;   ///< what would be right
};

/// What the reader must know of a fault kind to accept a [[fault]] of it.
struct FaultKind {
  Declaration declaration;
  bool on_messages;      ///< takes `from` and `to`; a fault on nodes has a parameter `nodes` instead
  bool lasting;          ///< takes `for` and `until`; one that acts at one moment takes only `at` and `every`
  bool on_links = true;  ///< false: this fault on messages takes sides, not `from` and `to`
  std::vector<std::string_view> ramps = {};  ///< its shares and durations that take a `ramp`

  /// Finds errors in a fault of this kind whose keys are right one by one; null: there can be none.
  std::vector<ParameterConflict> (*check)(const Fault& fault) = nullptr;

  Effect effect = Effect::drops;
  bool is_uniform = false;  ///< it treats each message alike, whatever it did to earlier ones

  /// A fault of a lasting kind that has this key acts at one moment instead, with this effect.
  std::string_view momentary_with = {};
  Effect momentary_effect = Effect::drops;

  /// See Fault::changes_cluster; null: no fault of this kind does.
  bool (*changes_cluster)(const Fault& fault) = nullptr;

  /// Says what the parameters of a fault mean. A fault with an error may lack some of them.
  FaultTraits (*traits)(const Fault& fault) = nullptr;

  std::string_view name() const { return declaration.name; }
};

/// For `check`: finds an error unless exactly one of `parameters` is there, as a value or as a ramp.
std::vector<ParameterConflict> exactly_one_of(const Fault& fault,
                                              const std::vector<std::string_view>& parameters);

}  // namespace hearsay::scenario
