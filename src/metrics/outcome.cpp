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

/// The place of a quantile among so many `values`, from 1 on. There must be a value.
std::size_t nearest_rank(std::size_t values, double share) {
  const auto count = static_cast<double>(values);
  auto rank = static_cast<std::size_t>(std::ceil(share * count));
  // The product may round up past a whole number: 0.07 * 100 > 7, but 7 / 100 is 0.07.
  if (rank > 1 && static_cast<double>(rank - 1) / count >= share) --rank;
  return std::clamp<std::size_t>(rank, 1, values);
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

void merge(MaelstromMetrics& into, const MaelstromMetrics& next) {
  using Metrics = MaelstromMetrics;
  for (const auto count : {&Metrics::operations, &Metrics::answered, &Metrics::messages, &Metrics::stable,
                           &Metrics::stale, &Metrics::lost})
    into.*count += next.*count;
  for (const auto time : {&Metrics::median, &Metrics::p95, &Metrics::p99, &Metrics::max})
    into.*time = std::max(into.*time, next.*time);
}

void merge(std::optional<ProgramResult>& into, std::optional<ProgramResult>&& next, std::uint32_t run) {
  if (!into || !next) return;
  into->unanswered += next->unanswered;
  into->busy |= next->busy;
  into->lacking += next->lacking;
  into->cut_short |= next->cut_short;
  into->has_fallen |= next->has_fallen;
  if (into->filter_error.empty()) into->filter_error = next->filter_error;
  into->unjudged_steps = std::max(into->unjudged_steps, next->unjudged_steps);
  into->work += next->work;
  into->effort += next->effort;
  into->service_messages += next->service_messages;
  into->precision = std::max(into->precision, next->precision);
  merge(into->maelstrom, next->maelstrom);
  for (const auto& [message, has_held] : next->sometimes) into->sometimes[message] |= has_held;
  into->unjudged.merge(next->unjudged);
  into->redefined.merge(next->redefined);
  std::erase_if(into->inapplicable,
                [&others = next->inapplicable](const auto& each) { return !others.contains(each.first); });
  for (const auto& [bound, why] : next->bounds)
    if (std::string& own = into->bounds.try_emplace(bound, why).first->second; why.empty()) own.clear();
  into->stats.resize(run);
  into->stats.push_back(next->stats.empty() ? StatsByMetric() : std::move(next->stats.front()));
  if (into->repeats.empty()) into->repeats = std::move(next->repeats);
  for (ProgramResult::WorstCase& each : next->worst_cases)
    into->worst_cases.emplace_back(std::move(each)).run = run;
  for (Finding& finding : next->findings) finding.run = run;
  std::ranges::move(next->findings, std::back_inserter(into->findings));
}

void append(std::vector<VersionRecord>& into, std::vector<VersionRecord>&& next, std::uint32_t run) {
  for (VersionRecord& version : next) version.run = run;
  into.insert(into.end(), std::make_move_iterator(next.begin()), std::make_move_iterator(next.end()));
}

}  // namespace

std::vector<Finding> ProgramResult::findings_of(std::string_view metric) const {
  std::vector<Finding> all;
  std::ranges::copy_if(findings, std::back_inserter(all),
                       [metric](const Finding& each) { return each.metric == metric; });
  return all;
}

std::string ProgramResult::worst_case_of(std::string_view metric, std::size_t run) const {
  for (const WorstCase& each : worst_cases)
    if (each.run == run && each.metric == metric) return each.text;
  for (const Finding& each : findings)
    if (each.run == run && each.metric == metric) return each.text;
  return "";
}

std::uint64_t ProgramResult::count_of(std::string_view metric) const {
  FindingCount count;
  for (const Finding& finding : findings)
    if (finding.metric == metric) count.add(finding);
  return count.value();
}

