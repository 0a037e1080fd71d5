#include "triage/narration.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <compare>
#include <cstdint>
#include <cstdlib>
#include <iterator>
#include <map>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>

#include "checks/kinds.hpp"
#include "triage/failure_timeline.hpp"
#include "triage/passage.hpp"

namespace hearsay::triage {
namespace {

using metrics::Event;

/// Whether a fault dropped, corrupted or held back the message, or broke its connection.
bool is_hit_by_fault(const Event& sent) {
  return sent.fault != kNoFault || (sent.marks & (kCut | kCorrupted | kHeldBack)) != 0;
}

/// The grouping key of events. Those with equal keys form a passage, which the timeline tells in one
/// sentence.
struct PassageKey {
  Event::Kind kind;
  EventWeight weight;
  std::string fate = {};         // What happened to the messages. Empty if they arrived normally.
  FaultId fault = kNoFault;      // The fault that begins, for an event of the kind `open`.
  bool carries_version = false;  // Whether the events carry the version that the timeline follows.
  NodeId from = 0;
  NodeId to = 0;
  std::string type = {};
  std::size_t period = 0;

  friend auto operator<=>(const PassageKey&, const PassageKey&) = default;
};

class Narration {
 public:
  Narration(const scenario::Scenario& scenario, const std::vector<Event>& events,
            const metrics::Finding& finding)
      : scenario_(scenario), events_(events), version_(finding.version), node_(finding.node) {
    const checks::MetricSpec* const metric = checks::metric_named(finding.metric);
    const bool lasts = metric != nullptr && metric->timeline == checks::MetricSpec::TimelineKind::members;
    if (version_ == 0 && !lasts) end_ = finding.at;
    if (scenario.programs.command.empty()) find_missing_nodes();
    for (const Event& event : events) {
      if (event.kind == Event::Kind::down || event.kind == Event::Kind::up)
        changes_[event.to].push_back(&event);
      if (is_write(event) && version_ != 0 && event.version == version_) {
        written_ = std::min(written_, event.at);
        writer_ = event.to;
        key_ = event.key;
      }
      writes_ += is_write(event) ? 1 : 0;
      was_sent_version_ |= is_send(event) && event.to == node_ && carries_version(event);
    }
    if (written_ == kNever) written_ = 0;
    if (node_ == kInitiator) node_ = writer_;
  }

  std::vector<std::string> lines() const {
    std::vector<TimelinePassage> all = passages(false);
    std::size_t essential = 0;
    for (const TimelinePassage& passage : all)
      essential += passage.weight == EventWeight::essential ? wording().lines_of(passage).size() : 0;
    if (essential >= FailureTimeline::kMaxLines) all = passages(true);
    const std::vector<bool> is_kept = choose(all);
    std::vector<std::string> lines;
    std::size_t left_out = 0;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!is_kept[i]) left_out += all[i].times;
      if (is_kept[i]) std::ranges::move(wording().lines_of(all[i]), std::back_inserter(lines));
    }
    if (left_out > 0) lines.push_back(fmt::format("{:>7}  (other events, not shown: {})", "", left_out));
    return lines;
  }

 private:
  /// Picks the version and the node to follow for built-in nodes, whose findings name no node: the first
  /// version that did not reach all nodes, and the first node that is missing it.
  void find_missing_nodes() {
    std::map<Version, std::set<NodeId>> holders;
    for (const Event& event : events_)
      if (event.kind == Event::Kind::learn) holders[event.version].insert(event.to);
    for (const auto& [version, nodes] : holders) {
      if (nodes.size() == scenario_.cluster.nodes) continue;
      version_ = version;
      for (node_ = 0; nodes.contains(node_);) ++node_;
      return;
    }
  }

  TimelineWording wording() const { return {scenario_, version_, key_}; }
  bool carries_version(const Event& event) const { return wording().carries_version(event); }

  /// Describes what went wrong with a message. Returns "" if it arrived normally.
  std::string fate_of(const Event& sent) const {
    if ((sent.marks & kErrorStatus) != 0 && sent.fault != kNoFault) return "a proxy answers it with an error";
    if ((sent.marks & kForgotten) != 0) return "a firewall has forgotten its connection";
    if (sent.fault != kNoFault)
      return scenario_.faults.at(sent.fault - 1U).effect == scenario::Effect::separates
                 ? "the partition drops it"
                 : "the network drops it";
    if ((sent.marks & kCut) != 0) return "its connection breaks";
    if ((sent.marks & kCorrupted) != 0) return "it is corrupted";
    if ((sent.marks & kHeldBack) != 0) return "the network holds it back";
    // For a packet, skip the test below of whether the receiver was down. A server already receives packets
    // before it is ready, and only then is its `up` event recorded.
    if (sent.is_packet) return "";
    bool is_down = false;
    // A node that goes down at the instant of arrival still counts as up: it may have crashed on this
    // message.
    for (const Event* change : changes_of(sent.to))
      if (change->at < sent.at + sent.duration + (change->kind == Event::Kind::up ? 1 : 0))
        is_down = change->kind == Event::Kind::down;
    if (is_down) return "that node is down";
    return sent.copy > 0 ? "a copy arrives" : "";
  }

