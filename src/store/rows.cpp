#include "store/rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>
#include <vector>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "store/checksum.hpp"
#include "store/details.hpp"
#include "store/earlier.hpp"
#include "store/fields.hpp"

namespace hearsay::store {
namespace {

using metrics::DroppedMessages;
using metrics::FaultHits;
using metrics::Outcome;
using metrics::PhaseMessages;
using metrics::RunValue;
using metrics::VersionEnd;
using metrics::VersionRecord;

Digest digest_of(const std::string& text) {
  constexpr std::size_t kHalf = 16;
  Digest digest;
  if (text.size() != 2 * kHalf) return digest;  // The row's checksum will detect the damage.
  const char* const begin = text.data();
  std::from_chars(begin, begin + kHalf, digest.high, 16);
  std::from_chars(begin + kHalf, begin + 2 * kHalf, digest.low, 16);
  return digest;
}

Totals totals_of(const StoredRow& measured) {
  const Outcome& outcome = measured.outcome;
  Totals totals{.theory = measured.theory,
                .world = outcome.world,
                .seed = outcome.seed,
                .runs = outcome.runs,
                .nodes = outcome.nodes,
                .duration = outcome.duration,
                .by_run = outcome.unit == metrics::SamplingUnit::run,
                .messages = outcome.messages,
                .expects_recovery = outcome.recovery.has_value(),
                .recovery = outcome.recovery.value_or(metrics::Recovery{}),
                .has_lag = outcome.lag.has_value(),
                .lag = outcome.lag.value_or(metrics::DurationQuantiles{}),
                .serves = outcome.served.has_value(),
                .served = outcome.served.value_or(metrics::ServedValues{}),
                .learned_digest = to_string(outcome.learned_digest),
                .program = measured.origin.program,
                .method = measured.origin.method};
  if (const auto& programs = outcome.programs) {
    totals.has_programs = true;
    totals.programs = *programs;
  }
  if (outcome.trace_digest) totals.trace_digest = to_string(*outcome.trace_digest);
  if (measured.has_details) totals.details = write_details(measured);
  return totals;
}

StoredRow stored_row_of(const Totals& totals) {
  StoredRow measured;
  measured.theory = totals.theory;
  measured.has_details = totals.details.has_value();
  Outcome& outcome = measured.outcome;
  outcome.world = totals.world;
  outcome.seed = totals.seed;
  outcome.runs = totals.runs;
  outcome.nodes = totals.nodes;
  outcome.duration = totals.duration;
  outcome.unit = totals.by_run ? metrics::SamplingUnit::run : metrics::SamplingUnit::version;
  outcome.messages = totals.messages;
  if (totals.expects_recovery) outcome.recovery = totals.recovery;
  if (totals.has_lag) outcome.lag = totals.lag;
  if (totals.serves) outcome.served = totals.served;
  if (totals.has_programs) outcome.programs = totals.programs;
  if (totals.trace_digest) outcome.trace_digest = digest_of(*totals.trace_digest);
  outcome.learned_digest = digest_of(totals.learned_digest);
  return measured;
}

/// Prepares "INSERT INTO table VALUES (?,?,...)" with `columns` parameters.
Statement insertion(Database& database, std::string_view table, std::size_t columns) {
  std::string marks = "?";
  for (std::size_t i = 1; i < columns; ++i) marks += ",?";
  return database.prepare(fmt::format("INSERT INTO {} VALUES ({})", table, marks));
}

template <typename Record>
std::size_t columns_of() {
  std::size_t count = 0;
  const Record record{};
  each_column(record, [&count](const auto&) { ++count; });
  return count;
}

/// Inserts records into one table. `Key` lists the types of the leading columns that are not fields of
/// `Record`, starting with the number of the sweep's row.
template <typename Record, typename... Key>
class Writer {
 public:
  Writer(Database& database, std::string_view table)
      : statement_(insertion(database, table, sizeof...(Key) + columns_of<Record>())) {}

  void write(const Record& record, const Key&... key) {
    const FieldBinder bind(statement_);
    (bind(key), ...);
    each_column(record, bind);
    statement_.execute();
  }

