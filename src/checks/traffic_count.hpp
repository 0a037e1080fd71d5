#pragma once

// Counts the traffic of one window of a run, and the bursts of a slow timer in it. Another phase of that
// timer moves at most one burst of each node into the window, and a comparison excuses that, unless
// the runs of its baseline sample all phases.
//
// Idle traffic is counted over the last 10 s. It is worse only if each node's quietest of the last three such
// windows is, too.
//
// A longer window may hold one more burst per node, if the idle nodes of both sides show that timer. With
// different ages, only nodes that start during the run get this allowance, and never for their first second.
// There is none if the baseline's runs already sample the phases: the timer fires at eight or more different
// seconds, which spread over a third of its period.
//
// A restart sets the phases of a node anew. So the cut of `isolated-restart` has a random length within the
// range of the ages.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checks/check.hpp"

namespace hearsay::checks {

/// The names of the statistics that describe the slow timer behind a metric. A run without one has none of
/// them.
struct BurstMetricNames {
  explicit BurstMetricNames(std::string_view metric)
      : nodes(std::string(metric) + ".burst_nodes"),
        count(std::string(metric) + ".bursts"),
        size(std::string(metric) + ".burst_size"),
        pause(std::string(metric) + ".burst_pause"),
        period(std::string(metric) + ".burst_period"),
        gap(std::string(metric) + ".burst_gap"),
        phase(std::string(metric) + ".burst_phase") {}

  std::vector<std::string> all() const { return {nodes, count, size, pause, period, gap, phase}; }

  std::string nodes;   ///< The nodes with bursts whose phase the age of the cluster does not vary.
  std::string count;   ///< The bursts of these nodes in the window.
  std::string size;    ///< The traffic of one burst.
  std::string pause;   ///< The longest time without a burst, in seconds. The period is at least that long.
  std::string period;  ///< The same time, if the run shows that the bursts repeat.
  std::string gap;     ///< The shortest time between two bursts.
  std::string
      phase;  ///< When the first of these nodes has its first idle burst, in seconds since it started.
};

class TrafficCount {
 public:
  enum Unit : std::uint8_t { kPackets, kBytes, kConnections };

  explicit TrafficCount(const Context& context);

  /// Takes each record of the run. A packet counts if it is sent from `begin` until before `end`.
  void observe(const history::HistoryEvent& record, Tick begin, Tick end);

  std::int64_t total(Unit unit) const { return total_.at(unit); }

  void measure_bursts(std::string_view metric, Unit unit, metrics::ProgramResult& found) const;

 private:
  using Amounts = std::array<std::int64_t, 3>;  ///< By unit.

  struct Second {
    Amounts sent = {};
    Amounts counted = {};
  };

  /// The bursts of one node. The members mean the same as those of BurstMetricNames.
  struct Bursts {
    std::int64_t all = 0;
    std::int64_t count = 0;
    std::int64_t size = 0;
    std::int64_t pause = 0;
    std::int64_t gap = kNever;
    std::int64_t phase = kNever;
  };

  Bursts bursts_of(NodeId node, Unit unit, std::int64_t usual, std::int64_t peak) const;
  std::size_t first_idle_second() const;
  bool has_started_in_run(NodeId node) const;
  bool has_fixed_phase(NodeId node) const;

  Context context_;
  Amounts total_ = {};
  std::vector<std::vector<Second>> seconds_;  ///< By sender.
  Tick idle_since_ = 0;                       ///< The time of the last write or fault.
};

}  // namespace hearsay::checks
