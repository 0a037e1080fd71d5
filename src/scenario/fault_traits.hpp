#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/random_duration.hpp"
#include "base/time.hpp"
#include "scenario/selector.hpp"

namespace hearsay::scenario {

/// A kind-independent summary of one fault's parameters. The fault's kind computes it, so that other modules
/// need not know the kind's keys. The pointers and views refer into the `Fault`.
struct FaultTraits {
  // The targets of the fault.
  const Selector* nodes = nullptr;             ///< The affected nodes. Null for a fault on messages.
  std::span<const PartitionSides> sides = {};  ///< The pairs of sides between which all links are cut.
  bool is_one_way = false;                     ///< Whether only messages from side `a` to side `b` are cut.

  // The effect on messages. A parameter that the key `ramp` changes over time has no value here.
  std::optional<double> probability = {};
  const DurationModel* delay = nullptr;
  /// Whether a further key, such as `larger_than`, exempts some messages from a kind that is otherwise
  /// uniform.
  bool is_selective = false;
  bool spares_requests = false;
  bool drops_responses = false;
  bool forgets_connections = false;  ///< Whether TCP connections stay broken after the fault has ended.

  bool fails_calls = false;  ///< Whether system calls of the nodes get errors.

  // How the fault takes nodes down.
  /// The time until a node restarts. Not set if the nodes stay down, or if the time is ramped.
  std::optional<DurationModel> downtime = {};
  /// The name of the parameter that holds `downtime`. It must be a `ParameterType::duration_range` parameter,
  /// because stretch.cpp overwrites it with a `DurationModel`.
  std::string_view downtime_key = {};
  std::optional<Duration> grace = {};  ///< The time that nodes get to shut down gracefully, if any.
  bool wipes = false;
  bool moves = false;                    ///< Whether nodes restart at a new address.
  const std::string* command = nullptr;  ///< The command that nodes run after the restart, as in an upgrade.

  // How the fault is distributed over time.
  /// For a fault that takes nodes down one after the other, the pause between one node and the next.
  std::optional<Duration> gap = {};
  bool waits_for_ready = false;    ///< Whether `gap` starts only when the previous node is ready.
  bool strikes_at_random = false;  ///< Whether single nodes go down at random times in the window.
  bool repeats_per_node = false;   ///< Whether each repetition of the window affects the next node.
};

}  // namespace hearsay::scenario
