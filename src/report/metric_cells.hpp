#pragma once

// Metrics that all formats share.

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

/// The share of eligible messages that a fault hit. Nothing if none was eligible.
std::optional<double> hit_rate(const metrics::FaultHits& fault);

/// The exact interval of the hit rate. Only for faults with independent draws.
std::optional<verdict::Interval> hit_interval(const metrics::FaultHits& fault);

std::string_view to_string(metrics::VersionEnd end);
std::string_view to_string(metrics::SamplingUnit unit);

/// A share as a cell of a table: "-" where there is none.
std::string share_cell(std::optional<double> share);

/// A quantile as a cell of a table: "lost" if it falls on a version that has not arrived, and "-" if none
/// has settled. It is ">30s" for a late version whose time is not known.
std::string latency_cell(const metrics::Summary& summary, double share, Duration deadline);

/// "19/20", and how many never entered the cluster, if any did not.
std::string committed_cell(std::uint64_t committed, std::uint64_t versions, std::uint64_t never_entered);

}  // namespace hearsay::report
