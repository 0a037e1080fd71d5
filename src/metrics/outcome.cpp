#include "metrics/outcome.hpp"

#include <xxhash.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>

#include "base/check.hpp"

namespace hearsay::metrics {
namespace {

double ratio(std::uint64_t part, std::uint64_t whole) {
  return static_cast<double>(part) / static_cast<double>(whole);
}

void count(Summary& summary, const VersionRecord& version) {
  ++summary.published;
  if (version.end == VersionEnd::open) {
    ++summary.open;
    return;
  }
  if (version.end == VersionEnd::committed) ++summary.committed;
  if (version.end == VersionEnd::lost) ++summary.lost;
  if (version.never_entered()) ++summary.never_entered;
  if (version.end == VersionEnd::committed && version.overtaken > 0) ++summary.overtaken;
  summary.coverage += share_holding(version);
  summary.latencies.push_back(version.latency());
}

Digest fold(const Digest& so_far, const Digest& next) {
  const std::uint64_t chain[] = {so_far.low, so_far.high, next.low, next.high};
  const XXH128_hash_t hash = XXH3_128bits(chain, sizeof chain);
  return {hash.low64, hash.high64};
}

void merge(FaultHits& into, const FaultHits& next) {
  HEARSAY_CHECK(into.name == next.name, "merged runs are of one scenario");
  into.eligible += next.eligible;
  into.hit += next.hit;
  into.units += next.units;
  into.add_victims(next.victims);
  into.began = std::max(into.began, next.began);
  into.opened |= next.opened;
  into.shared |= next.shared;
  into.expected_hits += next.expected_hits;
  into.independent &= next.independent && into.chance == next.chance;
  if (into.chance != next.chance) into.chance.reset();
  into.instants += next.instants;
  const std::size_t space = FaultHits::kMaxTimes - into.times.size();
  into.times.insert(into.times.end(), next.times.begin(),
                    next.times.begin() + static_cast<std::ptrdiff_t>(std::min(space, next.times.size())));
}

void merge(PhaseMessages& into, const PhaseMessages& next) {
  HEARSAY_CHECK(into.name == next.name, "merged runs are of one scenario");
  into.sent += next.sent;
  into.dropped += next.dropped;
  into.duplicated += next.duplicated;
  into.delayed += next.delayed;
}

void merge(std::optional<Recovery>& into, const std::optional<Recovery>& next) {
  if (!into || !next) return;
  into->longest = std::max(into->longest, next->longest);
  into->unhealed += next->unhealed;
  into->late = std::max(into->late, next->late);
}

void merge(std::optional<ServedValues>& into, std::optional<ServedValues>&& next, std::uint32_t run) {
  if (!into || !next) return;
  for (DivergentKey& apart : next->apart) apart.run = run;
  std::ranges::move(next->apart, std::back_inserter(into->apart));
  into->staleness = *worst(into->staleness, next->staleness);
  into->late = std::max(into->late, next->late);
  into->beaten += next->beaten;
}

void append(std::vector<VersionRecord>& into, std::vector<VersionRecord>&& next, std::uint32_t run) {
  for (VersionRecord& version : next) version.run = run;
  into.insert(into.end(), std::make_move_iterator(next.begin()), std::make_move_iterator(next.end()));
}

}  // namespace

void MissingAfterRestart::add(NodeId node, std::uint64_t versions) {
  auto place = std::ranges::lower_bound(named, node, {}, &OfNode::node);
  if (place == named.end() || place->node != node) place = named.insert(place, {node, 0});
  place->versions += versions;
  if (named.size() <= kMaxNamed) return;
  of_others += named.back().versions;
  named.pop_back();
}

double share_holding(const VersionRecord& version) {
  if (version.coverage) return *version.coverage;
  // All nodes had gone down when the version settled.
  if (version.required == 0) return version.end == VersionEnd::committed ? 1 : 0;
  return static_cast<double>(version.holding) / version.required;
}

std::optional<DurationQuantiles> worst(const std::optional<DurationQuantiles>& a,
                                       const std::optional<DurationQuantiles>& b) {
  if (!a || !b) return a ? a : b;
  return DurationQuantiles{std::max(a->p50, b->p50), std::max(a->p99, b->p99), std::max(a->max, b->max)};
}

HitUnits& HitUnits::operator+=(const HitUnits& other) {
  datagrams += other.datagrams;
  packets += other.packets;
  requests += other.requests;
  responses += other.responses;
  return *this;
}

MessageCounts& MessageCounts::operator+=(const MessageCounts& other) {
  sent += other.sent;
  delivered += other.delivered;
  dropped += other.dropped;
  failed += other.failed;
  in_flight += other.in_flight;
  duplicated += other.duplicated;
  delayed += other.delayed;
  rejected += other.rejected;
  foreign += other.foreign;
  bytes += other.bytes;
  return *this;
}

bool is_late(const VersionRecord& version) {
  return version.end == VersionEnd::lost && version.required > 0 && share_holding(version) >= 1;
}

Summary summarize(const Outcome& outcome) {
  Summary summary;
  std::uint64_t told = 0;
  std::uint64_t deliveries = 0;
  for (const VersionRecord& version : outcome.versions) {
    count(summary, version);
    if (is_late(version))
      summary.late.push_back(version.arrived == kNever ? kNever : version.arrived - version.published);
    told += version.sent;
    deliveries += version.deliveries;
  }
  const std::uint64_t settled = summary.committed + summary.lost;
  summary.coverage = settled == 0 ? 1 : summary.coverage / static_cast<double>(settled);
  if (summary.published > 0) summary.per_version = ratio(outcome.messages.sent, summary.published);
  if (deliveries > 0) summary.redundancy = std::max(ratio(told, deliveries) - 1, 0.0);
  std::sort(summary.latencies.begin(), summary.latencies.end());
  std::ranges::sort(summary.late);
  return summary;
}

std::size_t nearest_rank(std::size_t values, double share) {
  const auto count = static_cast<double>(values);
  auto rank = static_cast<std::size_t>(std::ceil(share * count));
  // The product may round up past a whole number: 0.07 * 100 > 7, but 7 / 100 is 0.07.
  if (rank > 1 && static_cast<double>(rank - 1) / count >= share) --rank;
  return std::clamp<std::size_t>(rank, 1, values);
}

Duration quantile(const std::vector<Duration>& ascending, double share) {
  return ascending[nearest_rank(ascending.size(), share) - 1];
}

bool falls_on_late_write(const Summary& summary, double share) {
  if (summary.late.empty()) return false;
  const std::size_t rank = nearest_rank(summary.latencies.size(), share);
  return rank > summary.committed && rank <= summary.committed + summary.late.size();
}

std::optional<Duration> measured_latency(const Summary& summary, double share) {
  if (!falls_on_late_write(summary, share)) return latency(summary, share);
  const Duration time = summary.late[nearest_rank(summary.latencies.size(), share) - summary.committed - 1];
  return time == kNever ? std::nullopt : std::optional(time);
}

std::optional<Duration> latency(const Summary& summary, double share) {
  if (summary.latencies.empty()) return {};
  const Duration found = quantile(summary.latencies, share);
  return found == kNever ? std::nullopt : std::optional(found);
}

void merge(Outcome& into, Outcome&& next) {
  HEARSAY_CHECK(next.runs == 1, "runs are merged one by one, so that the fold of digests has one order");
  HEARSAY_CHECK(into.faults.size() == next.faults.size() && into.phases.size() == next.phases.size(),
                "merged runs are of one scenario");
  append(into.versions, std::move(next.versions), into.runs);
  append(into.foreign, std::move(next.foreign), into.runs);
  into.delivered_externally += next.delivered_externally;
  for (const auto& [node, versions] : next.restarted.named) into.restarted.add(node, versions);
  into.restarted.of_others += next.restarted.of_others;
  into.runs += 1;
  into.duration += next.duration;
  into.interrupted |= next.interrupted;
  if (next.unit == SamplingUnit::run) into.unit = SamplingUnit::run;
  into.messages += next.messages;
  for (std::size_t i = 0; i < into.faults.size(); ++i) {
    merge(into.faults[i], next.faults[i]);
  }
  for (std::size_t i = 0; i < into.phases.size(); ++i) merge(into.phases[i], next.phases[i]);
  if (into.trace_digest && next.trace_digest) {
    into.trace_digest = fold(*into.trace_digest, *next.trace_digest);
  } else {
    into.trace_digest.reset();
  }
  into.outline.reset();
  into.learned_digest = fold(into.learned_digest, next.learned_digest);
  into.lag = worst(into.lag, next.lag);
  if (into.clock && next.clock)
    into.clock = {into.clock->waited + next.clock->waited, std::max(into.clock->slack, next.clock->slack)};
  merge(into.recovery, next.recovery);
  merge(into.served, std::move(next.served), into.runs - 1);
  if (into.programs && next.programs)
    metrics::merge(*into.programs, *std::move(next.programs), into.runs - 1);
  into.run_values.append_range(next.run_values);
}

}  // namespace hearsay::metrics
