#pragma once

// Runs jq filters on the responses and logs of nodes. A filter cannot access files, the environment or the
// clock, so runs stay reproducible. It runs in a `WorkerProcess`, with limits on time and memory.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::scenario {

/// The result of applying a filter to a text.
struct FilterOutput {
  /// The lines of all results. Strings have no quotes, and a null gives no line.
  std::vector<std::string> lines = {};

  bool has_null = false;

  bool is_json = true;
  std::string error = {};  ///< Why the text is not JSON, or why the filter failed. Empty on success.
};

/// Returns why `filter` is invalid, or nothing if it is valid.
std::optional<std::string> syntax_error_in_filter(const std::string& filter);

/// Returns the version of the jq library, such as "1.6". The library does not report it, so this probes for
/// features of each release.
std::string_view release_of_jq();

/// Applies a valid `filter` to each JSON value in `text`. An integer beyond 2^53 is passed as a string, so
/// that it keeps its digits. Thread-safe. Throws `CannotRun` if the filter exceeds a limit or crashes jq.
FilterOutput filtered(const std::string& filter, std::string_view text);

/// Like `filtered`, for one line of a log or a stream. A line that is not a JSON object or array gives no
/// results and no error.
FilterOutput filtered_line(const std::string& filter, std::string_view line);

}  // namespace hearsay::scenario
