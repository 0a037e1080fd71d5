#pragma once

// Helpers to announce a failure to the user early, as soon as no follow-up run can retract it.

#include <fmt/format.h>

#include <string>

#include "checks/evaluation/verify.hpp"
#include "checks/kinds.hpp"
#include "gossip/engine/observer.hpp"

namespace hearsay::harness {

/// Whether a failure of this metric may be caused by nodes that keep their data only in memory, so that
/// `durable = false` would tolerate it. Membership views never depend on the disk.
inline bool may_depend_on_durability(const checks::MetricSpec& metric) {
  return metric.may_recover && metric.timeline != checks::MetricSpec::TimelineKind::members;
}

/// Reports to the observer that the run has failed. The text does not say which fault caused the failure,
/// since no control run has confirmed that yet.
inline void announce(const metrics::Finding& failure, const scenario::Scenario& scenario,
                     engine::Observer& observer) {
  const std::string text = checks::without_attribution(failure);
  observer.failed(fmt::format("seed {} has failed: {}", scenario.seed, text.substr(0, text.find('\n'))));
}

}  // namespace hearsay::harness
