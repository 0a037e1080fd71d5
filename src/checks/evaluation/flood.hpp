#pragma once

// When a run uses up its work budget, either the nodes flood each other with packets, or the budget is merely
// too small. This file tells the two cases apart. In a flood, nodes keep each other busy, so only delivered
// packets are counted.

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
  /// `messages` has the live message counts of the run. Both arguments must outlive this object.
  FloodMeter(const history::History& history, const metrics::MessageCounts& messages)
      : history_(history), messages_(messages) {}

  void observe(const history::HistoryEvent& record) override;

  /// Whether so many packets have arrived that the run should be compared with a fault-free reference run.
  bool is_high(Tick now) const { return last_flood(0, now).has_value(); }

  /// Whether a flood is obvious even before the run has used up its work budget. That is so if the traffic is
  /// large, is far above the cluster's traffic before the load, and has either lasted long or is still
  /// multiplying. A legitimate burst, such as the transfer of a snapshot, neither lasts nor multiplies. This
  /// is cheap enough to call each time that the run advances.
  bool is_obvious_flood(Tick now);

  /// Accepts the current traffic as normal, so that only far more traffic counts as an obvious flood.
  void accept(Tick now) { usual_ = std::max(usual_, arrivals_up_to(now / kSecond)); }

  /// Returns a finding if far more packets have arrived than in the reference run `fault_free`.
  std::optional<metrics::Finding> flood_compared_with(const history::FaultFreeReference& fault_free,
                                                      Tick now) const;

 private:
  std::uint64_t arrivals_in(std::int64_t second) const;
  std::uint64_t arrivals_up_to(std::int64_t second) const;
  std::optional<std::int64_t> last_flood(std::uint64_t usual, Tick now) const;

  const history::History& history_;
  const metrics::MessageCounts& messages_;
  std::vector<std::uint64_t> arrivals_;  // The delivered packets in each second of the run.
  // The delivered packets since `is_obvious_flood` last did its full test.
  std::uint64_t arrivals_since_poll_ = 0;
  std::uint64_t before_begin_ = 0;
  std::uint64_t usual_ = 0;  // The normal number of packets in one `FaultFreeReference::kWindow`.
};

}  // namespace hearsay::checks
