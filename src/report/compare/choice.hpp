#pragma once

// Answers "which setting?": which rows of a comparison meet their bounds, and which of those costs least.
//
// A key is either a setting, which the user chooses, or a condition, such as the loss. Only rows with the
// same conditions compete.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "report/compare/comparison.hpp"

namespace hearsay::report {

/// Whether a row meets all bounds. "Likely" means that the measured values say so, but do not prove it.
enum class BoundsFit : std::uint8_t { missed, likely_missed, unknown, likely_met, met };

std::string_view to_string(BoundsFit fit);

struct RowChoice {
  BoundsFit fit = BoundsFit::unknown;
  bool is_cheapest = false;  ///< No row with the same conditions and as good a fit costs clearly less.
};

struct Choice {
  std::vector<RowChoice> rows = {};         ///< It is empty if no scenario states a bound.
  std::vector<std::string> sentences = {};  ///< They name the cheapest setting.
  std::vector<std::string> reaches =
      {};  ///< One for each setting: under which conditions it meets the bounds.
};

Choice choice_of(const ComparisonResult& comparison);

/// What a row costs. For servers, it is the bytes until the writes are delivered, per acknowledged write. If
/// the row lacks that count, it is the bytes under load of a run. For other nodes, it is the messages per
/// version.
struct RowCost {
  double amount;
  std::string_view unit;
};

/// Returns nothing if the row has neither.
std::optional<RowCost> cost_of(const VariantResult& row);

inline constexpr std::string_view kBytesPerWrite = "bytes per write";

/// The metric that has the cost of servers without writes.
inline constexpr std::string_view kCostOfServers = "bytes";

}  // namespace hearsay::report
