#pragma once

// Formats program output, counts, nodes and times for the text of findings.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/text.hpp"
#include "base/time.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"

namespace hearsay {

/// Returns the output of a program in quotes, with secrets masked, and truncated to `max` bytes.
std::string quoted_output(std::string_view text, std::size_t max = 200);

inline std::string capitalized(std::string text) {
  if (!text.empty() && text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text;
}

/// Returns a count with its noun: "1 read", "3 reads".
inline std::string format_count(std::uint64_t count, std::string_view noun) {
  return std::to_string(count) + ' ' + std::string(noun) + (count == 1 ? "" : "s");
}

/// Returns "node 3" or "nodes 1, 2 and 4". `nodes` must not be empty.
std::string nodes_in_words(const std::vector<NodeId>& nodes);

/// Formats `time`, rounded down to whole milliseconds. A negative time gives "0s".
inline std::string format_time(Duration time) {
  return format_duration(std::max<Duration>(time / kMillisecond * kMillisecond, 0));
}

}  // namespace hearsay
