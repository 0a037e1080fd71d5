#pragma once

// The gossip client of all nodes and of the initiator. It keeps one connection to each node alive, and sends
// that node one request after the other.

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "http_nodes/multi.hpp"
#include "http_nodes/transfer.hpp"

namespace hearsay::http_nodes {

/// Use it only on the thread of the event loop.
///
/// Each request has a ticket in a header. The ticket says which message this is, and carries no content. A
/// message counts as delivered when its node has handled it, whatever becomes of the response.
class GossipClient {
 public:
  /// Node i listens on `ports[i]`. `loop` must outlive the client.
  GossipClient(EventLoop& loop, const std::vector<std::uint16_t>& ports);
  ~GossipClient();
  GossipClient(GossipClient&&) = delete;

  /// Queues a request. It is due at `message.at`.
  void send(GossipRequest request);

  /// Starts queued requests while there is space.
  void start_transfers();

  /// Returns what came of the next request that has ended, if any has.
  std::optional<TransferResult> next_response();

  /// Whether a request with this ticket is on its way to the node.
  bool awaits(NodeId node, std::string_view ticket) const;

  /// The node handles the request that it awaits. Returns its message.
  const engine::Event& deliver(NodeId node);

  /// The node has deferred the request that it awaits. Until `resume`, no request to that node is due, and
  /// its transfer leaves space for another one.
  void suspend(NodeId node);

  /// The requests to a suspended node are due again, from `at` on.
  void resume(NodeId node, Tick at);

  /// Ends the requests to the node that have not started. They fail.
  void cancel_queued(NodeId node);

  /// When the oldest unfinished request became due, to one node or to any. It is kNever if there is none.
  Tick oldest_due(NodeId node) const { return peers_[node].due; }
  Tick oldest_due() const { return by_due_.empty() ? kNever : by_due_.begin()->first; }

  /// Returns a node whose transfer is due, but has moved no byte during the last `checks` calls.
  std::optional<NodeId> find_stuck_transfer(unsigned checks);

  /// Counts the requests that no node has handled, and that `next_response` has not returned. Those that are
  /// cut do not count.
  std::size_t count_undelivered() const;

  /// How many connections were opened.
  std::uint64_t connections() const { return connections_; }

 private:
  struct Peer {
    std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url{nullptr, curl_url_cleanup};
    std::deque<GossipRequest> queue;
    std::unique_ptr<Transfer> transfer;  // null: none is in progress
    bool is_suspended = false;
    Tick resumed_at = 0;
    Tick due = kNever;  // its key in `by_due_`
  };

  CurlMulti& multi_of(NodeId node) { return *multis_[node % multis_.size()]; }
  void start_transfer(NodeId node);
  TransferResult finish_transfer(NodeId node, CURLcode result);
  void update_due(NodeId node);

  std::vector<std::unique_ptr<CurlMulti>> multis_;
  std::vector<Peer> peers_;
  std::vector<std::unique_ptr<Transfer>> spare_transfers_;
  std::deque<NodeId> ready_;                  // peers with a queue and without a transfer
  std::set<std::pair<Tick, NodeId>> by_due_;  // peers with unfinished requests, unless they are suspended
  std::deque<GossipRequest> cancelled_;
  std::size_t active_transfers_ = 0;  // without suspended ones
  std::size_t next_multi_ = 0;        // `next_response` goes on here
  std::uint64_t connections_ = 0;
};

}  // namespace hearsay::http_nodes
