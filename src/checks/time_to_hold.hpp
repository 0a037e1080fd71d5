#pragma once

// Measures the time from the end of the faults until a condition holds permanently. A steady fault (a mild
// one without an end) counts as part of the network. If the run has only steady faults, the time begins when
// Hearsay ends them.

#include <algorithm>
#include <string_view>
#include <utility>

#include "checks/check.hpp"

namespace hearsay::checks {

class TimeToHold {
 public:
  explicit TimeToHold(const Context& context)
      : history_(context.history), has_faults_(!context.scenario.faults.empty()) {}

  void observe(const history::HistoryEvent& record) {
    if (history::enters(record, history::Phase::wait)) healed_ = std::min(healed_, history_.phase().at);
  }

  /// Records the state after a node has responded. `is_correct` says that all nodes have responded and the
  /// condition holds. `is_wrong` says that the responses so far violate it. Both may be false.
  void take_sample(Tick at, bool is_wrong, bool is_correct) {
    const Tick fault_free = history_.disturbances().fault_free_since();
    const Tick start = fault_free != kNever ? fault_free : healed_;
    if (start == kNever) return;
    if (is_correct && std::exchange(is_wrong_, false)) longest_ = std::max(longest_, at - start);
    is_wrong_ |= is_wrong;
    has_sampled_ |= is_wrong || is_correct;
  }

  void measure(std::string_view metric, metrics::ProgramResult& run_result) const {
    if (has_faults_ && has_sampled_) run_result.measure(metric).add(is_wrong_ ? kNever : longest_);
  }

 private:
  const history::History& history_;
  bool has_faults_;
  Tick healed_ = kNever;
  bool has_sampled_ = false;
  bool is_wrong_ = false;
  Duration longest_ = 0;
};

inline MetricSpec time_to_hold(std::string_view name, std::string_view meaning, std::string_view plain) {
  return {.name = name,
          .meaning = meaning,
          .plain = plain,
          .unit = MetricSpec::Unit::time,
          .total = MetricSpec::Total::max,
          .zero = MetricSpec::Zero::never,
          .label = plain,
          .each = "fault",
          .none = "this needs a fault, and answers after it",
          .rank = 1};
}

}  // namespace hearsay::checks
