#pragma once

// Tails the file to which a node's program writes its assertions. Most programs never create that file.
//
// If a process is about to truncate the file, the host first renames it to PATH.1, PATH.2 and so on, so that
// no line is lost. Each of these files is a "part".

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
  static constexpr std::size_t kMaxBytes = std::size_t{64} << 20;  ///< Limit for all parts in one run.

  static constexpr std::size_t kMaxParts = 1'001;

  using Each = std::function<void(std::string_view line)>;

  explicit AssertionFile(std::string path) : path_(std::move(path)) {}

  /// Calls `each` for every line that was added since the last call. If `is_over`, the program has ended, so
  /// a final line without a newline is passed too. Returns the reason if a limit kept some lines from being
  /// read.
  std::optional<std::string> follow(bool is_over, const Each& each);

  /// Returns whether `line` belongs to the startup notice of Python's assertion library: a line that names
  /// the assertion file, followed by an empty line. The library prints it only because Hearsay gave it that
  /// file, so the caller drops these lines. Call this for each line of standard output, in order.
  bool is_library_notice(std::string_view line) {
    const bool follows = std::exchange(was_named_, line.starts_with("Assertion output will be sent to: "));
    return was_named_ || (follows && line.empty());
  }

  bool was_seen() const { return was_seen_; }

  /// Whether the node's current incarnation has created the file, but has written nothing to it.
  bool is_empty() const;

  /// Deletes all parts, so that the node's next incarnation starts without a file.
  void remove();

 private:
  struct Part {
    std::size_t offset = 0;
    std::string partial;
    bool skips = false;  // Set while discarding the rest of a line longer than `kMaxLine`.
  };

  std::string numbered(std::size_t number) const { return path_ + '.' + std::to_string(number); }
  std::optional<std::string> follow(const std::string& path, Part& part, bool is_over, const Each& each);

  std::string path_;
  // Read state of each part, oldest first. The last entry is for the file at `path_` itself.
  std::vector<Part> parts_ = std::vector<Part>(1);
  std::size_t bytes_ = 0;
  bool was_seen_ = false;
  bool was_named_ = false;
};

}  // namespace hearsay::harness
