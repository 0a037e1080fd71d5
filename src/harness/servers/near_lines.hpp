#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace hearsay::harness {

/// Keeps some of the lines that a pattern was tried on, to show which of them came close.
class NearLines {
 public:
  void add(std::string_view line);

  bool empty() const { return first_.empty(); }

  /// The lines that share most with the letters of the pattern, or else the last ones, as the end of an
  /// error.
  std::string closest_to(std::string_view pattern) const;

  /// The one that shares most; empty: none shares anything.
  std::string best_for(std::string_view pattern) const;

 private:
  static constexpr std::size_t kKept = 500;  // of the first lines, and of the last

  using Scored = std::vector<std::pair<std::ptrdiff_t, const std::string*>>;
  Scored ranked(std::string_view pattern) const;

  std::vector<std::string> first_;
  std::deque<std::string> last_;
};

}  // namespace hearsay::harness
