#pragma once

#include <algorithm>
#include <functional>
#include <iterator>
#include <vector>

namespace hearsay {

/// Returns the median of `key` over `all`. For an even count, this is the greater of the two middle values.
/// `all` must not be empty.
template <typename Each, typename Key = std::identity>
auto upper_median(std::vector<Each> all, Key key = {}) {
  const auto middle = all.begin() + std::ssize(all) / 2;
  std::ranges::nth_element(all, middle, {}, key);
  return std::invoke(key, *middle);
}

}  // namespace hearsay
