#pragma once

// Decides which traffic of servers a message fault may hit. That follows from the fault's kind, and from its
// keys `protocol` and `port`.

#include <cstdint>
#include <vector>

#include "base/errors.hpp"
#include "base/message_batch.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

class TrafficFilter {
 public:
  explicit TrafficFilter(const scenario::Fault& rule);

  /// Whether the fault applies to the batch. Call this for the traffic of servers, and for the traffic of
  /// built-in nodes if `is_narrow`. The initiator's messages count as TCP traffic.
  bool takes(const MessageBatch& batch) const;

  /// Whether the keys `protocol`, `port` or `opened_by` exclude some traffic from the fault.
  bool is_narrow() const { return is_narrow_; }

  /// Whether the fault acts on whole HTTP requests, and not on the packets of their connections.
  bool takes_requests() const { return requests_; }

  /// Whether the fault acts on the packets of TCP connections that do not carry HTTP.
  bool takes_packets() const { return packets_; }

  /// Whether the fault decides separately for each IP fragment of a datagram. A fault with a `limit` does
  /// not, because its limit counts whole datagrams.
  bool takes_fragments() const { return fragments_; }

 private:
  bool datagrams_ = false;
  bool fragments_ = false;
  bool packets_ = false;
  bool http_packets_ = false;
  bool requests_ = false;
  /// Whether the fault ignores TCP packets that have no payload.
  bool needs_bytes_ = false;
  bool is_narrow_;
  std::uint16_t port_;
};

/// Validates the keys that select traffic: `protocol`, `port` and `opened_by`. Adds a problem for each value
/// that does not suit the fault's kind, and for each key that needs servers in a scenario without them. If
/// all nodes run in one process (`one_process`), also adds one for each fault that cannot work there.
void check_traffic_filters(const scenario::Scenario& scenario, std::vector<InputProblem>& problems);

}  // namespace hearsay::faults
