#pragma once

// How findings show what a program wrote, and when.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/text.hpp"
#include "base/time.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"

namespace hearsay {

/// What a program wrote, in quotes, and shortened to fit into a sentence.
inline std::string shown(std::string_view text) {
  constexpr std::size_t kMost = 200;
  return '"' + printable(text.substr(0, kMost)) + '"' + (text.size() > kMost ? " and so on" : "");
}

/// "1 read", "3 reads".
inline std::string shown_count(std::uint64_t count, std::string_view noun) {
  return std::to_string(count) + ' ' + std::string(noun) + (count == 1 ? "" : "s");
}

/// A time in whole milliseconds.
inline std::string shown_time(Duration time) {
  return format_duration(std::max<Duration>(time / kMillisecond * kMillisecond, 0));
}

}  // namespace hearsay
