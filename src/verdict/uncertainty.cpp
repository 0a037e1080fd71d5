#include "verdict/uncertainty.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/formatting.hpp"
#include "base/units.hpp"
#include "checks/kinds.hpp"

namespace hearsay::verdict {
namespace {

using metrics::FaultHits;
using metrics::MessageCounts;
using metrics::Outcome;
using metrics::PhaseMessages;
using metrics::VersionEnd;
using metrics::VersionRecord;

void commit(VersionRecord& version, Tick at) {
  if (version.end != VersionEnd::committed) version.coverage = 1;
  version.end = VersionEnd::committed;
  version.committed = at;
  version.holding = version.required;
}

void lose(VersionRecord& version) {
  version.end = VersionEnd::lost;
  version.committed = kNever;
  version.holding = std::min(version.holding, version.sure);
  if (version.coverage && version.sure < version.required)
    version.coverage = std::min(*version.coverage, static_cast<double>(version.sure) / version.required);
  version.deliveries = std::min<std::uint64_t>(version.deliveries, version.sure);
}

/// Returns an upper bound on the messages that external clients caused by delivering versions to nodes.
std::uint64_t max_externally_caused_messages(const Outcome& outcome) {
  if (outcome.delivered_externally == 0) return 0;
  std::uint64_t max = 0;
  for (const VersionRecord& version : outcome.versions) max = std::max(max, version.sent);
  return max * static_cast<std::uint64_t>(
                   std::ranges::count_if(outcome.versions, &VersionRecord::is_outcome_uncertain));
}

/// Subtracts a total of `messages` from the `sent` counts of the versions, starting with the first. Only the
/// sum of the counts matters.
void subtract_sent_messages(std::vector<VersionRecord>& versions, std::uint64_t messages) {
  for (VersionRecord& version : versions) {
    const std::uint64_t fewer = std::min(messages, version.sent);
    version.sent -= fewer;
    messages -= fewer;
  }
}

/// Applies the function `sent` to each count of sent or arrived messages, and the function `hit` to each
/// count of messages that faults hit.
template <typename Change>
void change_counts(Outcome& outcome, Change sent, Change hit) {
  for (const auto count : {&MessageCounts::delivered, &MessageCounts::failed, &MessageCounts::in_flight})
    sent(outcome.messages.*count);
  for (const auto count : {&MessageCounts::dropped, &MessageCounts::duplicated, &MessageCounts::delayed,
                           &MessageCounts::rejected})
    hit(outcome.messages.*count);
  for (PhaseMessages& phase : outcome.phases) {
    sent(phase.sent);
    for (const auto count : {&PhaseMessages::dropped, &PhaseMessages::duplicated, &PhaseMessages::delayed})
      hit(phase.*count);
  }
  for (FaultHits& fault : outcome.faults) {
    if (fault.on_nodes) continue;
    sent(fault.eligible);
    hit(fault.hit);
  }
}

/// Sets the recovery time to `after` if external clients may have changed it. They may have shortened it by
/// delivering versions, or lengthened it by publishing versions that never reached all nodes.
void recover(Outcome& outcome, Duration after) {
  if (outcome.recovery && interference(outcome)) outcome.recovery->longest = after;
}

/// Suggests the setting that would make reads more frequent, and so measure latencies more precisely.
std::string how_to_read_finer(const scenario::Scenario& scenario, Duration precision) {
  if (!scenario.clients.timed) return "set timed = true in [clients]";
  const Duration finer = std::max<Duration>(precision / 10, 1);
  if (scenario.programs.server && scenario.clients.precision.value_or(kMillisecond) <= finer)
    return fmt::format(R"(set every = "{}" in "read")", format_duration(std::max(finer, kMillisecond)));
  return fmt::format(R"(set precision = "{}" in [clients])",
                     format_duration(std::min(finer, scenario.clients.precision.value_or(kNever) / 10)));
}

}  // namespace

bool is_outcome_uncertain(const Outcome& outcome) {
  return outcome.lag || outcome.interrupted || (outcome.programs && outcome.programs->precision > 0);
}

/// Applies the best case to the values that nodes served: subtracts the measurement error from the staleness.
/// If some versions may have spread further than observed, also assumes that all nodes converged.
void converge(Outcome& outcome) {
  if (!outcome.served) return;
  metrics::ServedValues& served = *outcome.served;
  const bool is_sure =
      !outcome.interrupted && std::ranges::none_of(outcome.versions, &VersionRecord::is_outcome_uncertain);
  for (Duration* const stale : {&served.staleness.p50, &served.staleness.p99, &served.staleness.max}) {
    if (*stale != kNever)
      *stale = std::max<Duration>(*stale - served.late, 0);
    else if (!is_sure)
      *stale = 0;
  }
  if (!is_sure) served.apart.clear();
}

/// Applies the best case to programs that still had unread messages when the run ended: assumes that no write
/// is missing.
void assume_unread_messages_arrive(Outcome& outcome) {
  if (!outcome.programs || !outcome.programs->busy) return;
  for (metrics::StatsByMetric& run : outcome.programs->stats)
    for (auto& [name, stats] : run)
      if (const checks::MetricSpec* metric = checks::metric_named(name); metric != nullptr && metric->is_loss)
        stats.sum = 0;
}

Outcome at_best(const Outcome& outcome) {
  Outcome best = outcome;
  converge(best);
  assume_unread_messages_arrive(best);
  if (best.recovery && best.recovery->longest != kNever)
    best.recovery->longest = std::max<Duration>(best.recovery->longest - best.recovery->late, 0);
  recover(best, 0);
  for (VersionRecord& version : best.versions) {
    if (version.unsure || version.end == VersionEnd::open)
      commit(version, version.published);
    else if (version.earliest != kNever)
      commit(version, version.earliest);
  }
  std::uint64_t others = max_externally_caused_messages(outcome);
  for (const VersionRecord& version : outcome.foreign) others += version.sent;
  const auto less = [](std::uint64_t by) {
    return [by](std::uint64_t& count) { count -= std::min(count, by); };
  };
  change_counts(best, less(others + outcome.near_windows.sent), less(others + outcome.near_windows.hit));
  const std::uint64_t copies = outcome.messages.duplicated - best.messages.duplicated;
  less(others + copies)(best.messages.sent);
  subtract_sent_messages(best.versions, max_externally_caused_messages(outcome) + copies);
  return best;
}

Outcome at_worst(const Outcome& outcome) {
  Outcome worst = outcome;
  recover(worst, kNever);
  for (VersionRecord& version : worst.versions) {
    if (version.latest == kNever || version.end == VersionEnd::open)
      lose(version);
    else if (version.end == VersionEnd::committed)
      version.committed = std::max(version.committed, version.latest);
  }
  // The worst case raises the message counts. A count of 0 normally stays 0, since it shows that no
  // configured fault has that effect. But if some message fault never hit, it might have had that effect, so
  // those counts are raised too.
  const bool may_do_more = std::ranges::any_of(
      outcome.faults, [](const FaultHits& fault) { return fault.hit == 0 && !fault.off && !fault.on_nodes; });
  const std::uint64_t more = max_externally_caused_messages(outcome) + outcome.near_windows.sent;
  const auto add = [=](std::uint64_t& count) { count += count > 0 || may_do_more ? more : 0; };
  change_counts(worst, add, add);
  const std::uint64_t told =
      max_externally_caused_messages(outcome) + worst.messages.duplicated - outcome.messages.duplicated;
  worst.messages.sent += told;
  if (!worst.versions.empty()) worst.versions.front().sent += told;
  return worst;
}

std::optional<std::string> interference(const Outcome& outcome) {
  const std::uint64_t told = outcome.delivered_externally + outcome.foreign.size();
  if (told > 0 && outcome.delivered_externally == 0 && outcome.messages.foreign == 0)
    return fmt::format("nodes received {} that nobody had published", format_count(told, "foreign version"));
  if (told == 0) return std::nullopt;
  return "external clients sent nodes " + format_count(told, "version");
}

bool has_lagged(const Outcome& outcome) {
  constexpr Duration kUsualLag = 10 * kMillisecond;
  return outcome.lag && !outcome.clock && outcome.lag->max > kUsualLag &&
         outcome.lag->max > metrics::latency(metrics::summarize(outcome), 0.5).value_or(0) / 10;
}

std::string why_unsure(const scenario::Scenario& scenario, const Outcome& outcome) {
  if (const std::optional<std::string> what = interference(outcome))
    return *what + ", which may have changed the result; stop these clients";
  if (outcome.interrupted) return "interrupted before the result was statistically significant";
  if (outcome.programs && !outcome.programs->busy && outcome.programs->precision > 0)
    return fmt::format("reads show latencies only to within {}; {}",
                       format_duration(outcome.programs->precision),
                       how_to_read_finer(scenario, outcome.programs->precision));
  if (outcome.programs)
    return "at the end nodes still had many messages to read: the program sends more than it, or this "
           "machine, can handle";
  if (outcome.clock)
    return fmt::format(
        "the machine can add up to {} to a live latency, which is enough to decide this; leave that margin, "
        "or use --world sim",
        format_duration(outcome.clock->slack));
  return "the machine was too slow to tell; use --world sim, or longer intervals";
}

}  // namespace hearsay::verdict
