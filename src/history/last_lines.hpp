#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace hearsay::history {

/// What one node has logged last. If the node crashes, these lines may say why.
class LastLines {
 public:
  void add(Tick at, std::string_view text);

  /// The lines of the second before `now`. Of very many, it has the first and the last ones.
  std::vector<std::string_view> before(Tick now) const;

 private:
  static constexpr std::size_t kMax = 500;

  struct Line {
    Tick at;
    std::string text;
  };

  std::deque<Line> first_;  // the oldest ones, once `last_` is full
  std::deque<Line> last_;
};

}  // namespace hearsay::history
