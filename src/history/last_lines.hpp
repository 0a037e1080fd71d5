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
  /// Lines belong to one burst if less than `pause` lies between them.
  explicit LastLines(Duration pause) : pause_(pause) {}

  void add(Tick at, std::string_view text);

  /// The lines of the second before `now`. Of very many, it has the first and the last ones.
  std::vector<std::string_view> before(Tick now) const;

  /// The lines of the last burst, if that was in the second before `now`. A burst has at most kMax lines.
  std::vector<std::string_view> last_burst(Tick now) const;

 private:
  static constexpr std::size_t kMax = 500;

  struct Line {
    Tick at;
    std::string text;
  };

  Duration pause_;
  std::deque<Line> first_;  // the oldest ones, once `last_` is full
  std::deque<Line> last_;
  std::size_t burst_ = 0;  // so many lines at the end of `last_`
};

}  // namespace hearsay::history
