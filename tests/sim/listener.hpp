#pragma once

// Records the messages of a simulated run with their fates, and which nodes go down and come up.

#include <map>
#include <tuple>
#include <vector>

#include "gossip/engine/observer.hpp"
#include "metrics/event.hpp"
#include "scenario/scenario.hpp"
#include "sim/simulation.hpp"

namespace hearsay::sim {

/// Keeps what happens in a run.
class Listener final : public engine::Observer, private metrics::EventSink {
 public:
  /// Version, sender, its life, round, index, copy.
  using Identity = std::tuple<Version, NodeId, Incarnation, Round, std::uint32_t, std::uint32_t>;

  std::vector<metrics::Event> all;  // in the order in which they were told
  std::map<Identity, metrics::Event> sent;
  std::vector<metrics::Event> changes;  // of nodes
  bool late = false;                    // an event came after a later instant was reached
  metrics::Outcome outcome;

 private:
  metrics::EventSink* events() override { return this; }
  void happened(const metrics::Event& event) override {
    using Kind = metrics::Event::Kind;
    all.push_back(event);
    if (event.kind == Kind::send)
      sent[{event.version, event.from, event.incarnation, event.round, event.index, event.copy}] = event;
    if (event.kind == Kind::up || event.kind == Kind::down) changes.push_back(event);
    late = late || event.at < reached_;
  }
  void reached(Tick now) override { reached_ = now; }

  Tick reached_ = 0;
};

inline Listener listen(const scenario::Scenario& scenario) {
  Listener listener;
  listener.outcome = run(scenario, listener);
  return listener;
}

/// Tells `each` of every message that is sent in both runs, as it is in the one and in the other.
template <typename Each>
void for_each_in_both(const Listener& one, const Listener& other, Each each) {
  for (const auto& [identity, message] : one.sent)
    if (const auto there = other.sent.find(identity); there != other.sent.end()) each(message, there->second);
}

}  // namespace hearsay::sim
