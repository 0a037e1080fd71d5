#include "faults/message_rule.hpp"

#include <tuple>
#include <utility>

#include "base/bytes.hpp"
#include "base/wide.hpp"

namespace hearsay::faults {
namespace {

HEARSAY_WIDE void mark_undropped(std::size_t count, const FaultId* dropped_by, std::uint8_t* marks) {
  for (std::size_t i = 0; i < count; ++i) marks[i] = static_cast<std::uint8_t>(dropped_by[i] == kNoFault);
}

/// Only the traffic of servers has ports.
bool is_of_servers(const Traffic& traffic) { return traffic.from_port != 0 || traffic.to_port != 0; }

}  // namespace

MessageRule::MessageRule(std::unique_ptr<MessageFault> fault, const Context& context, std::size_t index)
    : fault_(std::move(fault)),
      index_(index),
      window_(context.rule.window),
      ends_(context),
      openers_(context.rule.opened_by, context, "opener"),
      aim_(context.rule),
      names_initiator_(scenario::names_initiator(context.rule)),
      limit_(context.rule.limit.value_or(kNoLimit)) {}

std::uint64_t MessageRule::apply(MessageBatch& batch, std::uint64_t opening, Effects& effects) {
  // The traffic filter `aim_` applies to the traffic of servers. The messages of built-in nodes are only
  // filtered if the rule names a protocol.
  const Traffic& traffic = batch.traffic();
  if ((is_of_servers(traffic) || aim_.is_narrow()) && !aim_.takes(batch)) return 0;
  if (!openers_.matches(traffic.opener, opening)) return 0;
  if (!is_of_servers(traffic) || !names_initiator_)
    return traffic.is_local ? 0 : apply_to_selected(batch, opening, effects);

  // A rule that names the initiator hits only the clients' writes, and sees the client as the initiator.
  if (!traffic.client_link) return 0;
  const std::pair machines(batch.from()[0], batch.to()[0]);
  std::tie(batch.from()[0], batch.to()[0]) = *traffic.client_link;
  const std::uint64_t hits = apply_to_selected(batch, opening, effects);
  std::tie(batch.from()[0], batch.to()[0]) = machines;
  return hits;
}

std::uint64_t MessageRule::apply_to_selected(MessageBatch& batch, std::uint64_t opening, Effects& effects) {
  const std::uint64_t eligible = mark(batch, opening, effects);
  if (eligible == 0) return 0;
  effects.set_next_rule(place_ + 1);
  const std::uint64_t hits = hit(batch, eligible, effects);
  eligible_count_ += eligible;
  hits_ += hits;
  if (is_of_servers(batch.traffic())) count_units(batch, hits);
  return hits;
}

/// Adds hits on the traffic of servers to the count of datagrams, TCP packets, HTTP requests or HTTP
/// responses. A batch of such traffic has a single message.
void MessageRule::count_units(const MessageBatch& batch, std::uint64_t hits) {
  if (batch.traffic().unit == Traffic::Unit::datagram || batch.traffic().unit == Traffic::Unit::fragment)
    units_.datagrams += hits;
  else if (batch.traffic().unit != Traffic::Unit::request)
    units_.packets += hits;
  else
    (batch.dropped_by()[0] == kNoFault && (batch.marks(0) & kUnanswered) != 0 ? units_.responses
                                                                              : units_.requests) += hits;
}

std::uint64_t MessageRule::mark(const MessageBatch& batch, std::uint64_t opening, const Effects& effects) {
  eligible_.resize(batch.size());
  mark_undropped(batch.size(), batch.dropped_by().data(), eligible_.data());
  ends_.from.mark(batch.from(), opening, eligible_);
  ends_.to.mark(batch.to(), opening, eligible_);
  fault_->narrow(batch, opening, effects, eligible_);
  return sum_of_bytes(eligible_);
}

std::uint64_t MessageRule::hit(MessageBatch& batch, std::uint64_t eligible, Effects& effects) {
  const std::uint64_t left = limit_ - hits_;
  if (eligible <= left) return fault_->apply(batch, eligible_, id(), effects);
  if (left != 0) return hit_in_parts(batch, effects);
  fault_->pass_through(batch, eligible_, effects);
  return 0;
}

// Applies the fault to a batch with more eligible messages than the limit still allows. The fault gets them
// in parts, each no larger than the remaining limit, so it cannot exceed the limit.
std::uint64_t MessageRule::hit_in_parts(MessageBatch& batch, Effects& effects) {
  std::uint64_t hits = 0;
  for (std::size_t i = 0; i < batch.size();) {
    const std::uint64_t left = limit_ - hits_ - hits;
    std::uint64_t taken = 0;
    part_.assign(batch.size(), 0);
    for (; i < batch.size() && (left == 0 || taken < left); ++i) taken += part_[i] = eligible_[i];
    if (taken == 0) break;
    if (left != 0)
      hits += fault_->apply(batch, part_, id(), effects);
    else
      fault_->pass_through(batch, part_, effects);
  }
  return hits;
}

}  // namespace hearsay::faults
