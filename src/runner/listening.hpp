#pragma once

#include <cstdint>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "gossip/engine/observer.hpp"
#include "metrics/event.hpp"

namespace hearsay::runner {

/// An observer that forwards all calls to `next`, which must outlive it. A subclass overrides only the calls
/// that it wants to intercept.
template <typename Base = engine::Observer>
class ForwardingObserver : public Base {
 public:
  explicit ForwardingObserver(Base& next) : next_(next) {}

  void ready(const std::vector<std::uint16_t>& ports) override { next_.ready(ports); }
  void published(Version version) override { next_.published(version); }
  void learned(Version version, Tick at, NodeId holders, bool commits) override {
    next_.learned(version, at, holders, commits);
  }
  void lost(Version version, NodeId holding, NodeId required) override {
    next_.lost(version, holding, required);
  }
  void failed(const std::string& finding) override { next_.failed(finding); }
  void progress(const engine::Progress& progress) override { next_.progress(progress); }
  metrics::EventSink* events() override { return next_.events(); }
  bool interrupted() override { return next_.interrupted(); }

 protected:
  Base& next_;
};

/// An observer that copies the events of a run to a sink, and forwards all calls and events to another
/// observer.
class EventObserver : public ForwardingObserver<>, private metrics::EventSink {
 public:
  /// `observer` and `sink` must outlive this object.
  EventObserver(engine::Observer& observer, metrics::EventSink& sink)
      : ForwardingObserver(observer), sink_(sink) {}

  metrics::EventSink* events() override {
    next_sink_ = next_.events();
    return this;
  }

 private:
  void happened(const metrics::Event& event) override {
    sink_.happened(event);
    if (next_sink_ != nullptr) next_sink_->happened(event);
  }
  void reached(Tick now) override {
    sink_.reached(now);
    if (next_sink_ != nullptr) next_sink_->reached(now);
  }

  metrics::EventSink& sink_;
  metrics::EventSink* next_sink_ = nullptr;  // The event sink of the wrapped observer; null if it has none.
};

}  // namespace hearsay::runner
