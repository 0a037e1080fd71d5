#include "results/store/rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <string>
#include <utility>
#include <vector>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "results/store/checksum.hpp"
#include "results/store/columns.hpp"
#include "results/store/earlier.hpp"
#include "results/store/fields.hpp"

namespace hearsay::store {
namespace {

using measure::End;
using measure::Evidence;
using measure::Fact;
using measure::Outcome;
using measure::PhaseMessages;
using measure::Taken;
using measure::VersionRecord;

Digest digest_of(const std::string& text) {
  constexpr std::size_t kHalf = 16;
  Digest digest;
  if (text.size() != 2 * kHalf) return digest;  // the checksum will tell
  const char* const begin = text.data();
  std::from_chars(begin, begin + kHalf, digest.high, 16);
  std::from_chars(begin + kHalf, begin + 2 * kHalf, digest.low, 16);
  return digest;
}

Totals totals_of(const Measured& measured) {
  const Outcome& outcome = measured.outcome;
  Totals totals{.theory = measured.theory,
                .world = outcome.world,
                .seed = outcome.seed,
                .runs = outcome.runs,
                .nodes = outcome.nodes,
                .duration = outcome.duration,
                .by_run = outcome.unit == measure::Unit::run,
                .messages = outcome.messages,
                .asks_recovery = outcome.recovery.has_value(),
                .recovery = outcome.recovery.value_or(measure::Recovery{}),
                .has_lag = outcome.lag.has_value(),
                .lag = outcome.lag.value_or(measure::Lag{}),
                .serves = outcome.served.has_value(),
                .served = outcome.served.value_or(measure::Served{}),
                .learned_digest = to_string(outcome.learned_digest),
                .program = measured.origin.program,
                .method = static_cast<int>(measured.origin.method)};
  if (const auto& programs = outcome.programs) {
    totals.has_programs = true;
    totals.programs = *programs;
  }
  if (outcome.trace_digest) totals.trace_digest = to_string(*outcome.trace_digest);
  return totals;
}

Measured measured_of(const Totals& totals) {
  Measured measured;
  measured.theory = totals.theory;
  Outcome& outcome = measured.outcome;
  outcome.world = totals.world;
  outcome.seed = totals.seed;
  outcome.runs = totals.runs;
  outcome.nodes = totals.nodes;
  outcome.duration = totals.duration;
  outcome.unit = totals.by_run ? measure::Unit::run : measure::Unit::version;
  outcome.messages = totals.messages;
  if (totals.asks_recovery) outcome.recovery = totals.recovery;
  if (totals.has_lag) outcome.lag = totals.lag;
  if (totals.serves) outcome.served = totals.served;
  if (totals.has_programs) outcome.programs = totals.programs;
  if (totals.trace_digest) outcome.trace_digest = digest_of(*totals.trace_digest);
  outcome.learned_digest = digest_of(totals.learned_digest);
  return measured;
}

/// "INSERT INTO versions VALUES (?,?,…)", of so many columns.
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

/// Writes records to a table. The key of a record is the row, and what else tells the records apart.
template <typename Record, typename... Key>
class Writer {
 public:
  Writer(Database& database, std::string_view table)
      : statement_(insertion(database, table, sizeof...(Key) + columns_of<Record>())) {}

  void write(const Record& record, const Key&... key) {
    const Bind bind(statement_);
    (bind(key), ...);
    each_column(record, bind);
    statement_.execute();
  }

