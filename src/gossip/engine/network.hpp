#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/message_batch.hpp"
#include "base/random.hpp"
#include "base/random_duration.hpp"
#include "faults/fault_layer.hpp"
#include "faults/selection.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::engine {

/// The latency between built-in nodes, in both worlds, if the scenario names none.
inline constexpr DurationModel kUsualLatency = {.low = kMillisecond, .high = kMillisecond};

/// What the engine must know of the world that a scenario runs in.
struct WorldTraits {
  /// The latency of messages if the scenario names none. Nothing: as fast as the world carries them.
  std::optional<DurationModel> latency = {};
  /// The least latency of any message, whatever the scenario says.
  Duration min_latency = 0;
  /// Messages go over real connections, and external clients may send and ask for any version at any time.
  bool has_sockets = false;
  /// The most that the machine can add to the time of a message. It is 0 if that is nothing, or has no limit.
  Duration slack = 0;
};

/// What lies between sender and receiver: the latency of links, and the faults.
class Network {
 public:
  /// A message has the latency of the first group it belongs to, else that of the network, else that of the
  /// world.
  Network(const scenario::Scenario& scenario, const WorldTraits& world);

  /// Decides which addressed messages are dropped, and sets the delay of each message that is not dropped.
  void apply_faults(MessageBatch& batch);

  /// Applies the faults to a single message that travels inside of others, like a request in its packets. It
  /// gets no latency, and counts only if it is dropped.
  void apply_faults_separately(MessageBatch& batch);

  /// Adds the latency of its link to each message. No fault sees them.
  void add_latency(MessageBatch& batch);

  /// Returns the next batch of copies that faults made in the last `apply_faults`, or null if none is left.
  /// The later faults have already seen the copies. Valid until the next call.
  MessageBatch* next_copies();

  /// Sends an addressed batch: faults drop, delay, copy or hold its messages. Calls `sent` with the
  /// batch, and then with each batch of copies. Then calls `release`.
  template <typename Sent, typename Released>
  void send(MessageBatch& batch, Sent sent, Released released) {
    apply_faults(batch);
    for (MessageBatch* each = &batch; each != nullptr; each = next_copies()) {
      if (each->has_marks()) faults_.holds().keep(*each);
      sent(*each);
    }
    release(released);
  }

  /// Calls `released` with each held message that may leave: others have passed it, or it has waited long
  /// enough.
  template <typename Released>
  void release(Released released) {
    while (faults_.holds().depart(released_batch_)) released(released_batch_);
  }

  /// The latency of an answer that does not count as a message. `drawn` is its random word. Returns nothing
  /// if a fault cuts the link.
  std::optional<Duration> response_latency(NodeId from, NodeId to, Tick at, std::uint32_t drawn);

  /// The least time that any message can take, whatever faults add; 0 if some have no latency.
  Duration min_latency() const;

  faults::FaultLayer& faults() { return faults_; }
  const faults::FaultLayer& faults() const { return faults_; }

  /// The message counts of each phase that an expectation names.
  const std::vector<metrics::PhaseMessages>& by_phase() const { return by_phase_; }

 private:
  struct Group {
    faults::NodeSelection a;
    faults::NodeSelection b;
    RandomDuration latency;
  };

  void leave(MessageBatch& batch, bool delayed);
  void count_by_phase(const MessageBatch& batch);
  const RandomDuration& latency_between(NodeId from, NodeId to);

  std::vector<Group> groups_;
  RandomDuration latency_;  // of messages that belong to no group
  bool drawn_;              // some latency is random
  RandomKey key_;
  faults::FaultLayer faults_;
  MessageBatch released_batch_;
  std::vector<scenario::Window> phases_;
  std::vector<metrics::PhaseMessages> by_phase_;
};

}  // namespace hearsay::engine
