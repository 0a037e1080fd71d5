#include "sim/batch/rounds.hpp"

namespace hearsay::batch {

void Rounds::learned(VersionIndex version, NodeId node, Tick at) {
  if (schedule_.rounds == 0) return;
  Log& log = *logs_[version];
  if (log.passed.empty()) log.passed.resize(schedule_.rounds);
  log.deliveries.push_back(static_cast<std::uint64_t>(at - log.published) << 28 | node);
  if (log.passed.front() + 1 == log.end()) schedule(version, 1);
}

/// Schedules `round` for the next node that has not sent it.
void Rounds::schedule(VersionIndex version, Round round) {
  const Log& log = *logs_[version];
  const std::uint64_t delivery = log.deliveries[log.passed[round - 1] - log.gone];
  due_.push({log.time_of(delivery) + schedule_.offset(round), version, round});
}

}  // namespace hearsay::batch
