#include "workload/blame.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "base/text.hpp"
#include "workload/flaws.hpp"
#include "workload/shown.hpp"

namespace hearsay::workload {
namespace {

/// The name of a fault, in quotes. A garbled or cut message does not show which fault of that kind hit it. So
/// such a fault gets the names of all: "a" or "b".
std::string names_of(const std::vector<scenario::Fault>& faults, Fate fate) {
  const scenario::Fault& fault = faults.at(fate - 1U);
  std::string names = quote(fault.name);
  if (fault.kind != "corrupt" && fault.kind != "reset") return names;
  for (const scenario::Fault& other : faults)
    if (other.kind == fault.kind && &other != &fault) names += " or " + quote(other.name);
  return names;
}

/// For a node that lost a version without any fault.
measure::Finding lost_alive(const std::string& who, Tick kept, Tick lacked) {
  return {.text = fmt::format("{} still had it at {}, and no longer at {}", who, shown_time(kept),
                              shown_time(lacked)),
          .flaw = kNotKept};
}

measure::Finding after(const std::string& words, measure::Finding finding) {
  finding.text.insert(0, words);
  return finding;
}

/// Whether restarted nodes have only the versions that they were told since, so they lost even old ones.
bool forgets_all(const History& history) {
  constexpr Duration kLong = 300 * kMillisecond;
  bool knew_for_long = false;
  for (Slot slot = 0; slot < history.versions(); ++slot)
    for (NodeId node = 0; node < history.nodes(); ++node) {
      const History::Trail& own = history.trail(slot, node);
      if (history.life(node).wiped || own.told_before == kNever || own.told != kNever) continue;
      if (own.held) return false;
      knew_for_long |= own.killed - own.told_before >= kLong;
    }
  return knew_for_long;
}

/// For a node that had a version, was killed, and came back without it.
measure::Finding why_forgotten(const History& history, Slot slot, NodeId node) {
  const std::string killed =
      fmt::format("node {} was killed {} later and came back without it", node,
                  shown_time(history.trail(slot, node).killed - history.trail(slot, node).told_before));
  if (history.life(node).wiped)
    return {.text = killed + ", since its folder was wiped", .flaw = kNotRecovered};
  if (forgets_all(history))
    return {.text = killed + ": it forgets everything when it restarts", .flaw = kForgetsAll};
  return {.text = killed + ": it answers before it stores the version", .flaw = kAnswersEarly};
}

}  // namespace

/// First looks for a node that was told the version and did not keep it: that may be why others were never
/// told. Then looks for a node to which messages were dropped or refused.
NodeId first_to_lack(const History& history, Slot slot, const std::vector<NodeId>& lacking) {
  for (const NodeId node : lacking)
    if (history.trail(slot, node).told != kNever) return node;
  for (const NodeId node : lacking)
    if (history.trail(slot, node).dropped + history.trail(slot, node).refused > 0) return node;
  return lacking.front();
}

NodeId witness(const History& history, Slot slot, NodeId node) {
  const History::Trail& own = history.trail(slot, node);
  if (own.first() != kNever) return node;
  return own.sender == kInitiator ? history.write(slot).node : own.sender;
}

measure::Finding why_gone(const History& history, Slot slot) {
  const History::Write& known = history.write(slot);
  const History::Trail& own = history.trail(slot, known.node);
  const std::string said =
      fmt::format("node {} acknowledged version {} at {}, and in the end no node has it; ", known.node,
                  slot + 1, shown_time(known.acknowledged));
  if (own.lost_alive()) return lost_alive(said + "that node", own.kept, own.lacked);
  if (history.life(known.node).killed != kNever && known.acknowledged <= history.life(known.node).killed)
    return after(said, why_forgotten(history, slot, known.node));
  if (own.lacked == kNever) return {.text = said + "no read showed what that node has", .flaw = kCrash};
  return {
      .text = said +
              fmt::format("that node was not killed, but it lacked the version at {}, when it was first read",
                          shown_time(own.lacked)),
      .flaw = kNotKept};
}

measure::Finding why_missing(const History& history, Slot slot, NodeId node,
                             const std::vector<scenario::Fault>& faults, Tick end) {
  const History::Write& known = history.write(slot);
  const History::Trail& own = history.trail(slot, node);
  const std::string lacks = fmt::format("node {} lacks version {} in the end: ", node, slot + 1);
  if (own.lost_alive()) return lost_alive(lacks + "it", own.kept, own.lacked);
  if (own.told != kNever && own.was_passed_on())
    return {.text = lacks + fmt::format("it received the version at {} and passed it on, but its answer to "
                                        "\"read\" lacks the version",
                                        shown_time(own.told)),
            .flaw = kNotServed};
  if (own.told != kNever)
    return {.text = lacks +
                    fmt::format("it received the version at {} and did not keep it", shown_time(own.told)),
            .flaw = kNotKept};
  if (own.told_before != kNever) return after(lacks, why_forgotten(history, slot, node));
  if (own.dropped > 0) {
    const std::string messages = own.dropped == 1
                                     ? "the only message that carried it"
                                     : fmt::format("all {} messages that carried it", own.dropped);
    return {.text = lacks + fmt::format("{}{} dropped {}, and nobody sent it again", names_of(faults, own.by),
                                        own.by_several ? " and other faults" : "", messages),
            .flaw = kNotRetried};
  }
  if (own.refused > 0)
    return {.text = lacks + "it was down when the version came, and nobody sent it again",
            .flaw = kNotRetried};
  if (!known.sent && !history.life(known.node).sends_other)
    return {.text = lacks + fmt::format("node {} acknowledged it at {} and sent it to no other node",
                                        known.node, shown_time(known.acknowledged)),
            .flaw = kNotSent};
  return {.text = lacks + fmt::format("Hearsay saw no node send it there in {}",
                                      shown_time(end - known.acknowledged)),
          .flaw = kNotPassedOn};
}

}  // namespace hearsay::workload
