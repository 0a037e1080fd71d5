#pragma once

// Recommends a setting: finds the rows of a comparison that meet their bounds, and the cheapest among them.
//
// Each varied key is either a setting of the program, which the user can choose, or a condition of the
// environment, such as the loss. Only rows with the same conditions compete with each other.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "report/compare/comparison.hpp"

namespace hearsay::report {

/// Whether a row meets all of its bounds, from worst to best. "Likely" means that the measured values point
/// that way, but there are too few runs to be sure.
enum class BoundsFit : std::uint8_t { missed, likely_missed, unknown, likely_met, met };

std::string_view to_string(BoundsFit fit);

struct RowChoice {
  BoundsFit fit = BoundsFit::unknown;
  /// Whether this row is recommended. It meets the bounds, or likely does, and no competing row that meets
  /// them as surely costs clearly less.
  bool is_cheapest = false;
};

struct Choice {
  std::vector<RowChoice> rows = {};  ///< One per row; empty if no scenario states a bound.
  /// Sentences that name the cheapest setting for each set of conditions.
  std::vector<std::string> sentences = {};
  /// One sentence per setting, on the conditions under which it meets the bounds.
  std::vector<std::string> reaches = {};
};

Choice choice_of(const ComparisonResult& comparison);

/// The traffic cost of a row. For servers, it is the bytes sent until the writes were delivered, per
/// acknowledged write. If that was not measured, it is the bytes per run under load. For other nodes, it is
/// the messages per version.
struct RowCost {
  double amount;
  std::string_view unit;
};

/// Returns the cost of `row`, or nothing if none of those measures is available.
std::optional<RowCost> cost_of(const VariantResult& row);

inline constexpr std::string_view kBytesPerWrite = "bytes per write";

/// The name of the metric that gives the cost of servers in a scenario without writes.
inline constexpr std::string_view kCostOfServers = "bytes";

}  // namespace hearsay::report
