#pragma once

// How findings show what a program wrote, and when.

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

/// What a program wrote, in quotes, with its secrets masked, and shortened to fit into a sentence.
std::string quoted_output(std::string_view text, std::size_t max = 200);

inline std::string capitalized(std::string text) {
  if (!text.empty() && text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text;
}

/// "1 read", "3 reads".
inline std::string format_count(std::uint64_t count, std::string_view noun) {
  return std::to_string(count) + ' ' + std::string(noun) + (count == 1 ? "" : "s");
}

/// "node 3", "nodes 1, 2 and 4". There must be at least one.
std::string nodes_in_words(const std::vector<NodeId>& nodes);

/// A time in whole milliseconds.
inline std::string format_time(Duration time) {
  return format_duration(std::max<Duration>(time / kMillisecond * kMillisecond, 0));
}

}  // namespace hearsay