 private:
  Statement statement_;
};

void write_versions(Database& database, std::int64_t row, const Outcome& outcome) {
  Writer<VersionRecord, std::int64_t> versions(database, "versions");
  Writer<Taken, std::int64_t, std::uint32_t, Version> taken(database, "taken");
  for (const VersionRecord& version : outcome.versions) {
    HEARSAY_CHECK(version.end != End::open, "no version of a run that ended by itself is open");
    versions.write(version, row);
    for (const Taken& by_fault : version.taken) taken.write(by_fault, row, version.run, version.version);
  }
}

void write_faults(Database& database, std::int64_t row, const Outcome& outcome) {
  Writer<Evidence, std::int64_t, std::size_t> faults(database, "faults");
  Statement times = insertion(database, "fault_times", 4);
  const Bind bind(times);
  for (std::size_t fault = 0; fault < outcome.faults.size(); ++fault) {
    faults.write(outcome.faults[fault], row, fault);
    const std::vector<Tick>& instants = outcome.faults[fault].times;
    for (std::size_t i = 0; i < instants.size(); ++i) {
      bind(row), bind(fault), bind(i), bind(instants[i]);
      times.execute();
    }
  }
}

void write_phases(Database& database, std::int64_t row, const Outcome& outcome) {
  Writer<PhaseMessages, std::int64_t, std::size_t> phases(database, "phases");
  for (std::size_t i = 0; i < outcome.phases.size(); ++i) phases.write(outcome.phases[i], row, i);
}

void write_facts(Database& database, std::int64_t row, const Outcome& outcome) {
  Writer<Fact, std::int64_t, std::size_t> facts(database, "facts");
  for (std::size_t i = 0; i < outcome.facts.size(); ++i) facts.write(outcome.facts[i], row, i);
}

void write_findings(Database& database, std::int64_t row, const measure::Programs& programs) {
  Writer<measure::Finding, std::int64_t, std::size_t> findings(database, "findings");
  for (std::size_t i = 0; i < programs.findings.size(); ++i) findings.write(programs.findings[i], row, i);
}

void write_figures(Database& database, std::int64_t row, const measure::Programs& programs) {
  Writer<measure::Tally, std::int64_t, std::size_t, std::string> figures(database, "figures");
  for (std::size_t run = 0; run < programs.figures.size(); ++run)
    for (const auto& [name, tally] : programs.figures[run]) figures.write(tally, row, run, name);
}

void write_apart(Database& database, std::int64_t row, const measure::Served& served) {
  Writer<measure::Apart, std::int64_t, std::size_t> keys(database, "apart");
  Statement behind = insertion(database, "behind", 4);
  const Bind bind(behind);
  for (std::size_t key = 0; key < served.apart.size(); ++key) {
    keys.write(served.apart[key], row, key);
    const std::vector<NodeId>& nodes = served.apart[key].behind;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      bind(row), bind(key), bind(i), bind(nodes[i]);
      behind.execute();
    }
  }
}

/// Selects the records of a table that belong to a row of the sweep.
Statement records_of(Database& database, std::string_view table, std::int64_t row, std::string_view order) {
  Statement records =
      database.prepare(fmt::format("SELECT * FROM {} WHERE cell = ? ORDER BY {}", table, order));
  records.bind(row);
  return records;
}

/// Reads the current record, after the columns of its key.
template <typename Record, typename... More>
Record record_at(Statement& found, int key_columns, More... more) {
  for (int i = 0; i < key_columns; ++i) found.skip();
  Record record;
  each_column(record, Take(found), more...);
  return record;
}

void read_versions(Database& database, std::int64_t row, Schema schema, Outcome& outcome) {
  Statement records = records_of(database, "versions", row, "run, version");
  while (records.next()) {
    outcome.versions.push_back(record_at<VersionRecord>(records, 1, schema));
    VersionRecord& version = outcome.versions.back();
    version.end = version.committed == kNever ? End::lost : End::committed;
  }
}

void read_taken(Database& database, std::int64_t row, Outcome& outcome) {
  Statement records = records_of(database, "taken", row, "run, version, fault");
  auto version = outcome.versions.begin();
  while (records.next()) {
    records.skip();
    const auto run = static_cast<std::uint32_t>(records.take_number());
    const Version number = records.take_number();
    const auto is_this = [&](const VersionRecord& each) { return each.run == run && each.version == number; };
    version = std::find_if(version, outcome.versions.end(), is_this);
    if (version == outcome.versions.end()) return;
    version->taken.push_back(record_at<Taken>(records, 0));
  }
}

void read_faults(Database& database, std::int64_t row, Schema schema, Outcome& outcome) {
  Statement records = records_of(database, "faults", row, "fault");
  while (records.next()) outcome.faults.push_back(record_at<Evidence>(records, 2, schema));
  Statement times = records_of(database, "fault_times", row, "fault, place");
  while (times.next()) {
    times.skip();
    const auto fault = static_cast<std::size_t>(times.take_number());
    times.skip();
    if (fault < outcome.faults.size()) outcome.faults[fault].times.push_back(times.take_number());
  }
}

void read_phases(Database& database, std::int64_t row, Outcome& outcome) {
  Statement records = records_of(database, "phases", row, "place");
  while (records.next()) outcome.phases.push_back(record_at<PhaseMessages>(records, 2));
}

void read_facts(Database& database, std::int64_t row, Outcome& outcome) {
  Statement records = records_of(database, "facts", row, "place");
  while (records.next()) outcome.facts.push_back(record_at<Fact>(records, 2));
}

void read_programs(Database& database, std::int64_t row, Outcome& outcome) {
  measure::Programs& programs = outcome.programs.value();
  for (Statement records = records_of(database, "findings", row, "place"); records.next();)
    programs.findings.push_back(record_at<measure::Finding>(records, 2));
  for (Statement records = records_of(database, "figures", row, "run, name"); records.next();) {
    records.skip();
    const auto run = static_cast<std::size_t>(records.take_number());
    const std::string name = records.take_text();
    programs.figures.resize(outcome.runs);
    if (run < outcome.runs) programs.figures[run][name] = record_at<measure::Tally>(records, 0);
  }
}

void read_earlier_programs(Database& database, std::int64_t row, Schema schema, Outcome& outcome) {
  for (Statement records = records_of(database, "findings", row, "run, list, place"); records.next();) {
    records.skip();
    const std::string list = records.take_text();
    auto finding = record_at<measure::Finding>(records, 1, schema);
    finding.figure = figure_in(list, finding);
    outcome.programs.value().findings.push_back(std::move(finding));
  }
  std::vector<Members> members;
  if (schema == Schema::fourth)
    for (Statement records = records_of(database, "members", row, "run"); records.next();)
      members.push_back(record_at<Members>(records, 2));
  add_figures(members, outcome);
}

void read_apart(Database& database, std::int64_t row, measure::Served& served) {
  Statement records = records_of(database, "apart", row, "apart");
  while (records.next()) served.apart.push_back(record_at<measure::Apart>(records, 2));
  Statement behind = records_of(database, "behind", row, "apart, place");
  while (behind.next()) {
    behind.skip();
    const auto key = static_cast<std::size_t>(behind.take_number());
    behind.skip();
    if (key < served.apart.size())
      served.apart[key].behind.push_back(static_cast<NodeId>(behind.take_number()));
  }
}

/// Whether an outcome is consistent, so that later code can rely on it.
bool is_whole(const Outcome& outcome) {
  const auto of_known_fault = [&](const Taken& taken) { return taken.fault < outcome.faults.size(); };
  const auto in_order = [&](const VersionRecord& version) {
    return version.run < outcome.runs && std::ranges::all_of(version.taken, of_known_fault);
  };
  return outcome.runs > 0 && std::ranges::all_of(outcome.versions, in_order);
}

}  // namespace

