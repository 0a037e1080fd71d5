#pragma once

// Buffers the trace events of a run, and emits them in time order at its end. They cannot be streamed,
// because the deliveries are known only after the final read.

#include <algorithm>
#include <utility>
#include <vector>

#include "faults/fault_layer.hpp"
#include "metrics/event.hpp"

namespace hearsay::harness {

class EventLog {
 public:
  /// `sink` is null if no events are wanted. Nothing is then stored.
  explicit EventLog(metrics::EventSink* sink) : sink_(sink) {}

  void add(metrics::Event event) {
    if (sink_ != nullptr) events_.push_back(std::move(event));
  }

  /// Adds an event about a message that carries the versions `carried`.
  void add_message(metrics::Event event, const std::vector<VersionIndex>& carried) {
    if (sink_ == nullptr) return;
    for (const VersionIndex index : carried) event.more.push_back(Version{index} + 1);
    if (!carried.empty()) {
      event.version = event.more.front();
      event.more.erase(event.more.begin());
    }
    add(std::move(event));
  }

  /// Adds an event for each opening and closing of a fault window between `begin` and `end`, up to a limit.
  void add_windows(const faults::FaultLayer& faults, Tick begin, Tick end) {
    const std::size_t max = events_.size() + 10'000;
    for (Tick at = faults.next_window(begin - 1); at <= end && events_.size() < max && sink_ != nullptr;
         at = faults.next_window(at))
      faults.for_each_window_change(at, [&](const metrics::Event& event) { add(event); });
  }

  /// Adds the opening and closing events of one fault whose trigger has just fired, up to `end`. `words`
  /// describes what the fault does.
  void add_windows(const scenario::Window& window, FaultId fault, Tick end, const std::string& words) {
    constexpr int kMax = 1'000;
    Tick at = window.at;
    for (int changes = 0; sink_ != nullptr && at <= end && changes < kMax; ++changes) {
      if (window.open(at) != window.open(at - 1))
        add({.at = at,
             .kind = window.open(at) ? metrics::Event::Kind::open : metrics::Event::Kind::close,
             .fault = fault,
             .type = words});
      at = faults::Window(window).change_after(at);
    }
  }

  void flush() {
    // Within one instant, publications come first, so that they precede the deliveries of their versions.
    const auto when = [](const metrics::Event& event) {
      return std::tuple(event.at, event.kind != metrics::Event::Kind::publish, event.kind);
    };
    std::ranges::stable_sort(events_, {}, when);
    for (const metrics::Event& event : events_) {
      sink_->reached(event.at);
      sink_->happened(event);
    }
  }

 private:
  metrics::EventSink* sink_;
  std::vector<metrics::Event> events_;
};

}  // namespace hearsay::harness
