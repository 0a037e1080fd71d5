#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/random_duration.hpp"
#include "base/time.hpp"
#include "scenario/selector.hpp"

namespace hearsay::scenario {

/// What the parameters of one fault mean. Its kind says that, so other modules need not know its keys. The
/// pointers lead into the fault.
struct FaultTraits {
  // Whom it hits.
  const Selector* nodes = nullptr;             ///< A fault on messages has none.
  std::span<const PartitionSides> sides = {};  ///< The fault cuts all links between the sides of each pair.
  bool is_one_way = false;                     ///< The cut spares the messages from the second side.

  // What it does to messages. A ramp takes the place of a value.
  std::optional<double> probability = {};
  const DurationModel* delay = nullptr;
  bool spares_requests = false;
  bool drops_responses = false;

  // How it takes nodes down.
  std::optional<DurationModel> downtime = {};  ///< It has none if the nodes stay down, or with a ramp.
  std::string_view downtime_key = {};
  std::optional<Duration> grace = {};  ///< The nodes are asked to leave, and have so long for that.
  bool wipes = false;
  bool moves = false;                    ///< The nodes come back at another address.
  const std::string* command = nullptr;  ///< The nodes run this from then on.

  // How it spreads over time.
  std::optional<Duration> gap = {};  ///< It takes one node after the other, with this pause between them.
  bool waits_for_ready = false;      ///< The pause begins only when the node is ready.
  bool strikes_at_random = false;    ///< It takes single nodes down at random times within its window.
  bool repeats_per_node = false;     ///< Each repetition of its window takes the next node.
};

}  // namespace hearsay::scenario
