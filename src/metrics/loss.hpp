#pragma once

// The measured loss of a result: how much of the traffic all faults together have dropped.

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "metrics/outcome.hpp"

namespace hearsay::metrics {

/// Names in `ProgramResult::stats` for the traffic that was exposed to faults, which excludes the recovery
/// periods. The first counts messages in the same way as `Outcome::messages`. The second counts the HTTP
/// requests between servers.
inline constexpr std::string_view kExposedMessages = "exposed_messages";
inline constexpr std::string_view kExposedRequests = "exposed_requests";

/// The name in `ProgramResult::stats` for the HTTP requests between servers that faults have dropped.
inline constexpr std::string_view kLostRequests = "lost_requests";

/// Names in `ProgramResult::stats` for IP fragments. `Outcome::messages` counts a fragmented datagram as one
/// message, so these count its additional fragments, and how many of those were lost.
inline constexpr std::string_view kFragments = "fragments";
inline constexpr std::string_view kLostFragments = "lost_fragments";

/// The name in `ProgramResult::stats` for all messages of one run. `Outcome::messages` of a merged result
/// only has their sum over the runs.
inline constexpr std::string_view kSentMessages = "sent_messages";

enum class LossUnit : std::uint8_t { messages, packets, requests };

struct Loss {
  std::uint64_t dropped = 0;
  /// Unknown for results of programs that were stored by release 0.7 or earlier.
  std::optional<std::uint64_t> sent = 0;

  /// Returns `dropped / sent`, or nothing if `sent` is 0 or unknown.
  std::optional<double> rate() const;
};

using Losses = std::map<LossUnit, Loss>;

/// Returns the loss in each unit that applies: packets for servers, and also requests if they speak HTTP/1;
/// messages for all other nodes.
Losses losses_of(const Outcome& outcome, bool of_servers);

void add(Losses& into, const Losses& more);

}  // namespace hearsay::metrics
