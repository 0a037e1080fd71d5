#pragma once

// Tells a flood from a budget that is only too small. In a flood, nodes keep each other busy. So only the
// packets count that arrive.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "history/history.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::checks {

bool is_flood(const metrics::Finding& finding);

class FloodMeter final : public history::Observer {
 public:
  /// `messages` is the run's balance. Both must outlive this object.
  FloodMeter(const history::History& history, const metrics::MessageCounts& messages)
      : history_(history), messages_(messages) {}

  void observe(const history::HistoryEvent& record) override;

  /// Whether so many packets have arrived that a run without faults should serve as a yardstick.
  bool is_high(Tick now) const { return last_flood(0, now).has_value(); }

  /// Whether a flood is plain before the budget is spent: it is large, far above the cluster's traffic before
  /// time 0, and it has lasted or still multiplies. A snapshot does neither. It is cheap to ask at each step.
  bool has_become_plain(Tick now);

  /// The present traffic is no flood, so only far more can become a plain one.
  void accept(Tick now) { usual_ = std::max(usual_, arrivals_up_to(now / kSecond)); }

  /// Returns nothing unless far more packets have arrived than in that run.
  std::optional<metrics::Finding> flood_beside(const history::FaultFreeReference& fault_free, Tick now) const;

 private:
  std::uint64_t arrivals_in(std::int64_t second) const;
  std::uint64_t arrivals_up_to(std::int64_t second) const;
  std::optional<std::int64_t> last_flood(std::uint64_t usual, Tick now) const;

  const history::History& history_;
  const metrics::MessageCounts& messages_;
  std::vector<std::uint64_t> arrivals_;    // by second of the run
  std::uint64_t arrivals_since_poll_ = 0;  // arrivals
  std::uint64_t before_begin_ = 0;
  std::uint64_t usual_ = 0;  // in a window
};

}  // namespace hearsay::checks