  const std::vector<const Event*>& changes_of(NodeId node) const {
    static const std::vector<const Event*> none;
    const auto found = changes_.find(node);
    return found == changes_.end() ? none : found->second;
  }

  /// Rates an event's importance for the timeline. Hearsay cannot recognize versions in every message. If it
  /// saw no message carry `version_` to `node_`, then any message to that node which a fault hit may have
  /// carried it, and is essential.
  EventWeight weight_of(const Event& event, bool is_hit) const {
    if (is_write(event)) return carries_version(event) ? EventWeight::essential : EventWeight::cause;
    if (is_window(event)) return EventWeight::essential;
    if (event.connection.is_event() || is_view_change(event))
      return event.from == node_ || event.to == node_ ? EventWeight::cause : EventWeight::context;
    // A server went down, or an operator changed it. Such an event is one of the test's steps, so it is
    // always shown.
    if (!is_send(event) && event.kind != Event::Kind::up && scenario_.programs.server)
      return EventWeight::essential;
    if (!is_send(event))
      return event.to == node_ || event.to == writer_ ? EventWeight::essential : EventWeight::cause;
    if (event.to == node_ && carries_version(event)) return EventWeight::essential;
    const bool is_since = event.at >= written_;
    if (is_hit && is_since && event.to == node_ && !was_sent_version_) return EventWeight::essential;
    const bool is_near = event.to == node_ || event.from == node_;
    const bool is_of_others = version_ != 0 && event.version != 0 && !carries_version(event);
    if (is_hit)
      return carries_version(event) || (is_near && !is_of_others) ? EventWeight::cause : EventWeight::context;
    return carries_version(event) || is_near ? EventWeight::context : EventWeight::none;
  }

  /// Returns the key by which `event` is grouped into a passage. The caller uses `period` to keep events
  /// apart: those with different values normally get different passages. Exceptions: writes other than the
  /// followed one share a passage if there are many, and so do a node's changes of its membership view within
  /// one millisecond. If `is_coarse`, so do a node's restarts, and all essential messages to it with the same
  /// `fate`.
  PassageKey passage_key_of(const Event& event, std::size_t period, bool is_coarse) const {
    constexpr std::size_t kMaxWrites = 5;
    const std::string fate = is_send(event) ? fate_of(event) : "";
    PassageKey like = {event.kind, weight_of(event, !fate.empty()), fate};
    if (is_window(event)) like.fault = event.fault;
    if (is_window(event)) like.type = event.type;
    if (is_window(event) || (is_write(event) && !carries_version(event) && writes_ > kMaxWrites)) return like;
    if (is_view_change(event)) {
      like.from = event.from;
      like.type = event.is_outdated ? "outdated" : "";
      like.period = static_cast<std::size_t>(std::max<Tick>(event.at, 0) / kMillisecond);
      return like;
    }
    like.carries_version = carries_version(event);
    like.to = event.to;
    if (!is_send(event)) like.type = event.type;
    if (is_coarse && like.weight == EventWeight::essential) return like;
    like.from = event.from;
    like.type = event.connection.is_event() ? event.connection.words("") : event.is_packet ? "" : event.type;
    like.period = period;
    return like;
  }

  /// Groups the events into passages. A passage of messages has those of one type and fate between two nodes,
  /// until either node goes down or comes up.
  std::vector<TimelinePassage> passages(bool is_coarse) const {
    std::map<PassageKey, std::size_t> indices;
    std::map<NodeId, std::size_t> changes;
    std::vector<TimelinePassage> all;
    for (const Event* event : in_order()) {
      const std::size_t period = is_send(*event) ? changes[event->from] + changes[event->to] : all.size();
      const PassageKey like = passage_key_of(*event, period, is_coarse);
      if (event->kind == Event::Kind::down || event->kind == Event::Kind::up) ++changes[event->to];
      const auto [place, is_new] = indices.emplace(like, all.size());
      if (is_new) all.push_back({like.weight, event, like.fate});
      TimelinePassage& passage = all[place->second];
      passage.last = event->at;
      ++passage.times;
      passage.senders.insert(event->from);
      passage.receivers.insert(event->to);
      passage.has_one_type &= event->type == passage.first->type;
      passage.has_same_versions &=
          event->version == passage.first->version && event->more == passage.first->more;
    }
    return all;
  }

