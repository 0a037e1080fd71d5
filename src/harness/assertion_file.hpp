#pragma once

// Follows the file to which a node writes its assertions. Most nodes never make it. If a process would empty
// it, the host first renames it: PATH.1, PATH.2 and so on.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checks/evaluation/same_failure.hpp"

namespace hearsay::harness {

class AssertionFile {
 public:
  static constexpr std::size_t kMaxLine = std::size_t{1} << 20;
  static constexpr std::size_t kMaxBytes = std::size_t{64} << 20;  ///< in one run

  static constexpr std::size_t kMaxParts = 1'001;

  using Each = std::function<void(std::string_view line)>;

  explicit AssertionFile(std::string path) : path_(std::move(path)) {}

  /// Calls `each` with the new lines; if `is_over`, also with a last one that has no end. Returns why some
  /// cannot be read, or nothing if all can.
  std::optional<std::string> follow(bool is_over, const Each& each);

  /// Call this for each line of standard output. The library for Python names the file there, and adds an
  /// empty line. It does so only because Hearsay gave it the file, so these lines are not the program's.
  bool has_signature(std::string_view line) {
    const bool follows = std::exchange(was_named_, line.starts_with("Assertion output will be sent to: "));
    return was_named_ || (follows && line.empty());
  }

  bool was_seen() const { return was_seen_; }

  /// Whether the present life of the node has made the file, and has written nothing to it.
  bool is_empty() const;

  /// The next life of the node begins without a file.
  void remove();

 private:
  struct Part {
    std::size_t offset = 0;
    std::string partial;
    bool skips = false;  // the rest of a line that is too long
  };

  std::string numbered(std::size_t number) const { return path_ + '.' + std::to_string(number); }
  std::optional<std::string> follow(const std::string& path, Part& part, bool is_over, const Each& each);

  std::string path_;
  std::vector<Part> parts_ = std::vector<Part>(1);  // the last one has no number
  std::size_t bytes_ = 0;
  bool was_seen_ = false;
  bool was_named_ = false;
};

}  // namespace hearsay::harness
