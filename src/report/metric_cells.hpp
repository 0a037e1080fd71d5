#pragma once

// Computes and formats the metric values that all output formats share.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "metrics/commit_latencies.hpp"
#include "metrics/outcome.hpp"
#include "verdict/intervals.hpp"
#include "verdict/rates.hpp"

namespace hearsay::report {

using metrics::kLatencyQuantiles;
using verdict::kConfidence;

/// Returns the share of eligible messages that a fault hit, or nothing if none was eligible.
std::optional<double> hit_rate(const metrics::FaultHits& fault);

/// Returns the exact confidence interval of `hit_rate`, or nothing unless the fault's random draws are
/// independent.
std::optional<verdict::Interval> hit_interval(const metrics::FaultHits& fault);

std::string_view to_string(metrics::VersionEnd end);
std::string_view to_string(metrics::SamplingUnit unit);

/// Formats a share for a table, with "-" for a missing value.
std::string share_cell(std::optional<double> share);

/// Formats a quantile of commit latency as a table cell. `share` selects the quantile, such as 0.99 for p99.
/// Versions are ranked by latency, and the cell describes the version at that rank:
///
///  - its latency, such as "204ms", if it reached all nodes, even after `deadline`;
///  - ">" and the deadline, such as ">30s", if it reached them late and the exact time is unknown;
///  - "lost" if it never reached all nodes.
///
/// Returns "-" if no version is committed or lost yet.
std::string latency_cell(const metrics::Summary& summary, double share, Duration deadline);

/// Returns a count such as "19/20", followed by the number of versions that reached no node, if there are
/// any.
std::string committed_cell(std::uint64_t committed, std::uint64_t versions, std::uint64_t never_entered);

}  // namespace hearsay::report
