#pragma once

// The latency that Maelstrom prints for sets, by the rule of Jepsen's checker "set-full". It runs from when a
// value is first known to exist until the last read that missed it was sent. So it depends on how often
// clients read, and it is shorter than the time until the last node has the value.

#include <algorithm>
#include <cstdint>
#include <vector>

#include "measure/outcome.hpp"
#include "workload/history.hpp"

namespace hearsay::workload {

class StableLatency {
 public:
  /// A client sent a read at `asked`. Its answer shows the versions whose slots are true.
  void read(const std::vector<bool>& held, Tick asked, Tick now) {
    values_.resize(held.size());
    for (Slot slot = 0; slot < held.size(); ++slot) {
      Value& value = values_[slot];
      if (held[slot])
        value.shown = std::min(value.shown, now);
      else
        value.missed = std::max(value.missed, asked);
    }
  }

  /// Adds the latencies of these versions, which all nodes serve in the end.
  void add_to(measure::MaelstromFigures& figures, const std::vector<Slot>& stable,
              const History& history) const {
    std::vector<Duration> latencies;
    for (const Slot slot : stable) {
      const Value value = slot < values_.size() ? values_[slot] : Value();
      const Tick known = std::min(value.shown, history.write(slot).acknowledged);
      latencies.push_back(std::max<Duration>(value.missed - known, 0) / kMillisecond * kMillisecond);
    }
    if (latencies.empty()) return;
    std::ranges::sort(latencies);
    figures.stable = latencies.size();
    figures.stale = static_cast<std::uint64_t>(latencies.end() - std::ranges::upper_bound(latencies, 0));
    const auto percentile = [&](std::size_t percent) { return latencies[latencies.size() * percent / 100]; };
    figures.median = percentile(50);
    figures.p95 = percentile(95);
    figures.p99 = percentile(99);
    figures.max = latencies.back();
  }

 private:
  struct Value {
    Tick shown = kNever;  // when a read first showed it
    Tick missed = 0;      // when the last read that missed it was sent
  };

  std::vector<Value> values_;  // by slot
};

}  // namespace hearsay::workload
