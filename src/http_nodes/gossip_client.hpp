#pragma once

// The HTTP client that sends the messages of all nodes and of the initiator. It keeps one persistent
// connection to each node, and has at most one request in progress on it.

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

/// Use the client only on the thread of the event loop.
///
/// Each request has a ticket in a header: a unique string by which the receiver recognizes which message this
/// is. The ticket carries no content. A message counts as delivered when its receiver has handled it,
/// whatever happens to the response.
class GossipClient {
 public:
  /// Node i listens on `ports[i]`. `loop` must outlive the client.
  GossipClient(EventLoop& loop, const std::vector<std::uint16_t>& ports);
  ~GossipClient();
  GossipClient(GossipClient&&) = delete;

  /// Queues a request. It is due at `message.at`.
  void send(GossipRequest request);

  /// Starts queued requests, up to the limit on concurrent transfers.
  void start_transfers();

  /// Returns the result of the next finished request, or nothing if none has finished.
  std::optional<TransferResult> next_response();

  /// Whether a request with this ticket is in flight to the node, and has not been handled yet.
  bool awaits(NodeId node, std::string_view ticket) const;

  /// See `Transfer::injected_status`. Returns 0 if no request is in flight to the node.
  std::uint16_t injected_status(NodeId node, std::string_view ticket) const {
    return peers_[node].transfer ? peers_[node].transfer->injected_status(ticket) : std::uint16_t{0};
  }

  /// Marks the request in flight to `node` as handled, and returns its message.
  const engine::Event& deliver(NodeId node);

  /// Call this when the node is paused or slow, and has postponed the request in flight to it. Until
  /// `resume`, `oldest_due` ignores the requests to that node, and its transfer does not count towards the
  /// limit on concurrent transfers.
  void suspend(NodeId node);

  /// Undoes `suspend`. The requests to the node count as due from `at` on.
  void resume(NodeId node, Tick at);

  /// Cancels the requests to the node that have not started. `next_response` reports them as failed.
  void cancel_queued(NodeId node);

  /// When the oldest unfinished request to `node`, or to any node, became due. `kNever` if there is none.
  Tick oldest_due(NodeId node) const { return peers_[node].due; }
  Tick oldest_due() const { return by_due_.empty() ? kNever : by_due_.begin()->first; }

  /// Returns a node that is not suspended, and whose transfer has sent or received no byte during the last
  /// `checks` calls of this function.
  std::optional<NodeId> find_stuck_transfer(unsigned checks);

  /// Counts the requests that no node has handled, and that `next_response` has not returned. Requests whose
  /// connection a fault cuts do not count.
  std::size_t count_undelivered() const;

  /// How many connections were opened.
  std::uint64_t connections() const { return connections_; }

 private:
  struct Peer {
    std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url{nullptr, curl_url_cleanup};
    std::deque<GossipRequest> queue;
    std::unique_ptr<Transfer> transfer;  // Null if no request is in progress.
    bool is_suspended = false;
    Tick resumed_at = 0;
    Tick due = kNever;  // The peer's key in `by_due_`.
  };

  CurlMulti& multi_of(NodeId node) { return *multis_[node % multis_.size()]; }
  void start_transfer(NodeId node);
  TransferResult finish_transfer(NodeId node, CURLcode result);
  void update_due(NodeId node);

  std::vector<std::unique_ptr<CurlMulti>> multis_;
  std::vector<Peer> peers_;
  std::vector<std::unique_ptr<Transfer>> spare_transfers_;
  std::deque<NodeId> ready_;  // The peers with queued requests and without a transfer.
  // The peers with unfinished requests, unless they are suspended.
  std::set<std::pair<Tick, NodeId>> by_due_;
  std::deque<GossipRequest> cancelled_;
  std::size_t active_transfers_ = 0;  // Excludes the suspended transfers.
  std::size_t next_multi_ = 0;        // The index in `multis_` at which `next_response` continues.
  std::uint64_t connections_ = 0;
};

}  // namespace hearsay::http_nodes