std::optional<MetricStats> ProgramResult::stats_of(std::string_view metric) const {
  if (stats.empty()) return {};
  MetricStats all;
  for (const StatsByMetric& run : stats) {
    const auto found = run.find(metric);
    if (found == run.end()) return {};
    all += found->second;
  }
  return all;
}

void ProgramResult::add(std::string_view metric, Finding finding) {
  finding.metric = metric;
  findings.push_back(std::move(finding));
}

MetricStats& ProgramResult::measure(std::string_view metric) {
  stats.resize(1);
  return stats.front()[std::string(metric)];
}

void Shortfalls::add(NodeId node, std::uint64_t versions) {
  auto place = std::ranges::lower_bound(named, node, {}, &OfNode::node);
  if (place == named.end() || place->node != node) place = named.insert(place, {node, 0});
  place->versions += versions;
  if (named.size() <= kMaxNamed) return;
  of_others += named.back().versions;
  named.pop_back();
}

double share_holding(const VersionRecord& version) {
  if (version.coverage) return *version.coverage;
  if (version.required == 0) return version.end == VersionEnd::committed ? 1 : 0;  // all have gone down since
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

bool is_late(const VersionRecord& version, const Outcome& outcome) {
  return version.end == VersionEnd::lost && version.required > 0 &&
         (version.holding == version.required || (outcome.programs && share_holding(version) >= 1));
}

Summary summarize(const Outcome& outcome) {
  Summary summary;
  std::uint64_t told = 0;
  std::uint64_t learnings = 0;
  for (const VersionRecord& version : outcome.versions) {
    count(summary, version);
    if (outcome.programs && is_late(version, outcome)) ++summary.late;
    told += version.sent;
    learnings += version.learnings;
  }
  const std::uint64_t settled = summary.committed + summary.lost;
  summary.coverage = settled == 0 ? 1 : summary.coverage / static_cast<double>(settled);
  if (summary.published > 0) summary.per_version = ratio(outcome.messages.sent, summary.published);
  if (learnings > 0) summary.redundancy = std::max(ratio(told, learnings) - 1, 0.0);
  std::sort(summary.latencies.begin(), summary.latencies.end());
  return summary;
}

Duration quantile(const std::vector<Duration>& ascending, double share) {
  return ascending[nearest_rank(ascending.size(), share) - 1];
}

bool falls_on_late_write(const Summary& summary, double share) {
  return summary.late > 0 &&
         nearest_rank(summary.latencies.size(), share) <= summary.committed + summary.late;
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
  into.told_externally += next.told_externally;
  for (const auto& [node, versions] : next.restarted.named) into.restarted.add(node, versions);
  into.restarted.of_others += next.restarted.of_others;
  into.runs += 1;
  into.added += next.added;
  into.duration += next.duration;
  into.interrupted |= next.interrupted;
  if (next.unit == SamplingUnit::run) into.unit = SamplingUnit::run;
  into.messages += next.messages;
  for (std::size_t i = 0; i < into.faults.size(); ++i) {
    merge(into.faults[i], next.faults[i]);
    if (next.added > 0) into.faults[i].added += next.faults[i].hit;
  }
  for (std::size_t i = 0; i < into.phases.size(); ++i) merge(into.phases[i], next.phases[i]);
  if (into.trace_digest && next.trace_digest) {
    into.trace_digest = fold(*into.trace_digest, *next.trace_digest);
  } else {
    into.trace_digest.reset();
  }
  into.learned_digest = fold(into.learned_digest, next.learned_digest);
  into.lag = worst(into.lag, next.lag);
  if (into.clock && next.clock)
    into.clock = {into.clock->waited + next.clock->waited, std::max(into.clock->slack, next.clock->slack)};
  merge(into.recovery, next.recovery);
  merge(into.served, std::move(next.served), into.runs - 1);
  merge(into.programs, std::move(next.programs), into.runs - 1);
  into.run_values.insert(into.run_values.end(), next.run_values.begin(), next.run_values.end());
}

}  // namespace hearsay::metrics