void write_row(Database& database, std::int64_t row, const Measured& measured) {
  const Outcome& outcome = measured.outcome;
  HEARSAY_CHECK(!outcome.interrupted && !outcome.sequential, "a finished row has all of its runs");
  const Totals totals = totals_of(measured);
  const std::string checksum = checksum_of(totals, outcome);
  Writer<Totals, std::int64_t, std::string> results(database, "results");
  results.write(totals, row, checksum);
  write_versions(database, row, outcome);
  write_faults(database, row, outcome);
  write_phases(database, row, outcome);
  write_facts(database, row, outcome);
  if (outcome.programs) write_findings(database, row, *outcome.programs);
  if (outcome.programs) write_figures(database, row, *outcome.programs);
  if (outcome.served) write_apart(database, row, *outcome.served);
}

Origin read_origin(Database& database, std::int64_t row, Schema schema, const std::string& started_by) {
  if (schema < Schema::third)
    return {started_by, schema == Schema::first ? measure::Method::first : measure::Method::second};
  Statement found = database.prepare("SELECT program, method FROM results WHERE cell = ?");
  found.bind(row);
  HEARSAY_CHECK(found.next(), "only a finished row has an origin");
  std::string program = found.take_text();
  return {std::move(program), static_cast<measure::Method>(found.take_number())};
}

Measured read_row(Database& database, std::int64_t row, Schema schema, const std::string& started_by) {
  Statement found = records_of(database, "results", row, "cell");
  HEARSAY_CHECK(found.next(), "only a finished row is read");
  found.skip();
  const std::string checksum = found.take_text();
  const auto totals = record_at<Totals>(found, 0, schema);
  Measured measured = measured_of(totals);
  measured.origin = read_origin(database, row, schema, started_by);
  read_versions(database, row, schema, measured.outcome);
  read_taken(database, row, measured.outcome);
  read_faults(database, row, schema, measured.outcome);
  read_phases(database, row, measured.outcome);
  if (schema >= Schema::second) read_facts(database, row, measured.outcome);
  if (measured.outcome.programs && schema > Schema::fourth) read_programs(database, row, measured.outcome);
  if (measured.outcome.programs && schema <= Schema::fourth)
    read_earlier_programs(database, row, schema, measured.outcome);
  if (measured.outcome.served && schema >= Schema::third) read_apart(database, row, *measured.outcome.served);
  if (checksum_of(totals, measured.outcome, schema) != checksum || !is_whole(measured.outcome))
    throw InputError(
        fmt::format("{}: is damaged: the results of row {} are not what was measured", database.path(), row));
  return measured;
}

}  // namespace hearsay::store
