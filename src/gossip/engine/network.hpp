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

/// What the engine must know about the world in which a scenario runs.
struct WorldTraits {
  /// The latency of messages if the scenario names none. If this is empty, too, no latency is added.
  std::optional<DurationModel> latency = {};
  /// The minimum latency of any message, whatever the scenario says.
  Duration min_latency = 0;
  /// Whether messages go over real connections. External clients may then send or request any version at any
  /// time.
  bool has_sockets = false;
  /// The most real time that the machine can add to one hop. 0 if it adds none, or if there is no bound.
  Duration slack = 0;
};

/// The simulated network between sender and receiver: the latency of the links, and the faults.
class Network {
 public:
  /// A message gets the latency of the first `[[network.group]]` that matches its link. Otherwise it gets the
  /// latency of `[network]`, or else the default of `world`.
  Network(const scenario::Scenario& scenario, const WorldTraits& world);

  /// Applies the faults and the latency to a batch whose receivers are set. Afterwards, each message is
  /// dropped or has its total delay.
  void apply_faults(MessageBatch& batch);

  /// Applies the faults to a single message that travels inside other messages, such as an HTTP request
  /// inside TCP packets. It gets no latency, and is added to the counts of `by_phase` only if it is dropped.
  void apply_faults_separately(MessageBatch& batch);

  /// Adds the latency of its link to each message, without applying any fault.
  void add_latency(MessageBatch& batch);

  /// Returns the next batch of copies that faults made in the last `apply_faults`, or null if none is left.
  /// The later faults and the latency have been applied to it. It is valid until the next call.
  MessageBatch* next_copies();

  /// Applies the faults to a batch whose receivers are set. Calls `sent` with the batch, and then with each
  /// batch of copies that faults have made. Finally calls `released` with each message that a fault had held
  /// back and that may now leave.
  template <typename Sent, typename Released>
  void send(MessageBatch& batch, Sent sent, Released released) {
    apply_faults(batch);
    for (MessageBatch* each = &batch; each != nullptr; each = next_copies()) {
      if (each->has_marks()) faults_.holds().keep(*each);
      sent(*each);
    }
    release(released);
  }

  /// Calls `released` with each held message that may now leave, because enough others have overtaken it or
  /// because it has timed out.
  template <typename Released>
  void release(Released released) {
    while (faults_.holds().depart(released_batch_)) released(released_batch_);
  }

  /// Returns the latency of an acknowledgement, or nothing if a fault cuts the link. An acknowledgement is a
  /// response that only says which versions a node holds, and no other fault affects it. `drawn` is the
  /// random number from which the latency is computed.
  std::optional<Duration> response_latency(NodeId from, NodeId to, Tick at, std::uint32_t drawn);

  /// The shortest time that any message can take. 0 if some link has no latency.
  Duration min_latency() const;

  faults::FaultLayer& faults() { return faults_; }
  const faults::FaultLayer& faults() const { return faults_; }

  /// The message counts of each phase that an expectation names in its key `during`. A phase is a named
  /// interval of the run, such as the window of a fault.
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
  RandomDuration latency_;  // The latency of the links that match no `[[network.group]]`.
  bool drawn_;              // Whether any latency is random.
  RandomKey key_;
  faults::FaultLayer faults_;
  MessageBatch released_batch_;
  std::vector<scenario::Window> phases_;
  std::vector<metrics::PhaseMessages> by_phase_;
};

}  // namespace hearsay::engine
