#pragma once

// Parses the reports of Go's race detector, and of the sanitizers of GCC and Clang.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "metrics/finding.hpp"

namespace hearsay::checks {

struct DetectorReport {
  /// The innermost frame of the user's code in one stack of the report.
  struct Place {
    std::string function = {};  ///< Empty if the stack is missing.
    std::string source = {};    ///< The source location, such as "ring.go:55". May be empty.

    friend auto operator<=>(const Place&, const Place&) = default;
  };

  const metrics::FindingKind* kind;
  std::string detector;  ///< The tool, such as "AddressSanitizer".
  /// The kind of error, without numbers and other varying parts, such as "heap-use-after-free".
  std::string what;
  std::vector<Place> places;  ///< One place, or for a data race two, sorted.
  std::size_t lines;          ///< How many of the given lines belong to the report.
};

/// A cheap prefilter that accepts every line which begins a report, even with colour codes.
bool may_begin_report(std::string_view line);

/// If `line` begins a report, returns the prefix that a wrapper has put before it, which may be empty.
/// Otherwise returns nothing.
std::optional<std::string_view> prefix_of_report(std::string_view line);

/// Whether the last of `lines` ends the report that the first one begins.
bool is_complete_report(std::span<const std::string> lines);

/// Parses a report. The first line must begin it, and other output of the program may be mixed into the rest.
/// Returns nothing if the lines are only an informational message of a sanitizer.
std::optional<DetectorReport> read_report(std::span<const std::string> lines);

}  // namespace hearsay::checks
