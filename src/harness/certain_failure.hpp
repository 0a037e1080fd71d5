#pragma once

// A run tells of its failure as soon as no further run can take that back.

#include <fmt/format.h>

#include <string>

#include "checks/evaluation/verify.hpp"
#include "checks/kinds.hpp"
#include "gossip/engine/observer.hpp"

namespace hearsay::harness {

/// Whether `durable = false` may excuse such a failure. What nodes believe of each other needs no disk.
inline bool may_need_a_disk(const checks::MetricSpec& metric) {
  return metric.may_recover && metric.timeline != checks::MetricSpec::TimelineKind::members;
}

/// Tells the observer that the run has failed. No fault gets the blame yet.
inline void announce(const metrics::Finding& failure, const scenario::Scenario& scenario,
                     engine::Observer& observer) {
  const std::string text = checks::without_attribution(failure);
  observer.failed(fmt::format("seed {} has failed: {}", scenario.seed, text.substr(0, text.find('\n'))));
}

}  // namespace hearsay::harness
