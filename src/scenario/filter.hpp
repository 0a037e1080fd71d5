#pragma once

// Filters of jq. They see no files, no variables and no clock, so that runs reproduce.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::scenario {

/// What a filter makes of a text.
struct FilterOutput {
  /// Each result is a line, and a string has no quotes. A null gives no line.
  std::vector<std::string> lines = {};

  bool has_null = false;

  bool is_json = true;
  std::string error = {};  ///< It says why the text is no JSON, or why the filter failed.
};

/// Returns why the text is no filter, or nothing if it is one.
std::optional<std::string> syntax_error_in_filter(const std::string& filter);

/// The release of the jq library, such as "1.6". It has no function for that, so this tests what each release
/// has added.
std::string_view release_of_jq();

/// Gives each JSON value of the text to a valid filter. An integer that a double cannot hold becomes a
/// string, so that it keeps its digits. Threads may call this at once. Throws CannotRun if the filter
/// exceeds a limit, or crashes jq.
FilterOutput filtered(const std::string& filter, std::string_view text);

/// Does the same for a line of a log or of a stream. A line that is no JSON object or array gives nothing.
FilterOutput filtered_line(const std::string& filter, std::string_view line);

}  // namespace hearsay::scenario
