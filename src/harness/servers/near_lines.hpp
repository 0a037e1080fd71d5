#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace hearsay::harness {

/// Keeps a sample of the lines against which a pattern was matched, so that an error message can show the
/// near misses.
class NearLines {
 public:
  void add(std::string_view line);

  bool empty() const { return first_.empty(); }

  /// Returns a clause for an error message with the lines that are most similar to the literal text of
  /// `pattern`. If none is similar, it shows the last lines.
  std::string closest_to(std::string_view pattern) const;

  /// Returns the line that is most similar to `pattern`, or an empty string if none is similar.
  std::string best_for(std::string_view pattern) const;

 private:
  static constexpr std::size_t kKept = 500;  // Capacity of `first_`, and of `last_`, in lines.

  using Scored = std::vector<std::pair<std::ptrdiff_t, const std::string*>>;
  Scored ranked(std::string_view pattern) const;

  std::vector<std::string> first_;
  std::deque<std::string> last_;
};

}  // namespace hearsay::harness
