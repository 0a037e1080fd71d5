#pragma once

// Parses log lines that are JSON objects.

#include <map>
#include <string>
#include <string_view>

namespace hearsay::history {

/// A leaf value of a log line. `LogFields` maps jq paths, such as ".peer.id", to these values.
struct LogField {
  std::string text;  ///< The value as text. A string has no quotes here, unlike in `json`.
  std::string json;
};
using LogFields = std::map<std::string, LogField>;

/// Returns the fields of a line, except its timestamp. The result is empty unless the line is a JSON object.
LogFields fields_of_line(std::string_view line);

/// Returns the path of the field that holds the log message, or "" if there is none.
std::string path_of_message(const LogFields& fields);

/// Returns the jq path component that selects a key: `.name`, or `."odd name"`.
std::string step_to_key(const std::string& key);

/// Formats a JSON log line as its message followed by its other fields, such as "member changed member=n1
/// state=dead". The timestamp is dropped, since Hearsay shows the time itself. A line that is not JSON is
/// returned unchanged.
std::string readable_line(std::string_view line);

}  // namespace hearsay::history
