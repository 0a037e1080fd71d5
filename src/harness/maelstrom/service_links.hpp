#pragma once

// Carries requests from nodes to Maelstrom's services, and the replies back. Both directions have the
// network's latency, and preserve message order, as a connection does. Faults never drop, duplicate or delay
// these messages.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "base/random.hpp"
#include "base/random_duration.hpp"
#include "harness/maelstrom/protocol.hpp"
#include "harness/maelstrom/services.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

class ServiceLinks {
 public:
  /// Called for each message as it is sent. `takes` is its latency.
  using Left =
      std::function<void(const std::string& from, const std::string& to, const Json& body, Duration takes)>;

  /// `services` must outlive this object. `left` may be empty.
  ServiceLinks(const scenario::Scenario& scenario, Services& services, Left left)
      : services_(services),
        left_(std::move(left)),
        latency_(scenario.network.latency.value_or(DurationModel{})),
        key_(scenario.seed, "latency of services") {}

  void send(NodeId node, std::string service, Json body, Tick now) {
    leave({node, std::move(service), std::move(body)}, now);
  }

  /// When the next message arrives; kNever if none is in flight.
  Tick next() const { return in_flight_.empty() ? kNever : in_flight_.begin()->first; }

  /// Lets the services handle the requests that have arrived, and calls `give(service, node, body)` for each
  /// reply that has arrived.
  void deliver(Tick now, const auto& give) {
    while (next() <= now) {
      Call call = std::move(in_flight_.extract(in_flight_.begin()).mapped());
      if (call.is_response) {
        if (call.is_wanted) give(call.service, call.node, call.body);
        continue;
      }
      call.body = services_.answer(call.service, call.node, call.body);
      call.is_response = true;
      leave(std::move(call), now);
    }
  }

  /// Call this when a node goes down. Its requests in flight still reach the service, but the replies are
  /// discarded, so that its next incarnation does not get them.
  void forget(NodeId node) {
    for (auto& [at, call] : in_flight_) call.is_wanted &= call.node != node;
  }

  std::uint64_t sent() const { return sent_; }
  std::uint64_t in_flight() const { return in_flight_.size(); }

  /// Returns the node and the service with the most messages in flight between them. Requires `in_flight() >
  /// 0`.
  std::pair<NodeId, std::string> busiest() const {
    std::map<std::pair<NodeId, std::string>, std::uint64_t> counts;
    for (const auto& [at, call] : in_flight_) ++counts[{call.node, call.service}];
    return std::ranges::max_element(counts, {}, [](const auto& each) { return each.second; })->first;
  }

 private:
  struct Call {
    NodeId node;
    std::string service;
    Json body;
    bool is_response = false;
    bool is_wanted = true;
  };

  void leave(Call call, Tick now) {
    const std::uint32_t drawn = key_.block(static_cast<std::uint32_t>(++sent_), 0, 0, 0)[0];
    Tick& arrival = last_arrivals_[{call.node, call.is_response}];
    arrival = std::max(arrival, now + latency_.of(drawn));
    if (const std::string node = left_ ? name_of(call.node) : ""; left_)
      left_(call.is_response ? call.service : node, call.is_response ? node : call.service, call.body,
            arrival - now);
    in_flight_.emplace(arrival, std::move(call));
  }

  Services& services_;
  Left left_;
  RandomDuration latency_;
  RandomKey key_;
  std::multimap<Tick, Call> in_flight_;  // By arrival time; ties are in sending order.
  // Latest arrival time, by node and `Call::is_response`.
  std::map<std::pair<NodeId, bool>, Tick> last_arrivals_;
  std::uint64_t sent_ = 0;
};

}  // namespace hearsay::harness
