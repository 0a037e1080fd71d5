#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace hearsay::history {

/// The most recent log lines of one node. If the node crashes, they may say why.
class LastLines {
 public:
  void add(Tick at, std::string_view text);

  /// Returns the lines of the second before `now`. If there are too many, it keeps the first and the last
  /// `kMax`.
  std::vector<std::string_view> before(Tick now) const;

 private:
  static constexpr std::size_t kMax = 500;

  struct Line {
    Tick at;
    std::string text;
  };

  std::deque<Line> first_;  // The oldest lines, which have overflowed from `last_`.
  std::deque<Line> last_;
};

}  // namespace hearsay::history
