#pragma once

#include <cstdint>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "engine/observer.hpp"
#include "results/measure/event.hpp"

namespace hearsay::runner {

/// An observer that passes the events of a run to a sink, and everything to another observer.
class Listening : public engine::Observer, private measure::EventSink {
 public:
  /// `observer` and `sink` must outlive this object.
  Listening(engine::Observer& observer, measure::EventSink& sink) : observer_(observer), sink_(sink) {}

  void ready(const std::vector<std::uint16_t>& ports) override { observer_.ready(ports); }
  void published(Version version) override { observer_.published(version); }
  void learned(Version version, Tick at, NodeId holders, bool commits) override {
    observer_.learned(version, at, holders, commits);
  }
  void progress(const engine::Progress& progress) override { observer_.progress(progress); }
  bool interrupted() override { return observer_.interrupted(); }

  measure::EventSink* events() override {
    its_sink_ = observer_.events();
    return this;
  }

 private:
  void happened(const measure::Event& event) override {
    sink_.happened(event);
    if (its_sink_ != nullptr) its_sink_->happened(event);
  }
  void reached(Tick now) override {
    sink_.reached(now);
    if (its_sink_ != nullptr) its_sink_->reached(now);
  }

  engine::Observer& observer_;
  measure::EventSink& sink_;
  measure::EventSink* its_sink_ = nullptr;  // the sink of the other observer; null: it has none
};

}  // namespace hearsay::runner
