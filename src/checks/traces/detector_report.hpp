#pragma once

// Reads the reports of Go's race detector, and of the sanitizers of GCC and Clang.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "metrics/finding.hpp"

namespace hearsay::checks {

struct DetectorReport {
  /// The first frame of the program itself in one stack.
  struct Place {
    std::string function = {};  ///< empty: the stack is missing
    std::string source = {};    ///< "ring.go:55"; may be empty

    friend auto operator<=>(const Place&, const Place&) = default;
  };

  const metrics::FindingKind* kind;
  std::string detector;       ///< "AddressSanitizer"
  std::string what;           ///< masked: "heap-use-after-free"
  std::vector<Place> places;  ///< one; of a race two, sorted
  std::size_t lines;          ///< how many of the given lines belong to it
};

/// A quick test that each line passes which begins a report, also in colours.
bool may_begin_report(std::string_view line);

/// If the line begins a report, returns what a wrapper has put before it. Else returns nothing.
std::optional<std::string_view> prefix_of_report(std::string_view line);

/// Whether the last of these lines ends the report that the first one begins.
bool is_complete_report(std::span<const std::string> lines);

/// The first line must begin a report. Lines of the program may be among the others. Nothing if it is only a
/// remark of a sanitizer.
std::optional<DetectorReport> read_report(std::span<const std::string> lines);

}  // namespace hearsay::checks