 private:
  Statement statement_;
};

void write_versions(Database& database, std::int64_t row, const Outcome& outcome) {
  Writer<VersionRecord, std::int64_t> versions(database, "versions");
  Writer<DroppedMessages, std::int64_t, std::uint32_t, Version> taken(database, "taken");
  for (const VersionRecord& version : outcome.versions) {
    HEARSAY_CHECK(version.end != VersionEnd::open, "no version of a run that ended by itself is open");
    versions.write(version, row);
    for (const DroppedMessages& by_fault : version.dropped)
      taken.write(by_fault, row, version.run, version.version);
  }
}

/// Writes the records in `all`, each keyed by `row` and its index.
template <typename Record>
void write_list(Database& database, std::string_view table, std::int64_t row,
                const std::vector<Record>& all) {
  Writer<Record, std::int64_t, std::size_t> writer(database, table);
  for (std::size_t i = 0; i < all.size(); ++i) writer.write(all[i], row, i);
}

/// Writes the member `list` of each record in `all`, with one table record per number.
template <typename Record, typename Number>
void write_numbers(Database& database, std::string_view table, std::int64_t row,
                   const std::vector<Record>& all, std::vector<Number> Record::* list) {
  Statement statement = insertion(database, table, 4);
  for (std::size_t record = 0; record < all.size(); ++record) {
    const std::vector<Number>& numbers = all[record].*list;
    for (std::size_t i = 0; i < numbers.size(); ++i) execute_with(statement, row, record, i, numbers[i]);
  }
}

void write_metrics(Database& database, std::int64_t row, const metrics::ProgramResult& programs) {
  Writer<metrics::MetricStats, std::int64_t, std::size_t, std::string> metrics(database, "figures");
  for (std::size_t run = 0; run < programs.stats.size(); ++run)
    for (const auto& [name, stats] : programs.stats[run]) metrics.write(stats, row, run, name);
}

/// Selects the records of a table that belong to a row of the sweep.
Statement records_of(Database& database, std::string_view table, std::int64_t row, std::string_view order) {
  Statement records =
      database.prepare(fmt::format("SELECT * FROM {} WHERE cell = ? ORDER BY {}", table, order));
  records.bind(row);
  return records;
}

/// Reads the current record of `found`, skipping its first `key_columns` columns.
template <typename Record, typename... More>
Record record_at(Statement& found, int key_columns, More... more) {
  for (int i = 0; i < key_columns; ++i) found.skip();
  Record record;
  each_column(record, FieldReader(found), more...);
  return record;
}

void read_versions(Database& database, std::int64_t row, Schema schema, Outcome& outcome) {
  Statement records = records_of(database, "versions", row, "run, version");
  while (records.next()) {
    outcome.versions.push_back(record_at<VersionRecord>(records, 1, schema));
    VersionRecord& version = outcome.versions.back();
    version.end = version.committed == kNever ? VersionEnd::lost : VersionEnd::committed;
  }
}

void read_dropped_messages(Database& database, std::int64_t row, Outcome& outcome) {
  Statement records = records_of(database, "taken", row, "run, version, fault");
  auto version = outcome.versions.begin();
  while (records.next()) {
    records.skip();
    const auto run = static_cast<std::uint32_t>(records.take_number());
    const Version number = records.take_number();
    const auto is_this = [&](const VersionRecord& each) { return each.run == run && each.version == number; };
    version = std::find_if(version, outcome.versions.end(), is_this);
    if (version == outcome.versions.end()) return;
    version->dropped.push_back(record_at<DroppedMessages>(records, 0));
  }
}

/// Reads what `write_list` wrote. `location` names the column that holds the list index.
template <typename Record, typename... More>
std::vector<Record> read_list(Database& database, std::string_view table, std::int64_t row,
                              std::string_view location, More... more) {
  std::vector<Record> all;
  for (Statement records = records_of(database, table, row, location); records.next();)
    all.push_back(record_at<Record>(records, 2, more...));
  return all;
}

/// Reads what `write_numbers` wrote.
template <typename Record, typename Number>
void read_numbers(Statement numbers, std::vector<Record>& all, std::vector<Number> Record::* list) {
  while (numbers.next()) {
    numbers.skip();
    const auto record = static_cast<std::size_t>(numbers.take_number());
    numbers.skip();
    if (record < all.size()) (all[record].*list).push_back(static_cast<Number>(numbers.take_number()));
  }
}

void read_programs(Database& database, std::int64_t row, Outcome& outcome) {
  metrics::ProgramResult& programs = outcome.programs.value();
  programs.findings = read_list<metrics::Finding>(database, "findings", row, "place");
  for (Statement records = records_of(database, "figures", row, "run, name"); records.next();) {
    records.skip();
    const auto run = static_cast<std::size_t>(records.take_number());
    const std::string name = records.take_text();
    programs.stats.resize(outcome.runs);
    if (run < outcome.runs) programs.stats[run][name] = record_at<metrics::MetricStats>(records, 0);
  }
}

void read_earlier_programs(Database& database, std::int64_t row, Schema schema, Outcome& outcome) {
  for (Statement records = records_of(database, "findings", row, "run, list, place"); records.next();) {
    records.skip();
    const std::string list = records.take_text();
    auto finding = record_at<metrics::Finding>(records, 1, schema);
    finding.metric = metric_in(list, finding);
    outcome.programs.value().findings.push_back(std::move(finding));
  }
  std::vector<Members> members;
  if (schema == Schema::fourth) members = read_list<Members>(database, "members", row, "run");
  add_metrics(members, outcome);
}

/// Whether an outcome is consistent, so that later code can rely on it.
bool is_complete(const Outcome& outcome) {
  const auto of_known_fault = [&](const DroppedMessages& taken) {
    return taken.fault < outcome.faults.size();
  };
  const auto in_order = [&](const VersionRecord& version) {
    return version.run < outcome.runs && std::ranges::all_of(version.dropped, of_known_fault);
  };
  return outcome.runs > 0 && std::ranges::all_of(outcome.versions, in_order);
}

}  // namespace

void write_row(Database& database, std::int64_t row, const StoredRow& measured) {
  const Outcome& outcome = measured.outcome;
  HEARSAY_CHECK(!outcome.interrupted && !outcome.sequential, "a finished row has all of its runs");
  const Totals totals = totals_of(measured);
  const std::string checksum = checksum_of(totals, outcome);
  Writer<Totals, std::int64_t, std::string> results(database, "results");
  results.write(totals, row, checksum);
  write_versions(database, row, outcome);
  write_list(database, "faults", row, outcome.faults);
  write_numbers(database, "fault_times", row, outcome.faults, &FaultHits::times);
  write_list(database, "phases", row, outcome.phases);
  write_list(database, "facts", row, outcome.run_values);
  if (outcome.programs) write_list(database, "findings", row, outcome.programs->findings);
  if (outcome.programs) write_metrics(database, row, *outcome.programs);
  if (!outcome.served) return;
  write_list(database, "apart", row, outcome.served->apart);
  write_numbers(database, "behind", row, outcome.served->apart, &metrics::DivergentKey::behind);
}

Origin read_origin(Database& database, std::int64_t row, Schema schema, const std::string& started_by) {
  if (schema < Schema::third) return {started_by, schema == Schema::first ? 1 : 2};
  Statement found = database.prepare("SELECT program, method FROM results WHERE cell = ?");
  found.bind(row);
  HEARSAY_CHECK(found.next(), "only a finished row has an origin");
  std::string program = found.take_text();
  return {std::move(program), static_cast<int>(found.take_number())};
}

StoredRow read_row(Database& database, std::int64_t row, Schema schema, const std::string& started_by) {
  Statement found = records_of(database, "results", row, "cell");
  HEARSAY_CHECK(found.next(), "only a finished row is read");
  found.skip();
  const std::string checksum = found.take_text();
  const auto totals = record_at<Totals>(found, 0, schema);
  StoredRow measured = stored_row_of(totals);
  measured.origin = read_origin(database, row, schema, started_by);
  Outcome& outcome = measured.outcome;
  read_versions(database, row, schema, outcome);
  read_dropped_messages(database, row, outcome);
  outcome.faults = read_list<FaultHits>(database, "faults", row, "fault", schema);
  read_numbers(records_of(database, "fault_times", row, "fault, place"), outcome.faults, &FaultHits::times);
  outcome.phases = read_list<PhaseMessages>(database, "phases", row, "place");
  if (schema >= Schema::second) outcome.run_values = read_list<RunValue>(database, "facts", row, "place");
  if (outcome.programs && schema > Schema::fourth) read_programs(database, row, outcome);
  if (outcome.programs && schema <= Schema::fourth) read_earlier_programs(database, row, schema, outcome);
  if (outcome.served && schema >= Schema::third) {
    std::vector<metrics::DivergentKey>& apart = outcome.served->apart;
    apart = read_list<metrics::DivergentKey>(database, "apart", row, "apart");
    read_numbers(records_of(database, "behind", row, "apart, place"), apart, &metrics::DivergentKey::behind);
  }
  if (checksum_of(totals, outcome, schema) != checksum || !is_complete(outcome) ||
      (totals.details && !read_details(*totals.details, measured)))
    throw InputError(
        fmt::format("{}: is damaged: the results of row {} are not what was measured", database.path(), row));
  return measured;
}

}  // namespace hearsay::store
