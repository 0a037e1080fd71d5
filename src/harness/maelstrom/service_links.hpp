#pragma once

// Carries requests to the services, and their answers back. Both ways have the latency of the network, and
// keep the order of messages, as a connection does. No fault drops, copies or delays them.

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
  /// Hears each message when it leaves, and how long it will take.
  using Left =
      std::function<void(const std::string& from, const std::string& to, const Json& body, Duration takes)>;

  /// `services` must outlive it. `left` may be empty.
  ServiceLinks(const scenario::Scenario& scenario, Services& services, Left left)
      : services_(services),
        left_(std::move(left)),
        latency_(scenario.network.latency.value_or(DurationModel{})),
        key_(scenario.seed, "latency of services") {}

  void send(NodeId node, std::string service, Json body, Tick now) {
    leave({node, std::move(service), std::move(body)}, now);
  }

  /// When the next message arrives; kNever: none is under way.
  Tick next() const { return in_flight_.empty() ? kNever : in_flight_.begin()->first; }

  /// Lets services answer what has arrived. Calls `give(service, node, body)` for each answer that has
  /// arrived.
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

  /// The node went down. Its requests still arrive, but its next incarnation does not get their answers.
  void forget(NodeId node) {
    for (auto& [at, call] : in_flight_) call.is_wanted &= call.node != node;
  }

  std::uint64_t sent() const { return sent_; }
  std::uint64_t in_flight() const { return in_flight_.size(); }

  /// The node and the service between which most is under way. Something must be.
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
  std::multimap<Tick, Call> in_flight_;                    // by arrival, then in the order in which they left
  std::map<std::pair<NodeId, bool>, Tick> last_arrivals_;  // by node, and whether it is the way back
  std::uint64_t sent_ = 0;
};

}  // namespace hearsay::harness
