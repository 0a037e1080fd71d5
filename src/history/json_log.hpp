#pragma once

// Lines of logs that are JSON objects.

#include <map>
#include <string>
#include <string_view>

namespace hearsay::history {

/// The values of a line that are no objects, by their paths in jq, such as ".peer.id".
struct LogField {
  std::string text;  ///< A string has no quotes here.
  std::string json;
};
using LogFields = std::map<std::string, LogField>;

/// Returns nothing unless the line is a JSON object. Leaves out the time of the line.
LogFields fields_of_line(std::string_view line);

/// Returns the path of the field that has the message. It is empty if there is none.
std::string path_of_message(const LogFields& fields);

/// Returns the step of jq that leads to a key: .name, or ."odd name".
std::string step_to_key(const std::string& key);

/// Returns a line of JSON as its message and its other fields, such as "member changed member=n1 state=dead".
/// It leaves out the time, which Hearsay shows itself. Any other line stays as it is.
std::string readable_line(std::string_view line);

}  // namespace hearsay::history
