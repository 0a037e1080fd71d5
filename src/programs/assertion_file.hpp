#pragma once

// Follows the file to which a node writes its assertions. Most nodes never make it, and libraries empty it
// when they start.

#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace hearsay::programs {

class AssertionFile {
 public:
  static constexpr std::size_t kMostLine = std::size_t{1} << 20;
  static constexpr std::size_t kMostBytes = std::size_t{64} << 20;  ///< in one run

  explicit AssertionFile(std::string path) : path_(std::move(path)) {}

  /// Calls `each` with the new lines; if `is_over`, also with a last one that has no end. Returns the limit
  /// that the file has just passed; empty: none.
  std::string follow(bool is_over, const std::function<void(std::string_view line)>& each);

  /// Call this for each line of standard output. The library for Python names the file there, and adds an
  /// empty line. It does so only because Hearsay gave it the file, so these lines are not the program's.
  bool is_named_by(std::string_view line) {
    const bool follows = std::exchange(was_named_, line.starts_with("Assertion output will be sent to: "));
    return was_named_ || (follows && line.empty());
  }

  bool was_seen() const { return was_seen_; }

  /// The next life of the node begins without a file.
  void remove();

 private:
  std::string path_;
  std::size_t offset_ = 0;
  std::size_t bytes_ = 0;
  std::string partial_;
  bool was_seen_ = false;
  bool was_named_ = false;
  bool skips_ = false;  // the rest of a line that is too long
};

}  // namespace hearsay::programs
