#pragma once

// Tells a flood from a budget that is only too small. In a flood, nodes keep each other busy. So only the
// packets count that arrive.

#include <cstdint>
#include <optional>
#include <vector>

#include "history/history.hpp"

namespace hearsay::checks {

bool is_flood(const metrics::Finding& finding);

class FloodMeter final : public history::Observer {
 public:
  /// The history must outlive it.
  explicit FloodMeter(const history::History& history) : history_(history) {}

  void observe(const history::HistoryEvent& record) override;

  /// Whether so many packets have arrived that a run without faults should serve as a yardstick.
  bool is_high(Tick now) const { return last_flood(0, now).has_value(); }

  /// Returns nothing unless far more packets have arrived than in that run.
  std::optional<metrics::Finding> flood_beside(const history::FaultFreeReference& fault_free, Tick now) const;

 private:
  std::uint64_t arrivals_in(std::int64_t second) const;
  std::uint64_t arrivals_up_to(std::int64_t second) const;
  std::optional<std::int64_t> last_flood(std::uint64_t usual, Tick now) const;

  const history::History& history_;
  std::vector<std::uint64_t> arrivals_;  // by second of the run
};

}  // namespace hearsay::checks
