#include "processes/history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "processes/flaws.hpp"
#include "scenario/units.hpp"

namespace hearsay::processes {
namespace {

std::string span(Duration time) {
  return scenario::format_duration(std::max<Duration>(time / 1000 * 1000, 0));
}

/// For a node that lost a version without any fault.
measure::Finding lost_alive(const std::string& who, Tick kept, Tick lacked) {
  return {.text = fmt::format("{} still had it at {}, and no longer at {}", who, span(kept), span(lacked)),
          .flaw = kNotKept};
}

measure::Finding after(const std::string& words, measure::Finding finding) {
  finding.text.insert(0, words);
  return finding;
}

}  // namespace

void History::asked(Version version, NodeId node) {
  versions_.push_back({.version = version, .node = node});
  trails_.resize(trails_.size() + nodes_);
}

void History::acknowledged(Slot slot, Tick at) {
  Known& known = versions_[slot];
  known.acknowledged = std::min(known.acknowledged, at);
  Trail& own = trail(slot, known.node);
  own.told = std::min(own.told, at);
}

void History::told(Slot slot, NodeId from, NodeId to, Tick at) {
  versions_[slot].sent |= from != to;
  ++trail(slot, from).sends;
  ++trail(slot, to).tells;
  Trail& own = trail(slot, to);
  if (own.told == kNever && own.told_before == kNever) own.from = from;
  own.told = std::min(own.told, at);
}

void History::taken(Slot slot, NodeId from, NodeId to, Fate by) {
  versions_[slot].sent |= from != to;
  Trail& own = trail(slot, to);
  own.by_several |= own.taken > 0 && own.by != by;
  own.by = by;
  own.sender = from;
  ++own.taken;
}

void History::refused(Slot slot, NodeId from, NodeId to) {
  versions_[slot].sent |= from != to;
  ++trail(slot, to).refused;
  trail(slot, to).sender = from;
}

void History::killed(NodeId node, bool wiped, Tick at) {
  killed_[node] = at;
  wiped_[node] = wiped;
  sums_.erase(node);
  for (Slot slot = 0; slot < versions(); ++slot) {
    Trail& own = trail(slot, node);
    own.held = false;
    if (own.told_before == kNever && own.told != kNever) own.killed = at;
    own.told_before = std::min(own.told_before, own.told);
    own.told = kNever;
    if (own.lacked == kNever) own.kept = kNever;
  }
}

void History::read(NodeId node, const std::vector<Version>& held, Tick at) {
  for (Slot slot = 0; slot < versions(); ++slot) trail(slot, node).held = false;
  for (const Version version : held)
    if (is_version(version)) trail(static_cast<Slot>(version - 1), node).held = true;
  for (Slot slot = 0; slot < versions(); ++slot) {
    Trail& own = trail(slot, node);
    const bool was_told = own.told != kNever || own.told_before != kNever || own.seen != kNever;
    if (own.held) {
      own.seen = std::min(own.seen, at);
      own.kept = at;
      own.lacked = kNever;
    } else if (was_told) {
      own.lacked = std::min(own.lacked, at);
    }
  }
}

void History::read_sum(NodeId node, double sum, Tick at) {
  Sum& own = sums_[node];
  if (sum >= own.greatest)
    own = {.greatest = sum};
  else
    own.fell = std::min(own.fell, at);
  own.value = sum;
}

Tick History::learned(Slot slot, NodeId node) const {
  const Trail& own = trail(slot, node);
  if (!own.held) return kNever;
  return std::min({own.told, own.told_before, own.seen});
}

bool History::complete(const std::vector<NodeId>& live) const {
  for (Slot slot = 0; slot < versions(); ++slot)
    if (is_acknowledged(slot) &&
        !std::ranges::all_of(live, [&](NodeId node) { return trail(slot, node).held; }))
      return false;
  return true;
}

void History::conclude(const std::vector<NodeId>& live, Tick end,
                       const std::function<std::string(NodeId)>& log_of, measure::Programs& programs) const {
  for (Slot slot = 0; slot < versions(); ++slot) {
    if (!is_acknowledged(slot)) {
      ++programs.unanswered;
      continue;
    }
    const auto lacks = [&](NodeId node) { return !trail(slot, node).held; };
    const auto lacking = std::ranges::count_if(live, lacks);
    if (lacking == 0) continue;
    if (lacking == std::ssize(live)) {
      const NodeId writer = versions_[slot].node;
      const NodeId node = sums_.empty() || std::ranges::count(live, writer) > 0 ? writer : live.front();
      programs.gone.push_back(sums_.contains(node) ? why_wrong_sum(slot, node) : why_gone(slot));
      programs.gone.back().text += log_of(node);
      programs.gone.back().version = versions_[slot].version;
      continue;
    }
    // First look for a node that was told the version and did not keep it: that may be why others were never
    // told. Then look for a node to which messages were dropped or refused.
    const auto dropped = [&](NodeId node) { return lacks(node) && trail(slot, node).told != kNever; };
    const auto missed = [&](NodeId node) {
      return lacks(node) && trail(slot, node).taken + trail(slot, node).refused > 0;
    };
    auto first = std::ranges::find_if(live, dropped);
    if (first == live.end()) first = std::ranges::find_if(live, missed);
    if (first == live.end()) first = std::ranges::find_if(live, lacks);
    const bool is_sum = sums_.contains(*first);
    programs.missing.push_back(is_sum ? why_wrong_sum(slot, *first) : why_missing(slot, *first, end));
    programs.missing.back().version = versions_[slot].version;
    std::string& text = programs.missing.back().text;
    if (!is_sum && lacking == 2) text += "; another node lacks it, too";
    if (!is_sum && lacking > 2) text += fmt::format("; {} other nodes lack it, too", lacking - 1);
    text += log_of(witness(slot, *first));
  }
}

/// The node whose log may explain why `node` lacks a version: `node` itself, or the one that should have told
/// it.
NodeId History::witness(Slot slot, NodeId node) const {
  const Trail& own = trail(slot, node);
  if (own.told != kNever || own.told_before != kNever || own.seen != kNever) return node;
  return own.sender == kInitiator ? versions_[slot].node : own.sender;
}

/// Whether restarted nodes have only the versions that they were told since, so they lost even old ones.
bool History::forgets_all() const {
  constexpr Duration kLong = 300 * kMillisecond;
  bool knew_for_long = false;
  for (Slot slot = 0; slot < versions(); ++slot)
    for (NodeId node = 0; node < nodes_; ++node) {
      const Trail& own = trail(slot, node);
      if (wiped_[node] || own.told_before == kNever || own.told != kNever) continue;
      if (own.held) return false;
      knew_for_long |= own.killed - own.told_before >= kLong;
    }
  return knew_for_long;
}

measure::Finding History::why_wrong_sum(Slot slot, NodeId node) const {
  double added = 0;
  for (Slot each = 0; each < versions(); ++each) added += is_acknowledged(each) ? std::exp2(each) : 0;
  const Sum& sum = sums_.at(node);
  const std::string wrong =
      fmt::format("node {} has the sum {} in the end, instead of {}", node, sum.value, added);
  if (sum.value >= std::exp2(versions()))
    return {.text = wrong + ": it counts too much", .flaw = kCountsTwice};
  if (sum.fell != kNever)
    return {.text = fmt::format("{}: its sum was {}, and fell at {}", wrong, sum.greatest, span(sum.fell)),
            .flaw = kSumFalls};
  if (trail(slot, node).told_before != kNever)
    return {.text = fmt::format("{}: it was killed after it acknowledged {}", wrong, std::exp2(slot)),
            .flaw = wiped_[node] ? kNotRecovered : kSumNotStored};
  return {.text = wrong, .flaw = kWrongSum};
}

/// For a node that had a version, was killed, and came back without it.
measure::Finding History::why_forgotten(Slot slot, NodeId node) const {
  const std::string killed = fmt::format("node {} was killed {} later and came back without it", node,
                                         span(trail(slot, node).killed - trail(slot, node).told_before));
  if (wiped_[node]) return {.text = killed + ", since its folder was wiped", .flaw = kNotRecovered};
  if (forgets_all())
    return {.text = killed + ": it forgets everything when it restarts", .flaw = kForgetsAll};
  return {.text = killed + ": it answers before it stores the version", .flaw = kAnswersEarly};
}

measure::Finding History::why_gone(Slot slot) const {
  const Known& known = versions_[slot];
  const Trail& own = trail(slot, known.node);
  const std::string said =
      fmt::format("node {} acknowledged version {} at {}, and in the end no node has it; ", known.node,
                  known.version, span(known.acknowledged));
  if (own.lost_alive()) return lost_alive(said + "that node", own.kept, own.lacked);
  if (killed_[known.node] != kNever && known.acknowledged <= killed_[known.node])
    return after(said, why_forgotten(slot, known.node));
  if (own.lacked == kNever) return {.text = said + "no read showed what that node has", .flaw = kCrash};
  return {
      .text = said +
              fmt::format("that node was not killed, but it lacked the version at {}, when it was first read",
                          span(own.lacked)),
      .flaw = kNotKept};
}

measure::Finding History::why_missing(Slot slot, NodeId node, Tick end) const {
  const Known& known = versions_[slot];
  const Trail& own = trail(slot, node);
  const std::string lacks = fmt::format("node {} lacks version {} in the end: ", node, known.version);
  if (own.lost_alive()) return lost_alive(lacks + "it", own.kept, own.lacked);
  if (own.told != kNever && own.was_passed_on())
    return {.text = lacks + fmt::format("it received the version at {} and passed it on, but its answer to "
                                        "\"read\" lacks the version",
                                        span(own.told)),
            .flaw = kNotServed};
  if (own.told != kNever)
    return {.text = lacks + fmt::format("it received the version at {} and did not keep it", span(own.told)),
            .flaw = kNotKept};
  if (own.told_before != kNever) return after(lacks, why_forgotten(slot, node));
  if (own.taken > 0) {
    const std::string messages = own.taken == 1 ? "the only message that carried it"
                                                : fmt::format("all {} messages that carried it", own.taken);
    return {.text = lacks + fmt::format("{}{} dropped {}, and nobody sent it again", faults_.at(own.by - 1U),
                                        own.by_several ? " and other faults" : "", messages),
            .flaw = kNotRetried};
  }
  if (own.refused > 0)
    return {.text = lacks + "it was down when the version came, and nobody sent it again",
            .flaw = kNotRetried};
  if (!known.sent && !sends_other_[known.node])
    return {.text = lacks + fmt::format("node {} acknowledged it at {} and sent it to no other node",
                                        known.node, span(known.acknowledged)),
            .flaw = kNotSent};
  return {
      .text = lacks + fmt::format("Hearsay saw no node send it there in {}", span(end - known.acknowledged)),
      .flaw = kNotPassedOn};
}

}  // namespace hearsay::processes
