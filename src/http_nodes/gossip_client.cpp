#include "http_nodes/gossip_client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "http_nodes/libraries.hpp"

namespace hearsay::http_nodes {
namespace {

constexpr std::size_t kMaxActiveTransfers = 32;  // More concurrent transfers add overhead, but no throughput.
// Nodes are spread over several multi handles, because the connection table of each has only 97 buckets.
constexpr std::size_t kNodesPerMulti = 64;

}  // namespace

GossipClient::GossipClient(EventLoop& loop, const std::vector<std::uint16_t>& ports) : peers_(ports.size()) {
  const std::size_t multis = 1 + ports.size() / kNodesPerMulti;
  const auto connections = static_cast<long>(ports.size() / multis + kMaxActiveTransfers + 1);
  for (std::size_t i = 0; i < multis; ++i) multis_.push_back(std::make_unique<CurlMulti>(loop, connections));
  for (std::size_t node = 0; node < ports.size(); ++node) {
    const std::string url = fmt::format("http://127.0.0.1:{}/gossip", ports[node]);
    peers_[node].url.reset(curl_url());
    check_curl(curl_url_set(peers_[node].url.get(), CURLUPART_URL, url.c_str(), 0));
  }
}

GossipClient::~GossipClient() {
  for (NodeId node = 0; node < peers_.size(); ++node)
    if (peers_[node].transfer) multi_of(node).remove(peers_[node].transfer->handle());
}

void GossipClient::send(GossipRequest request) {
  const NodeId node = request.message.node;
  Peer& peer = peers_[node];
  if (!peer.transfer && peer.queue.empty()) ready_.push_back(node);
  peer.queue.push_back(std::move(request));
  update_due(node);
}

void GossipClient::start_transfers() {
  for (; !ready_.empty() && active_transfers_ < kMaxActiveTransfers; ready_.pop_front())
    start_transfer(ready_.front());
  for (const auto& multi : multis_) multi->run_timers();
}

void GossipClient::start_transfer(NodeId node) {
  if (spare_transfers_.empty()) spare_transfers_.push_back(std::make_unique<Transfer>());
  Peer& peer = peers_[node];
  peer.transfer = std::move(spare_transfers_.back());
  spare_transfers_.pop_back();
  peer.transfer->prepare(std::move(peer.queue.front()), peer.url.get());
  peer.queue.pop_front();
  ++active_transfers_;
  multi_of(node).add(peer.transfer->handle());
}

std::optional<TransferResult> GossipClient::next_response() {
  if (!cancelled_.empty()) {
    TransferResult response = {.request = cancelled_.front().message, .error = "the request was cancelled"};
    cancelled_.pop_front();
    return response;
  }
  for (; next_multi_ < multis_.size(); ++next_multi_) {
    CURLcode result = CURLE_OK;
    if (CURL* const easy = multis_[next_multi_]->next_finished(result))
      return finish_transfer(Transfer::of(easy).message().node, result);
  }
  next_multi_ = 0;
  return std::nullopt;
}

TransferResult GossipClient::finish_transfer(NodeId node, CURLcode result) {
  Peer& peer = peers_[node];
  check_curl(multi_of(node).remove(peer.transfer->handle()));
  Transfer& transfer = *spare_transfers_.emplace_back(std::move(peer.transfer));
  if (!std::exchange(peer.is_suspended, false)) --active_transfers_;
  if (!peer.queue.empty()) ready_.push_back(node);
  update_due(node);
  connections_ += transfer.new_connections();
  return transfer.finish(result);
}

bool GossipClient::awaits(NodeId node, std::string_view ticket) const {
  return peers_[node].transfer && peers_[node].transfer->awaits(ticket);
}

const engine::Event& GossipClient::deliver(NodeId node) {
  Transfer& transfer = *peers_[node].transfer;
  transfer.mark_delivered();
  return transfer.message();
}

void GossipClient::suspend(NodeId node) {
  if (!std::exchange(peers_[node].is_suspended, true)) --active_transfers_;
  update_due(node);
}

void GossipClient::resume(NodeId node, Tick at) {
  if (!std::exchange(peers_[node].is_suspended, false)) return;
  ++active_transfers_;
  peers_[node].resumed_at = at;
  update_due(node);
}

void GossipClient::cancel_queued(NodeId node) {
  std::erase(ready_, node);
  std::ranges::move(peers_[node].queue, std::back_inserter(cancelled_));
  peers_[node].queue.clear();
  update_due(node);
}

void GossipClient::update_due(NodeId node) {
  Peer& peer = peers_[node];
  Tick due = kNever;
  if (!peer.is_suspended && (peer.transfer || !peer.queue.empty()))
    due =
        std::max((peer.transfer ? peer.transfer->message() : peer.queue.front().message).at, peer.resumed_at);
  if (due == peer.due) return;
  if (peer.due != kNever) by_due_.erase({peer.due, node});
  if (due != kNever) by_due_.emplace(due, node);
  peer.due = due;
}

std::optional<NodeId> GossipClient::find_stuck_transfer(unsigned checks) {
  for (const auto& [due, node] : by_due_)
    if (peers_[node].transfer && peers_[node].transfer->count_idle_checks() >= checks) return node;
  return std::nullopt;
}

std::size_t GossipClient::count_undelivered() const {
  const auto is_complete = [](const GossipRequest& request) { return !request.message.cut; };
  auto count = std::ranges::count_if(cancelled_, is_complete);
  for (const Peer& peer : peers_)
    count += std::ranges::count_if(peer.queue, is_complete) +
             (peer.transfer && peer.transfer->is_undelivered() ? 1 : 0);
  return static_cast<std::size_t>(count);
}

}  // namespace hearsay::http_nodes
