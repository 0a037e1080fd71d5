#include "report/metric_cells.hpp"

#include <fmt/format.h>

#include "base/rounded.hpp"
#include "base/units.hpp"

namespace hearsay::report {

std::optional<double> hit_rate(const metrics::FaultHits& fault) {
  if (fault.eligible == 0) return {};
  return static_cast<double>(fault.hit) / static_cast<double>(fault.eligible);
}

std::optional<verdict::Interval> hit_interval(const metrics::FaultHits& fault) {
  if (!fault.independent || fault.eligible == 0) return {};
  return verdict::two_sided(fault.hit, fault.eligible, kConfidence);
}

std::string_view to_string(metrics::VersionEnd end) {
  switch (end) {
    case metrics::VersionEnd::committed:
      return "committed";
    case metrics::VersionEnd::lost:
      return "lost";
    case metrics::VersionEnd::open:
      break;
  }
  return "open";
}

std::string_view to_string(metrics::SamplingUnit unit) {
  return unit == metrics::SamplingUnit::run ? "run" : "version";
}

std::string share_cell(std::optional<double> share) { return share ? rounded_share(*share) : "-"; }

std::string latency_cell(const metrics::Summary& summary, double share, Duration deadline) {
  if (summary.latencies.empty()) return "-";
  if (const std::optional<Duration> time = measured_latency(summary, share)) return rounded_duration(*time);
  return falls_on_late_write(summary, share) ? '>' + format_duration(deadline) : "lost";
}

std::string committed_cell(std::uint64_t committed, std::uint64_t versions, std::uint64_t never_entered) {
  const std::string text = fmt::format("{}/{}", committed, versions);
  return never_entered == 0 ? text : fmt::format("{}, {} reached no node", text, never_entered);
}

}  // namespace hearsay::report
