#include "metrics/recovery.hpp"

namespace hearsay::metrics {

void RecoveryMeter::settled(VersionIndex index, Tick at) {
  if (!is_enabled_ || at >= begin_) return;
  if (index >= settled_before_faults_.size()) settled_before_faults_.resize(index + 1);
  settled_before_faults_[index] = true;
}

void RecoveryMeter::wiped(VersionIndex index) {
  if (!healed() && settled_before_faults(index)) settled_before_faults_[index] = false;
}

void RecoveryMeter::dropped(VersionIndex index) {
  if (settled_before_faults(index)) settled_before_faults_[index] = false;
  if (counts(index)) recovered_ = kNever;
}

void RecoveryMeter::heal(Tick at, VersionIndex before) {
  healed_ = at;
  before_ = before;
}

void RecoveryMeter::take_sample(Tick at) {
  if (healed() && recovered_ == kNever && missing_ == 0) recovered_ = at;
}

std::optional<Recovery> RecoveryMeter::result() const {
  if (!is_enabled_) return {};
  if (!healed()) return Recovery{.longest = 0, .unhealed = 1};
  return Recovery{.longest = recovered_ == kNever ? kNever : recovered_ - healed_, .unhealed = 0};
}

}  // namespace hearsay::metrics
