#include "sim/batch/calendar.hpp"

namespace hearsay::batch {

Tick Calendar::next() const {
  const Window far = far_.empty() ? kNever >> bits_ : far_.begin()->first;
  for (Window window = first_; window <= latest_ && window < far; ++window)
    if (!near_[place(window)].empty()) return window << bits_;
  return far_.empty() ? kNever : far << bits_;
}

const std::vector<Arrival>& Calendar::take(Tick last) {
  taken_.clear();
  if (taken_.capacity() > 0) spare_.push_back(std::move(taken_));
  first_ = last >> bits_;
  taken_ = std::exchange(near_[place(first_)], {});
  while (!far_.empty() && far_.begin()->first <= first_) {
    const std::vector<Arrival>& far = far_.begin()->second;
    taken_.append_range(far);
    far_.erase(far_.begin());
  }
  if (last == end_of(last)) return taken_;
  const auto offset = static_cast<std::uint32_t>(last - begin_of(last));
  const auto later =
      std::partition(taken_.begin(), taken_.end(), [=](Arrival each) { return each.offset() <= offset; });
  if (later != taken_.end() && !spare_.empty()) {
    near_[place(first_)] = std::move(spare_.back());
    spare_.pop_back();
  }
  near_[place(first_)].assign(later, taken_.end());
  taken_.erase(later, taken_.end());
  return taken_;
}

}  // namespace hearsay::batch
