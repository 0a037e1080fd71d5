#pragma once

// Tells a flood from a budget that is only too small. In a flood, nodes keep each other busy. So only the
// packets count that arrive.

#include <cstdint>
#include <deque>
#include <optional>

#include "history/history.hpp"

namespace hearsay::checks {

bool is_flood(const metrics::Finding& finding);

class FloodMeter final : public history::Observer {
 public:
  /// The history must outlive it.
  explicit FloodMeter(const history::History& history) : history_(history) {}

  void observe(const history::HistoryEvent& record) override;

  /// Whether so many packets have just arrived that a run without faults should serve as a yardstick.
  bool is_high(Tick now) const { return exceeds(0, now); }

  /// Returns nothing unless far more packets have just arrived than in that run.
  std::optional<metrics::Finding> flood_beside(const history::FaultFreeReference& fault_free, Tick now) const;

 private:
  std::uint64_t arrivals_after(Tick at) const;
  bool exceeds(std::uint64_t usual, Tick now) const;

  const history::History& history_;
  std::deque<Tick> arrivals_;  // These lie within FaultFreeReference::kWindow of the last one.
};

}  // namespace hearsay::checks