  /// Returns the events that the timeline may show, in causal order. Within one instant, a write comes before
  /// the messages that it causes, and a node acts before it goes down. Omitted are the ordinary traffic of
  /// servers, and a restarted node's reports that peers are dead before it has first seen them alive.
  std::vector<const Event*> in_order() const {
    std::vector<const Event*> order;
    std::set<std::pair<NodeId, Tick>> downs;
    std::set<std::pair<NodeId, Tick>> changes;
    std::set<std::uint32_t> exchanges;
    for (const Event& event : events_) {
      if (event.kind == Event::Kind::down) downs.emplace(event.to, event.at);
      if (event.kind == Event::Kind::change) changes.emplace(event.to, event.at);
      if (event.connection.ends_exchange()) exchanges.insert(event.connection.number);
    }
    std::map<NodeId, std::set<NodeId>> met;  // The peers that each node has seen alive since it came up.
    for (const Event& event : events_) {
      if (event.kind == Event::Kind::up) met[event.to].clear();
      if (const auto known = met.find(event.from); is_view_change(event) && known != met.end()) {
        if (event.kind == Event::Kind::sees_alive) known->second.insert(event.to);
        if (!known->second.contains(event.to)) continue;
      }
      const bool is_ready_immediately =
          event.kind == Event::Kind::up && scenario_.programs.server &&
          changes.upper_bound({event.to, event.at - kSecond}) != changes.upper_bound({event.to, event.at});
      const bool is_exchange = event.connection.is_event() && exchanges.contains(event.connection.number);
      const bool may_have_version =
          version_ != 0 && event.to == node_ && event.at >= written_ && is_hit_by_fault(event);
      const bool is_ordinary =
          event.is_packet && !may_have_version && (!event.connection.is_event() || is_exchange);
      if (event.at <= end_ && !is_ready_immediately && !is_ordinary &&
          !(is_window(event) && wording().words_of_window(event).empty()) &&
          (event.kind != Event::Kind::learn || is_write(event)))
        order.push_back(&event);
    }
    std::ranges::stable_sort(order, {}, [&](const Event* event) {
      const bool is_back_immediately =
          event->kind == Event::Kind::up && downs.contains({event->to, event->at});
      return std::tuple(event->at, is_back_immediately, event->kind != Event::Kind::change,
                        event->kind == Event::Kind::down, is_send(*event));
    });
    return order;
  }

  /// Returns which passages to show within the line limit, by weight. Among equal weights, it prefers those
  /// closest to the write, or to the moment of the violation.
  std::vector<bool> choose(const std::vector<TimelinePassage>& all) const {
    std::vector<std::size_t> order(all.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::stable_sort(order, {}, [&](std::size_t i) {
      const TimelinePassage& passage = all[i];
      return std::pair(passage.weight,
                       end_ == kNever ? std::abs(passage.first->at - written_) : end_ - passage.last);
    });
    std::vector<bool> is_kept(all.size());
    std::size_t lines = 0;
    for (const std::size_t i : order) {
      lines += wording().lines_of(all[i]).size();
      const EventWeight weight = all[i].weight;
      const bool is_aside =
          weight == EventWeight::none && node_ != kInitiator && all.size() >= FailureTimeline::kMaxLines;
      if (weight != EventWeight::essential && (lines >= FailureTimeline::kMaxLines || is_aside)) break;
      is_kept[i] = true;
    }
    return is_kept;
  }

  const scenario::Scenario& scenario_;
  const std::vector<Event>& events_;
  Version version_;             // The finding's version, or 0 if it has none.
  std::uint32_t key_ = 0;       // For a key-value workload: the key that `version_` writes.
  NodeId node_;                 // The node to follow, or `kInitiator` if there is none.
  NodeId writer_ = kInitiator;  // The node that received `version_` from a client.
  Tick written_ = kNever;
  std::size_t writes_ = 0;
  Tick end_ = kNever;              // The end of the timeline.
  bool was_sent_version_ = false;  // Whether some message to `node_` carried `version_`.
  std::map<NodeId, std::vector<const Event*>> changes_;  // The down and up events of each node.
};

}  // namespace

bool is_for_timelines(const Event& event) {
  if (is_send(event))
    return event.from != kInitiator && !event.is_of_machine &&
           (!event.is_packet || event.connection.is_event() || is_hit_by_fault(event));
  return is_window(event) || is_view_change(event) || event.kind == Event::Kind::learn ||
         event.kind == Event::Kind::down || event.kind == Event::Kind::up ||
         event.kind == Event::Kind::change;
}

std::vector<std::string> narrate(const scenario::Scenario& scenario, const std::vector<Event>& events,
                                 const metrics::Finding& kind) {
  return Narration(scenario, events, kind).lines();
}

}  // namespace hearsay::triage
