#pragma once

// Which traffic of servers a fault on messages hits: that follows from its kind, `protocol` and `port`.

#include <cstdint>
#include <vector>

#include "base/errors.hpp"
#include "base/message_batch.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

class TrafficFilter {
 public:
  explicit TrafficFilter(const scenario::Fault& rule);

  /// For batches of servers, and of a model if the aim is narrow. Its initiator counts as a client on TCP.
  bool takes(const MessageBatch& batch) const;

  /// Whether `protocol`, `port` or `opened_by` spare some traffic.
  bool is_narrow() const { return is_narrow_; }

  /// Whether it takes HTTP requests as a whole, and so spares the packets of their connections.
  bool takes_requests() const { return requests_; }

  /// Whether it decides on each fragment of a datagram. A fault with a limit counts whole datagrams.
  bool takes_fragments() const { return fragments_; }

 private:
  bool datagrams_ = false;
  bool fragments_ = false;
  bool packets_ = false;
  bool http_packets_ = false;
  bool requests_ = false;
  bool needs_bytes_ = false;
  bool is_narrow_;
  std::uint16_t port_;
};

/// Adds the faults that cannot apply to servers, or to one process, and those that need servers.
void check_aims(const scenario::Scenario& scenario, std::vector<InputProblem>& problems);

}  // namespace hearsay::faults
