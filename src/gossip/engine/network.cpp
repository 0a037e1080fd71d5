#include "gossip/engine/network.hpp"

#include <algorithm>

#include "base/wide.hpp"
#include "faults/kinds.hpp"
#include "scenario/phase.hpp"

namespace hearsay::engine {
namespace {

RandomDuration at_least(Duration min, DurationModel model) {
  model.low = std::max(model.low, min);
  model.high = std::max(model.high, min);
  return RandomDuration(model);
}

/// Counts the messages that are delayed and not dropped.
HEARSAY_WIDE std::uint32_t count_late(std::size_t count, const FaultId* dropped_by,
                                      const std::uint32_t* delay) {
  std::uint32_t late = 0;
  for (std::size_t i = 0; i < count; ++i)
    late += static_cast<std::uint32_t>(dropped_by[i] == kNoFault) & static_cast<std::uint32_t>(delay[i] > 0);
  return late;
}

}  // namespace

Network::Network(const scenario::Scenario& scenario, const WorldTraits& world)
    : latency_(at_least(world.min_latency, scenario.network.latency
                                               ? *scenario.network.latency
                                               : world.latency.value_or(DurationModel{}))),
      drawn_(!latency_.constant()),
      key_(scenario.seed, "latency"),
      faults_(scenario.faults, scenario.seed, scenario.cluster.nodes, !scenario.network.groups.empty(),
              faults::longest_delay_in(scenario).duration) {
  const scenario::Fault nothing = {};
  const faults::Context context = faults::context_of(nothing, scenario.seed, scenario.cluster.nodes);
  for (const scenario::LatencyGroup& group : scenario.network.groups) {
    groups_.push_back({faults::NodeSelection(group.a, context, {}),
                       faults::NodeSelection(group.b, context, {}),
                       at_least(world.min_latency, group.latency)});
    drawn_ = drawn_ || !groups_.back().latency.constant();
  }
  if (std::ranges::all_of(scenario.expectations, &std::string::empty, &scenario::Expectation::during)) return;
  for (const scenario::Phase& phase : scenario::phases(scenario)) {
    if (!std::ranges::contains(scenario.expectations, phase.name, &scenario::Expectation::during)) continue;
    phases_.push_back(phase.window);
    by_phase_.push_back({.name = phase.name});
  }
}

void Network::apply_faults(MessageBatch& batch) { leave(batch, faults_.apply(batch)); }

void Network::apply_faults_separately(MessageBatch& batch) {
  faults_.apply(batch);
  if (batch.dropped_by()[0] != kNoFault && !batch.traffic().is_local) count_by_phase(batch);
}

MessageBatch* Network::next_copies() {
  MessageBatch* const copies = faults_.next_copies();
  if (copies != nullptr) leave(*copies, true);
  return copies;
}

/// Counts the messages that faults have delayed, and then adds the latency. The order matters: until the
/// latency is added, every delay above 0 comes from a fault.
void Network::leave(MessageBatch& batch, bool delayed) {
  if (batch.traffic().is_local) return;
  if (delayed) batch.count_delayed(count_late(batch.size(), batch.dropped_by().data(), batch.delay().data()));
  for (std::size_t i = 0; delayed && batch.has_marks() && i < batch.size(); ++i)
    if (batch.dropped_by()[i] == kNoFault && batch.delay()[i] == 0 && (batch.marks(i) & kHeldBack) != 0)
      batch.count_delayed(1);
  if (!phases_.empty()) count_by_phase(batch);
  add_latency(batch);
}

void Network::count_by_phase(const MessageBatch& batch) {
  for (std::size_t phase = 0; phase < phases_.size(); ++phase)
    for (std::size_t i = 0; i < batch.size(); ++i) {
      if (!phases_[phase].open(batch.at()[i])) continue;
      const bool is_forwarded = batch.dropped_by()[i] == kNoFault;
      const bool late = batch.delay()[i] > 0 || (batch.marks(i) & kHeldBack) != 0;
      metrics::PhaseMessages& messages = by_phase_[phase];
      ++messages.sent;
      messages.duplicated += batch.copy() != 0 ? 1 : 0;
      messages.dropped += is_forwarded ? 0 : 1;
      messages.delayed += is_forwarded && late ? 1 : 0;
    }
}

void Network::add_latency(MessageBatch& batch) {
  if (drawn_) batch.draw(key_);
  if (groups_.empty()) return latency_.add(batch.drawn(), batch.delay());
  for (std::size_t i = 0; i < batch.size(); ++i)
    batch.delay()[i] +=
        static_cast<std::uint32_t>(latency_between(batch.from()[i], batch.to()[i]).of(batch.drawn()[i]));
}

std::optional<Duration> Network::response_latency(NodeId from, NodeId to, Tick at, std::uint32_t drawn) {
  if (faults_.cuts(from, to, at)) return std::nullopt;
  return latency_between(from, to).of(drawn);
}

const RandomDuration& Network::latency_between(NodeId from, NodeId to) {
  const auto group = std::ranges::find_if(groups_, [&](Group& each) {
    return from != kInitiator && ((each.a.matches(from, 0) && each.b.matches(to, 0)) ||
                                  (each.b.matches(from, 0) && each.a.matches(to, 0)));
  });
  return group == groups_.end() ? latency_ : group->latency;
}

Duration Network::min_latency() const {
  Duration min = latency_.min();
  for (const Group& group : groups_) min = std::min(min, group.latency.min());
  return min;
}

}  // namespace hearsay::engine
