#include "programs/servers/invariants.hpp"

#include <string_view>

#include "base/text.hpp"

namespace hearsay::programs {

Invariant::Invariant(const std::string& name, const Cluster& cluster, Requests& requests,
                     history::History& history)
    : name_(name),
      key_("invariants." + name),
      cluster_(cluster),
      history_(history),
      paused_(cluster.nodes(), -1),
      watcher_(key_,
               [&name](const scenario::Server& server) {
                 const auto own = server.invariants.find(name);
                 return own == server.invariants.end() ? nullptr : &own->second;
               },
               cluster, requests,
               {.wants = [this](NodeId node) { return wants(node); },
                .answered = [this](NodeId node, Tick asked,
                                   const Requests::Answer& answer) { take(node, asked, answer); }}) {}

/// A command may exit with 1 only because its node does not answer.
bool Invariant::can_answer(NodeId node) const {
  return !cluster_.faults().is_paused(node) && !history_.lives().of(node).is_leaving;
}

bool Invariant::wants(NodeId node) const {
  if (!history_.has_formed() || !can_answer(node)) return false;
  return watcher_.ask(node).is_always || (history_.phase().phase < history::Phase::end &&
                                          (history_.is_waiting() || history_.excuses().may_end()));
}

void Invariant::take(NodeId node, Tick asked, const Requests::Answer& answer) {
  using Is = Requests::Answer::Is;
  if (!can_answer(node) || paused_[node] > asked) return;
  const std::string_view text = trimmed(answer.text);
  history_.add(
      history::Inquiry{.at = cluster_.run_time(),
                       .node = node,
                       .invariant = name_,
                       .holds = answer.is == Is::missing ? std::nullopt : std::optional(answer.is == Is::yes),
                       .answer = text,
                       .failure = answer.failure});
}

}  // namespace hearsay::programs
