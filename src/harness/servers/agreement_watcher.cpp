#include "harness/servers/agreement_watcher.hpp"

#include <algorithm>

namespace hearsay::harness {

AgreementWatcher::AgreementWatcher(const Cluster& cluster, Requests& requests, history::History& history)
    : history_(history),
      watcher_("agree", Watcher::single(&scenario::Server::agree), cluster, requests,
               {.saw =
                    [this, &cluster, &history](const Matches& matches) {
                      responses_[matches.node] = {matches.found.begin(), matches.found.end()};
                      poll_while_disagreeing(cluster.now());
                      has_found_ |= !matches.found.empty();
                      history.add(history::AgreementReply{
                          cluster.run_time(), matches.node, {matches.found.begin(), matches.found.end()}});
                    },
                .wants = [this](NodeId) { return history_.queries_state(); }}) {}

/// Polls more often while the nodes disagree, so that the time until they agree is measured precisely.
void AgreementWatcher::poll_while_disagreeing(Tick now) {
  const bool agree = std::ranges::all_of(
      responses_, [this](const auto& each) { return each.second == responses_.begin()->second; });
  apart_since_ = agree || !history_.queries_state() ? kNever : std::min(apart_since_, now);
  if (apart_since_ == kNever) return;
  for (const auto& [node, response] : responses_) watcher_.poll_soon(node, apart_since_);
}

void AgreementWatcher::went_down(NodeId node) {
  watcher_.stop(node);
  responses_.erase(node);
}

std::vector<NodeId> AgreementWatcher::unresponsive_nodes() const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < history_.nodes(); ++node)
    if (history_.is_up(node) && watcher_.watches(node) &&
        (!responses_.contains(node) || !watcher_.failure(node).empty()))
      nodes.push_back(node);
  return nodes;
}

std::optional<std::string> AgreementWatcher::why_nothing() const {
  if (has_found_ || unresponsive_nodes().size() + responses_.size() == 0) return std::nullopt;
  return "nodes have nothing to agree on: " + watcher_.why_nothing("anything");
}

}  // namespace hearsay::harness
