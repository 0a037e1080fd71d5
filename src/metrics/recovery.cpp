#include "metrics/recovery.hpp"

namespace hearsay::metrics {

void RecoveryMeter::settled(Slot slot, Tick at) {
  if (!asked_ || at >= begin_) return;
  if (slot >= over_before_.size()) over_before_.resize(slot + 1);
  over_before_[slot] = true;
}

void RecoveryMeter::wiped(Slot slot) {
  if (!healed() && over_before(slot)) over_before_[slot] = false;
}

void RecoveryMeter::dropped(Slot slot) {
  if (over_before(slot)) over_before_[slot] = false;
  if (counts(slot)) recovered_ = kNever;
}

void RecoveryMeter::heal(Tick at, Slot before) {
  healed_ = at;
  before_ = before;
}

void RecoveryMeter::look(Tick at) {
  if (healed() && recovered_ == kNever && lacking_ == 0) recovered_ = at;
}

std::optional<Recovery> RecoveryMeter::result() const {
  if (!asked_) return {};
  if (!healed()) return Recovery{.longest = 0, .unhealed = 1};
  return Recovery{.longest = recovered_ == kNever ? kNever : recovered_ - healed_, .unhealed = 0};
}

}  // namespace hearsay::metrics
