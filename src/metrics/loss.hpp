#pragma once

// The measured loss of a result: how much of the traffic all faults together have dropped.

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "metrics/outcome.hpp"

namespace hearsay::metrics {

/// A run of programs has these statistics. They count the traffic outside of its recovery periods, in which
/// no fault acts. The first counts as the commit counter does. The second counts the HTTP requests between
/// servers.
inline constexpr std::string_view kExposedMessages = "exposed_messages";
inline constexpr std::string_view kExposedRequests = "exposed_requests";

/// The commit counter counts a datagram once. These statistics count its further fragments, and those of them
/// that were lost.
inline constexpr std::string_view kFragments = "fragments";
inline constexpr std::string_view kLostFragments = "lost_fragments";

/// This statistic counts all messages of a run of programs, which a merged result has only as a sum.
inline constexpr std::string_view kSentMessages = "sent_messages";

enum class LossUnit : std::uint8_t { messages, packets, requests };

struct Loss {
  std::uint64_t dropped = 0;
  std::optional<std::uint64_t> sent = 0;  ///< Stores of release 0.7 and earlier lack it for programs.

  /// Returns nothing if nothing was sent, or if that number is unknown.
  std::optional<double> rate() const;
};

using Losses = std::map<LossUnit, Loss>;

/// Servers lose packets, and also requests if they speak HTTP/1. All other nodes lose messages.
Losses losses_of(const Outcome& outcome, bool of_servers);

void add(Losses& into, const Losses& more);

}  // namespace hearsay::metrics
