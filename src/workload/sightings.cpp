#include "workload/sightings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "workload/flaws.hpp"
#include "workload/shown.hpp"

namespace hearsay::workload {

Slot Sightings::asked(NodeId node, Tick now) {
  writes_.push_back({node, now});
  for (Node& each : nodes_) each.trails.push_back({.unseen = now});
  return versions() - 1;
}

void Sightings::acknowledged(Slot slot, Tick now) {
  writes_[slot].acknowledged = now;
  ++acknowledged_;
  for (Node& node : nodes_) node.acknowledged += node.trails[slot].held ? 1U : 0U;
}

void Sightings::set_held(NodeId node, Slot slot, bool held) {
  Node& own = nodes_[node];
  if (std::exchange(own.trails[slot].held, held) == held) return;
  const auto count = [held](Slot& number) { held ? ++number : --number; };
  count(own.held);
  if (writes_[slot].acknowledged != kNever) count(own.acknowledged);
}

void Sightings::saw(NodeId node, Slot slot, Tick now) {
  Trail& trail = nodes_[node].trails[slot];
  if (trail.seen == kNever) trail.seen = trail.unseen = now;
  trail.kept = now;
  trail.lacked = kNever;
  set_held(node, slot, true);
}

void Sightings::saw_all(NodeId node, const std::vector<bool>& held, Tick asked, Tick now) {
  for (Slot slot = 0; slot < versions(); ++slot) {
    Trail& trail = nodes_[node].trails[slot];
    if (held[slot]) {
      const Tick unseen = trail.seen == kNever ? std::max(trail.unseen, nodes_[node].asked) : trail.unseen;
      saw(node, slot, now);
      trail.unseen = unseen;
    } else if (trail.held) {
      trail.lacked = now;
      set_held(node, slot, false);
    }
  }
  nodes_[node].asked = asked;
}

void Sightings::forget(NodeId node) {
  for (Slot slot = 0; slot < versions(); ++slot) set_held(node, slot, false);
}

bool Sightings::lacks_any(const Witness& witness) const {
  const Node& node = nodes_[witness.node];
  if (node.acknowledged == acknowledged_) return false;
  if (witness.blind_until <= 0) return true;
  for (Slot slot = versions(); slot > 0 && writes_[slot - 1].asked >= witness.blind_until; --slot)
    if (writes_[slot - 1].acknowledged != kNever && !node.trails[slot - 1].held) return true;
  return false;
}

// ---- The end.

Sightings::Lack Sightings::lack_of(Slot slot, const std::vector<Witness>& witnesses) const {
  Lack lack;
  for (const Witness& witness : witnesses)
    if (nodes_[witness.node].trails[slot].held)
      lack.is_held = true;
    else if (writes_[slot].asked < witness.blind_until)
      lack.unsure = witness;
    else
      lack.sure.push_back(witness.node);
  return lack;
}

/// For a node that had the version.
std::optional<Sightings::Cause> Sightings::why_forgotten(Slot slot, NodeId node,
                                                         const Troubles& troubles) const {
  const Trail& own = nodes_[node].trails[slot];
  if (own.lacked != kNever)
    return Cause{fmt::format("it still served the version at {}, and no longer at {}", shown_time(own.kept),
                             shown_time(own.lacked)),
                 kNotKept, own.lacked};
  const Tick had = own.kept == kNever && node == writes_[slot].node ? writes_[slot].acknowledged : own.kept;
  if (had == kNever) return {};
  const Troubles::Absence* down = troubles.absence(node, had);
  if (down == nullptr) return {};
  const bool is_back = down->until != kNever;
  return Cause{fmt::format("{}, and it {}", troubles.text_of(*down),
                           is_back ? "came back without the version" : "is still down"),
               is_back ? kNotRecovered : kNotReached, down->from};
}

Sightings::Cause Sightings::why_not_reached(Slot slot, NodeId node, bool has_spread,
                                            const Troubles& troubles) const {
  const Write& write = writes_[slot];
  const std::string to = troubles.losses(node, Troubles::Way::to, write.asked);
  const std::string from = troubles.losses(write.node, Troubles::Way::from, write.asked);
  const std::string& losses = (has_spread && !to.empty()) || from.empty() ? to : from;
  const Troubles::Absence* absent = troubles.absence(node, write.asked, true);
  const Troubles::Absence* writer = has_spread ? nullptr : troubles.absence(write.node, write.asked);
  if (writer != nullptr && (losses.empty() || writer->from < write.acknowledged + kSecond))
    return {troubles.text_of(*writer, fmt::format("node {}", write.node)), kNotReached, writer->from};
  if (absent != nullptr && (losses.empty() || absent->from <= write.acknowledged))
    return {troubles.text_of(*absent, fmt::format("node {}", node)), kNotRecovered, absent->from};
  if (!losses.empty()) return {losses, kNotRetried, write.asked};
  return {fmt::format("no fault took a message to node {} after that", node), kNotReached, write.asked};
}

measure::Finding Sightings::finding_of(Slot slot, const Lack& lack, const Troubles& troubles,
                                       Duration calm) const {
  const Write& write = writes_[slot];
  const auto had_it = [&](NodeId node) {
    return node == write.node || nodes_[node].trails[slot].seen != kNever;
  };
  const auto first = std::ranges::find_if(lack.sure, had_it);
  const bool is_gone = !lack.is_held && !lack.unsure;
  const NodeId node = is_gone ? write.node : first != lack.sure.end() ? *first : lack.sure.front();
  const std::string acknowledged = shown_time(write.acknowledged);
  std::string text =
      is_gone ? fmt::format("node {} acknowledged version {} at {}, and in the end no node has it: ", node,
                            slot + 1, acknowledged)
              : fmt::format("node {} lacks version {} in the end: ", node, slot + 1);
  std::optional<Cause> cause = why_forgotten(slot, node, troubles);
  if (!cause && node == write.node)
    cause = {"it took the write and was not killed, but no read showed the version there", kNotKept,
             write.acknowledged};
  if (cause) {
    text += cause->text;
  } else {
    const auto holders =
        std::ranges::count_if(nodes_, [slot](const Node& each) { return each.trails[slot].seen != kNever; });
    cause = why_not_reached(slot, node, holders > 1, troubles);
    text += fmt::format("node {} acknowledged it at {}; {}; it did not arrive in the last {} without faults",
                        write.node, acknowledged, cause->text, shown_time(calm));
  }
  if (!is_gone && lack.sure.size() == 2) text += "; another node lacks it, too";
  if (!is_gone && lack.sure.size() > 2)
    text += fmt::format("; {} other nodes lack it, too", lack.sure.size() - 1);
  return {.text = text, .flaw = cause->flaw, .version = Version{slot} + 1, .node = node, .at = cause->at};
}

void Sightings::conclude(const std::vector<Witness>& witnesses, const Troubles& troubles, Duration calm,
                         measure::Programs& found) const {
  std::uint64_t unjudged = 0;
  Witness blind = {};
  for (Slot slot = 0; slot < versions(); ++slot) {
    if (writes_[slot].acknowledged == kNever) continue;
    const Lack lack = lack_of(slot, witnesses);
    found.lacking += lack.sure.size();
    if (!lack.sure.empty())
      (lack.is_held || lack.unsure ? found.missing : found.gone)
          .push_back(finding_of(slot, lack, troubles, calm));
    else if (lack.unsure && ++unjudged == 1)
      blind = *lack.unsure;
  }
  if (unjudged == 0) return;
  found.warnings.push_back(
      {.text = fmt::format(
           "not judged: {} that node {} did not show; \"read\" follows it anew since {}, and cannot "
           "see what it had by then. A \"read\" with \"every\" can",
           shown_count(unjudged, "version"), blind.node, shown_time(blind.blind_until)),
       .flaw = kUnseen,
       .node = blind.node,
       .at = blind.blind_until});
}

/// Nobody can read the messages of a server, so versions may have travelled together.
Spread Sightings::spread(const std::vector<Witness>& witnesses) const {
  Spread spread = {.share_fate = true};
  for (Slot slot = 0; slot < versions(); ++slot) {
    const Write& write = writes_[slot];
    const Lack lack = lack_of(slot, witnesses);
    spread.acknowledged.push_back(write.acknowledged != kNever && !(lack.sure.empty() && lack.unsure));
    spread.entries.push_back(write.node);
    for (const auto& [node, blind_until] : witnesses)
      if (const Trail& own = nodes_[node].trails[slot]; own.held)
        spread.learnings.push_back(
            {own.seen, slot, node, node == write.node ? kInitiator : node, own.unseen});
  }
  std::ranges::sort(spread.learnings);
  return spread;
}

}  // namespace hearsay::workload
