#include "harness/servers/statements.hpp"

namespace hearsay::harness {

Statements::Statements(const Cluster& cluster, Requests& requests, history::History& history)
    : history_(history),
      watcher_("agree", Watcher::single(&scenario::Server::agree), cluster, requests,
               {.saw =
                    [this, &cluster, &history](const Matches& matches) {
                      have_answered_.insert(matches.node);
                      has_found_ |= !matches.found.empty();
                      history.add(history::AgreementReply{
                          cluster.run_time(), matches.node, {matches.found.begin(), matches.found.end()}});
                    },
                .wants = [this](NodeId) { return history_.asks_for_answers(); }}) {}

void Statements::went_down(NodeId node) {
  watcher_.stop(node);
  have_answered_.erase(node);
}

std::vector<NodeId> Statements::mute() const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < history_.nodes(); ++node)
    if (history_.is_up(node) && watcher_.watches(node) &&
        (!have_answered_.contains(node) || !watcher_.failure(node).empty()))
      nodes.push_back(node);
  return nodes;
}

std::string Statements::why_nothing() const {
  return has_found_ || mute().size() + have_answered_.size() == 0
             ? ""
             : "nodes have nothing to agree on: " + watcher_.why_nothing("anything");
}

}  // namespace hearsay::harness
