#include "checks/evaluation/attribution.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"
#include "scenario/groups.hpp"

namespace hearsay::checks {

using history::ObservedVersions;
using history::Outages;

LossAttribution::LossAttribution(const Context& context)
    : programs_(context.scenario.programs),
      history_(context.history),
      observed_(history_.observed_versions()),
      outages_(history_.outages()),
      hints_fit_(observed_.hints_fit()),
      forgets_all_(forgets_all()),
      has_initiator_(scenario::generates_own_writes(context.scenario) &&
                     scenario::has_one_process(context.scenario)) {}

/// Returns the name of a write for the text of a finding. Writes are numbered from 1, and usually the value
/// written is that number. The name is then `noun_of_number` and the number, such as "version 7". If the
/// value differs, or the program has named the write itself, both are shown, such as "write 7 (value 12)".
std::string LossAttribution::name_of(VersionIndex index, std::string_view noun_of_number) const {
  if (const std::string& name = observed_.write(index).name;
      !name.empty() && name != std::to_string(index + 1))
    return fmt::format("write {} ({})", index + 1, quoted_output(name));
  const std::int64_t value = observed_.write(index).value;
  return value == index + 1 ? fmt::format("{} {}", noun_of_number, value)
                            : fmt::format("write {} (value {})", index + 1, value);
}

/// Returns the subject and the verb for a write, such as "node 2 acknowledged". If all nodes share one
/// process and one log, the node that made a write is unknown.
std::string LossAttribution::describe_writer(const ObservedVersions::Write& write) const {
  return has_initiator_ ? "the program made"
                        : fmt::format("node {} {}", write.node, write.name.empty() ? "acknowledged" : "made");
}

metrics::Finding LossAttribution::why_gone(VersionIndex index) const {
  const ObservedVersions::Write& write = observed_.write(index);
  if (has_initiator_ && !has_spread(index) && observed_.trail(index, write.node).seen == kNever)
    return finding(fmt::format("the program made {} at {}, and it reached no node", name_of(index),
                               format_time(write.asked)),
                   {"", kNotReached, write.asked}, index, write.node);
  // If the write went to a node that accepts writes but is never read, such as a gateway, the text describes
  // a node that should have received the write instead.
  const std::vector<NodeId> readable_nodes = history_.readable_nodes();
  const NodeId node = history_.node_requirements(write.node).holds_versions || readable_nodes.empty()
                          ? write.node
                          : first_missing_node(index, readable_nodes);
  Seen seen = what_was_seen(index, node);
  if (node != write.node)
    return finding(
        fmt::format("at the end no node has {}. Node {} lacks it: {}", name_of(index), node, seen.text), seen,
        index, write.node);
  if (observed_.trail(index, write.node).missing_at != kNever && has_spread(index) && !programs_.expires)
    seen.text += ". If writes expire by design, set \"expires\" in [nodes]";
  if (may_be_owned(index))
    seen.text +=
        ". The others dropped it after that. If a write ends with the node that took it, set owned = true in "
        "[nodes]";
  return finding(fmt::format("{} {} at {}, and at the end no node has it: {}", describe_writer(write),
                             name_of(index), format_time(write.acknowledged), seen.text),
                 seen, index, write.node);
}

metrics::Finding LossAttribution::why_missing(VersionIndex index, const std::vector<NodeId>& missing) const {
  const NodeId node = first_missing_node(index, missing);
  const Seen seen = what_was_seen(index, node);
  std::string text =
      fmt::format("node {} lacks {} at the end: {}", node, name_of(index, "version"), seen.text);
  if (missing.size() == 2) text += ". Another node lacks it, too";
  if (missing.size() > 2) text += fmt::format(". {} other nodes lack it, too", missing.size() - 1);
  if (const std::vector<NodeId> sources = history_.required_writes().sources_of(index);
      !sources.empty() && observed_.holder(node).killed != kNever)
    text +=
        fmt::format(". {} {} it", capitalized(nodes_in_words(sources)), sources.size() == 1 ? "has" : "have");
  return finding(text, seen, index, node);
}

metrics::Finding LossAttribution::finding(const std::string& text, const Seen& seen, VersionIndex index,
                                          NodeId node) const {
  const ObservedVersions::Trail& own = observed_.trail(index, node);
  return {.text = text,
          .kind = seen.kind,
          .version = Version{index} + 1,
          .node = node,
          .at = seen.at,
          .attributed_faults = seen.attributed_faults,
          .mark = own.missing_at != kNever ? "a node that stays up forgets it"
                  : own.killed != kNever   ? "a restart takes it"
                                           : "it never arrives"};
}

/// Returns the node of `missing` that best explains the loss. A node that once had the write, or was sent it,
/// may be why the others never got it. The next best is a node to which messages were lost.
NodeId LossAttribution::first_missing_node(VersionIndex index, const std::vector<NodeId>& missing) const {
  return *std::ranges::min_element(missing, {}, [&](NodeId node) {
    const ObservedVersions::Trail& own = observed_.trail(index, node);
    return std::tuple(own.had == kNever, !hints_fit_ || own.first_sent_at == kNever,
                      !hints_fit_ || own.missed == kNever);
  });
}

/// Whether the program seems to store nothing: after a kill, no node kept any write that was not sent to it
/// again, not even one that it had had for a while.
bool LossAttribution::forgets_all() const {
  constexpr Duration kLong = 300 * kMillisecond;
  bool had_for_long = false;
  for (VersionIndex index = 0; index < observed_.versions(); ++index)
    for (NodeId node = 0; node < observed_.nodes(); ++node) {
      const ObservedVersions::Trail& own = observed_.trail(index, node);
      const bool was_sent_again = own.first_sent_at != kNever && own.last_sent_at > own.killed;
      if (observed_.holder(node).wiped || own.killed == kNever || was_sent_again) continue;
      if (own.held) return false;
      had_for_long |= own.killed - own.had >= kLong;
    }
  return had_for_long;
}

LossAttribution::Seen LossAttribution::what_was_seen(VersionIndex index, NodeId node) const {
  const ObservedVersions::Trail& own = observed_.trail(index, node);
  if (own.missing_at != kNever)
    return {fmt::format("it still served the write at {}, and no longer at {}", format_time(own.kept),
                        format_time(own.missing_at)),
            kNotKept, own.missing_at};
  if (own.killed != kNever) return forgotten(index, node);
  const ObservedVersions::Write& write = observed_.write(index);
  if (const history::Hint* suspicion = history_.hint(node, history::Hint::About::versions))
    return {suspicion->text, suspicion->kind, write.acknowledged};
  if (has_initiator_) return unexplained(index, node);
  if (node == write.node && !history_.is_up(node)) return {"that node is down", kCrash, write.acknowledged};
  if (node == write.node)
    return {"it took the write and was not killed, but no read showed it there", kNotKept,
            write.acknowledged};
  if (hints_fit_ && own.first_sent_at != kNever) return sent_without_effect(index, node);
  if (hints_fit_ && own.missed != kNever) return never_sent(index, node);
  return unexplained(index, node);
}

/// Explains the case of a node that had the write, was killed, and no longer has it.
LossAttribution::Seen LossAttribution::forgotten(VersionIndex index, NodeId node) const {
  const ObservedVersions::Trail& own = observed_.trail(index, node);
  const bool took_write = node == observed_.write(index).node;
  const Outages::Absence& down = *outages_.absence(node, own.killed - 1);
  Seen seen = {"", kNotRecovered, own.killed};
  seen.text = fmt::format(
      "{} {} at {}, {} after that node {} the write", outages_.name_of(down.by, seen.attributed_faults),
      down.deed(fmt::format("node {}", node)), format_time(own.killed), format_time(own.killed - own.had),
      !took_write                           ? "served"
      : observed_.write(index).name.empty() ? "acknowledged"
                                            : "made");

  if (!history_.is_up(node)) {
    seen.text += ". The node is still down";
    seen.kind = kNotReached;
  } else if (observed_.holder(node).wiped) {
    seen.text += ". Its data was wiped";
  } else if (forgets_all_) {
    seen.text += ". It came back without any of its writes";
    seen.kind = kForgetsAll;
  } else {
    seen.text += ". It came back without that write";
    if (took_write) seen.kind = kAnswersEarly;
  }
  if (seen.kind.name == kNotRecovered.name &&
      !observed_.missing_replicas_of(index, history_.readable_nodes()).is_held)
    seen.kind = kNotReached;
  return seen;
}

/// Explains the case of a node that a message with the value has reached, but that never showed the write.
/// The message may only have announced the write. So the loss is attributed to this node only if no other
/// message was lost.
LossAttribution::Seen LossAttribution::sent_without_effect(VersionIndex index, NodeId node) const {
  const ObservedVersions::Trail& own = observed_.trail(index, node);
  const ObservedVersions::Holder& holder = observed_.holder(node);
  Seen seen = {fmt::format("a message with that value reached it at {}", format_time(own.first_sent_at)),
               kNotReached, own.first_sent_at};
  if (holder.killed != kNever && holder.killed >= own.first_sent_at) {
    seen.text +=
        ", and " + outages_.text_of(*outages_.absence(node, holder.killed - 1), "it", seen.attributed_faults);
    seen.kind = kNotRecovered;
    return seen;
  }
  seen.text += ", but no read showed the write there";
  if (own.dropped > 0)
    seen.text +=
        fmt::format(". {} dropped {} with that value", outages_.name_of(own.by, seen.attributed_faults),
                    format_count(own.dropped, "other message"));
  else if (std::max(holder.missed, observed_.holder(own.from).missed) < own.first_sent_at)
    seen.kind = kNotKept;
  return seen;
}

LossAttribution::Seen LossAttribution::never_sent(VersionIndex index, NodeId node) const {
  const ObservedVersions::Trail& own = observed_.trail(index, node);
  const std::string messages =
      own.dropped == 1 ? "the only message" : fmt::format("all {} messages", own.dropped);
  std::set<FaultId> attributed_faults;
  const std::string fate = own.refused > 0 ? "it was down when that value came"
                                           : fmt::format("{}{} dropped {} that carried that value to it",
                                                         outages_.name_of(own.by, attributed_faults),
                                                         own.by_several ? " and other faults" : "", messages);
  return {fate + ", and nobody sent it again", kNotRetried, own.missed, attributed_faults};
}

/// Explains the case in which no message is known to have carried the write. The text then names an outage or
/// dropped messages that may be the cause, without proof.
LossAttribution::Seen LossAttribution::unexplained(VersionIndex index, NodeId node) const {
  const ObservedVersions::Write& write = observed_.write(index);
  Seen seen = {fmt::format("{} it at {}", describe_writer(write), format_time(write.acknowledged)),
               kNotReached, write.acknowledged};
  const Outages::Absence* writer = has_spread(index) ? nullptr : outages_.absence(write.node, write.asked);
  const Outages::Absence* absent = outages_.absence(node, write.asked, true);
  std::set<FaultId> dropping_faults;
  const std::string losses = losses_of(index, node, dropping_faults);
  const bool is_direct = observed_.are_all_direct() && !has_initiator_;
  if (writer != nullptr && (losses.empty() || writer->from < write.acknowledged + kSecond)) {
    seen.text += ", and " + outages_.text_of(*writer, "that node", seen.attributed_faults);
  } else if (is_direct && observed_.holder(write.node).sent < write.asked) {
    seen.text += ", and then sent nothing to any other node";
    seen.kind = kNotSent;
  } else if (is_direct && hints_fit_ && !write.sent) {
    seen.text += ", and none of its messages had that value, though they had others";
    seen.kind = kNotSent;
  } else if (absent != nullptr && (losses.empty() || absent->from <= write.acknowledged)) {
    seen.text += ", and " + outages_.text_of(*absent, fmt::format("node {}", node), seen.attributed_faults);
    if (absent->why != history::NodeChange::Type::paused &&
        observed_.missing_replicas_of(index, history_.readable_nodes()).is_held)
      seen.kind = kNotRecovered;
  } else {
    seen.text +=
        ", and " + (losses.empty() ? fmt::format("no message to node {} was lost after that", node) : losses);
    seen.attributed_faults = dropping_faults;
  }
  return seen;
}

/// Whether to suggest `owned = true`, with which a write lives only as long as the node that accepted it.
/// That fits if a node that stayed up dropped the write after its writer went down.
bool LossAttribution::may_be_owned(VersionIndex index) const {
  const Tick killed = observed_.trail(index, observed_.write(index).node).killed;
  for (NodeId node = 0; programs_.server && !programs_.owned && node < observed_.nodes(); ++node)
    if (const Tick missing_at = observed_.trail(index, node).missing_at;
        missing_at != kNever && missing_at >= killed)
      return true;
  return false;
}

bool LossAttribution::has_spread(VersionIndex index) const {
  for (NodeId node = 0; node < observed_.nodes(); ++node)
    if (node != observed_.write(index).node && observed_.trail(index, node).seen != kNever) return true;
  return false;
}

/// Describes the dropped messages that may explain why `node` is missing the write. If no other node got the
/// write, it was probably lost on its way out of the writer, so those messages are tried first.
std::string LossAttribution::losses_of(VersionIndex index, NodeId node,
                                       std::set<FaultId>& attributed_faults) const {
  const ObservedVersions::Write& write = observed_.write(index);
  std::array ends = {std::pair(node, Outages::Direction::to),
                     std::pair(write.node, Outages::Direction::from)};
  if (!has_spread(index)) std::swap(ends[0], ends[1]);
  for (const auto& [end, way] : ends)
    if (std::string losses = outages_.losses(end, way, write.asked, attributed_faults); !losses.empty())
      return losses;
  return "";
}

namespace {

bool may_touch(const scenario::Fault& fault, NodeId node) {
  const auto may_have = [node](const scenario::Selector& each) {
    return each.kind != scenario::Selector::Kind::ids || each.random() || scenario::selects(each, node);
  };
  if (fault.is_on_messages) return may_have(fault.from) || may_have(fault.to);
  const scenario::Selector* const nodes = fault.traits().nodes;
  return nodes == nullptr || may_have(*nodes);
}

}  // namespace

std::string arrival_in_words(const Context& context, VersionIndex index, NodeId node, Tick at) {
  const history::History& history = context.history;
  const ObservedVersions::Write& write = history.observed_versions().write(index);
  const std::string text = fmt::format("node {} took write {} at {}, and node {} {}", write.node, index + 1,
                                       format_time(write.asked), node,
                                       at == kNever ? "never showed it"
                                       : at > history.observed_versions().trail(index, node).seen
                                           ? "showed it again only at " + format_time(at)
                                           : "showed it only at " + format_time(at));
  const Outages& outages = history.outages();
  std::set<FaultId> named;
  std::vector<std::string> clauses = outages.all_that_hit(write.node, node, write.asked, at, named);
  // Also name the active faults that neither drop messages nor take nodes down. The history does not show
  // which nodes they hit, so this relies on their selectors.
  for (const FaultId id : outages.open_within(write.asked, at))
    if (const scenario::Fault& fault = context.scenario.faults.at(id - 1U);
        !named.contains(id) && !fault.may_drop() && fault.effect != scenario::Effect::pauses &&
        fault.effect != scenario::Effect::stops && (may_touch(fault, write.node) || may_touch(fault, node)))
      clauses.push_back(outages.name_of(id, named) + " was active");
  return clauses.empty() ? text : fmt::format("{}. Meanwhile, {}", text, fmt::join(clauses, "; "));
}

}  // namespace hearsay::checks
