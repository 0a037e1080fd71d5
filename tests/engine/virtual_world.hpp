#pragma once

// A simulated world that stops at any instant, and keeps what happened in it for tests to look at.

#include <optional>
#include <string>
#include <vector>

#include "gossip/engine/engine.hpp"
#include "metrics/event.hpp"
#include "tests/support/written.hpp"

namespace hearsay::engine {

/// A node went down or came up.
struct Change {
  Tick at;
  NodeId node;
  bool up;

  friend bool operator==(const Change&, const Change&) = default;
};

/// What an observer was told when a node learned a version.
struct Learned {
  Tick at;
  Version version;
  NodeId holders;
  bool commits;
};

class VirtualWorld final : private Observer, private metrics::EventSink {
 public:
  /// Messages take 1 ms unless the scenario says otherwise. `for_clients`: outside clients may come at any
  /// time, as they do in a world with sockets.
  explicit VirtualWorld(scenario::Scenario scenario, bool for_clients = false);
  explicit VirtualWorld(const std::string& toml, bool for_clients = false)
      : VirtualWorld(testing::written(toml), for_clients) {}

  Engine& engine() { return engine_; }
  Tick now() const { return now_; }

  /// Lets everything happen that is due at `until` or before.
  void pass(Tick until);

  /// Runs to the end, as a simulation does, and returns what was measured.
  metrics::Outcome run();

  /// Ends the run here, as ^C does.
  metrics::Outcome interrupt() { return engine_.finish(true); }

  /// An outside client tells a node a version. Returns whether the node learned it.
  bool tell(NodeId node, Version version);

  /// All events of one kind, in the order in which they were told.
  std::vector<metrics::Event> all(metrics::Event::Kind kind) const;
  std::vector<metrics::Event> sent() const { return all(metrics::Event::Kind::send); }

  const std::vector<Learned>& deliveries() const { return learned_; }
  const std::vector<Version>& publishes() const { return published_; }
  std::vector<Change> changes() const;

 private:
  metrics::EventSink* events() override { return this; }
  void happened(const metrics::Event& event) override { events_.push_back(event); }
  void published(Version version) override { published_.push_back(version); }
  void learned(Version version, Tick at, NodeId holders, bool commits) override;

  bool take_next(Tick last);

  scenario::Scenario scenario_;
  Tick now_ = 0;
  std::vector<metrics::Event> events_;
  std::vector<Learned> learned_;
  std::vector<Version> published_;
  Engine engine_;  // last: it tells the others what happens
};

}  // namespace hearsay::engine
