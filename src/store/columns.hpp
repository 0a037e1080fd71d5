#pragma once

// Maps the columns of each results table to the fields of a struct. `each_column` calls the visitor `each`
// with every field, in the column order of the schema. Writing, reading and checksumming all use these lists,
// with the visitors in fields.hpp and checksum.hpp.

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "metrics/method.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::store {

/// The released schemas, with their SQLite `user_version` as the value. Hearsay reads all of them, and writes
/// only `present`.
enum class Schema {
  first = 1,
  second = 4,
  third = 5,
  fourth = 6,
  fifth = 7,
  sixth = 8,
  seventh = 9,
  present = 10
};

/// The release of Hearsay, and the method of measurement (metrics/method.hpp), that produced a row.
struct Origin {
  std::string program = {};  ///< The name and version of Hearsay.
  int method = metrics::kMethod;

  friend bool operator==(const Origin&, const Origin&) = default;
};

template <typename T, typename Record>
concept Of = std::same_as<std::remove_const_t<T>, Record>;

/// Wraps a time field whose value `kNever` is stored as NULL.
template <typename Time>
struct OrNever {
  Time& time;
};

template <typename Time>
OrNever(Time&) -> OrNever<Time>;

template <typename Each, typename... Fields>
void for_all(Each& each, Fields&&... fields) {
  (each(std::forward<Fields>(fields)), ...);
}

/// A record of the table `results`: the scalar results of one row of a sweep.
struct Totals {
  std::optional<double> theory = {};
  std::string world = {};
  std::uint64_t seed = 0;
  std::uint32_t runs = 0;
  std::uint32_t nodes = 0;
  Duration duration = 0;
  bool by_run = false;
  metrics::MessageCounts messages = {};
  bool expects_recovery = false;
  metrics::Recovery recovery = {};
  bool has_lag = false;
  metrics::DurationQuantiles lag = {};
  bool serves = false;
  metrics::ServedValues served = {};
  std::optional<std::string> trace_digest = {};
  std::string learned_digest = {};
  std::string program = {};
  int method = 0;
  bool has_programs = false;
  metrics::ProgramResult programs = {};  ///< Its `findings` and `stats` are stored in separate tables.
  /// The JSON that details.hpp describes; empty for rows from before schema 8.
  std::optional<std::string> details = {};
};

template <Of<Totals> Record, typename Each>
void each_column(Record& totals, Each&& each, Schema schema = Schema::present) {
  for_all(each, totals.theory, totals.world, totals.seed, totals.runs, totals.nodes, totals.duration,
          totals.by_run);
  auto& messages = totals.messages;
  for_all(each, messages.sent, messages.delivered, messages.dropped, messages.failed, messages.in_flight,
          messages.duplicated, messages.delayed, messages.rejected, messages.foreign);
  if (schema >= Schema::second) each(messages.bytes);
  for_all(each, totals.expects_recovery, OrNever{totals.recovery.longest}, totals.recovery.unhealed,
          totals.has_lag, totals.lag.p50, totals.lag.p99, totals.lag.max);
  auto& stale = totals.served.staleness;
  if (schema >= Schema::second)
    for_all(each, totals.serves, OrNever{stale.p50}, OrNever{stale.p99}, OrNever{stale.max},
            totals.served.beaten);
  for_all(each, totals.trace_digest, totals.learned_digest);
  if (schema < Schema::third) return;
  auto& programs = totals.programs;
  for_all(each, totals.program, totals.method, totals.has_programs, programs.unanswered, programs.busy,
          programs.repeats, programs.missing, programs.cut_short, programs.work, programs.service_messages,
          programs.precision);
  auto& metrics = programs.maelstrom;
  for_all(each, metrics.operations, metrics.answered, metrics.messages, metrics.stable, metrics.stale,
          metrics.lost, metrics.median, metrics.p95, metrics.p99, metrics.max);
  if (schema > Schema::fifth) each(totals.details);
}

/// Visits a record of the table `versions`. `end` is not stored: a finished row has no open versions, so a
/// version that did not commit is lost.
template <Of<metrics::VersionRecord> Record, typename Each>
void each_column(Record& version, Each&& each, Schema schema = Schema::present) {
  for_all(each, version.run, version.version, version.published, OrNever{version.committed}, version.required,
          version.holding, version.deliveries, version.sent, OrNever{version.last_learned}, version.refused);
  if (schema == Schema::first) return;
  for_all(each, version.down, OrNever{version.earliest}, version.latest, version.unsure, version.overtaken);
  if (schema >= Schema::third) each(version.coverage);
}

/// Visits a record of the table `taken`: how many messages with a lost version one fault dropped.
template <Of<metrics::DroppedMessages> Record, typename Each>
void each_column(Record& taken, Each&& each) {
  for_all(each, taken.fault, taken.messages);
}

/// Visits a record of the table `faults`.
template <Of<metrics::FaultHits> Record, typename Each>
void each_column(Record& fault, Each&& each, Schema schema = Schema::present) {
  for_all(each, fault.name, fault.kind, fault.eligible, fault.hit, fault.on_nodes, fault.off, fault.opened,
          fault.shared, fault.expected_hits, fault.chance, fault.independent, fault.instants);
  if (schema >= Schema::fourth)
    for_all(each, fault.units.datagrams, fault.units.packets, fault.units.requests, fault.units.responses);
}

/// Visits a record of the table `facts`.
template <Of<metrics::RunValue> Record, typename Each>
void each_column(Record& fact, Each&& each) {
  for_all(each, fact.min, fact.max, fact.seen);
}

/// Visits a record of the table `phases`.
template <Of<metrics::PhaseMessages> Record, typename Each>
void each_column(Record& phase, Each&& each) {
  for_all(each, phase.name, phase.sent, phase.dropped, phase.duplicated, phase.delayed);
}

/// Visits a record of the table `figures`.
template <Of<metrics::MetricStats> Record, typename Each>
void each_column(Record& stats, Each&& each) {
  for_all(each, stats.count, stats.sum, OrNever{stats.min}, OrNever{stats.max}, stats.censored,
          stats.max_censored);
}

/// Visits a record of the table `findings`.
template <Of<metrics::Finding> Record, typename Each>
void each_column(Record& finding, Each&& each, Schema schema = Schema::present) {
  if (schema > Schema::fourth) each(finding.metric);
  for_all(each, finding.run, finding.kind.name, finding.kind.should, finding.text, finding.version,
          finding.node, OrNever{finding.at});
}

/// Visits a record of the table `apart`.
template <Of<metrics::DivergentKey> Record, typename Each>
void each_column(Record& apart, Each&& each) {
  for_all(each, apart.run, apart.key, apart.since, apart.newest);
}

}  // namespace hearsay::store
