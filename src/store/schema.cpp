#include "store/schema.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::store {
namespace {

constexpr std::int64_t kApplicationId = 0x48525359;  // "HRSY" in ASCII.
constexpr auto kSchemaVersion = static_cast<std::int64_t>(Schema::present);

// The table definitions, spelled exactly as SQLite stores them, so that they can be compared with those of a
// file. In these comments, a "row" is one combination of settings in the sweep, and a "record" is an SQL row.
constexpr std::string_view kTables[] = {
    // A single record describes the whole sweep. `command` is the command that resumes the sweep. `scenario`
    // is the complete scenario, as TOML. `repeat` is the number of runs per row.
    R"(CREATE TABLE sweep (
  only INTEGER PRIMARY KEY CHECK (only = 1),
  program TEXT NOT NULL,
  command TEXT NOT NULL,
  file TEXT NOT NULL,
  scenario TEXT NOT NULL,
  repeat INTEGER NOT NULL CHECK (repeat >= 1),
  checksum TEXT NOT NULL CHECK (length(checksum) = 32)
) STRICT)",
    // One record per row of the sweep, measured or not. `cell` is the row's key, which stays the same when
    // rows are added to the sweep. `place` is the position of the row.
    R"(CREATE TABLE cells (
  cell INTEGER PRIMARY KEY,
  place INTEGER NOT NULL UNIQUE CHECK (place >= 0)
) STRICT)",
    // One record per setting of a row, as in `--set`.
    R"(CREATE TABLE settings (
  cell INTEGER NOT NULL REFERENCES cells,
  position INTEGER NOT NULL CHECK (position >= 0),
  key TEXT NOT NULL,
  value TEXT NOT NULL,
  PRIMARY KEY (cell, position)
) STRICT, WITHOUT ROWID)",
    // One record per finished row, with its runs merged. `theory` is the exact probability of a commit. If
    // `by_run` is set, the statistics treat each run as one sample, instead of each version. `method` is the
    // version of the measurement rules. The columns `stable_…_us` are Maelstrom's latency quantiles in the
    // worst run. `details` is JSON with everything else that evaluation needs.
    R"(CREATE TABLE results (
  cell INTEGER PRIMARY KEY REFERENCES cells,
  checksum TEXT NOT NULL CHECK (length(checksum) = 32),
  theory REAL CHECK (theory BETWEEN 0 AND 1),
  world TEXT NOT NULL,
  seed INTEGER NOT NULL CHECK (seed >= 0),
  runs INTEGER NOT NULL CHECK (runs >= 1),
  nodes INTEGER NOT NULL CHECK (nodes >= 1),
  duration_us INTEGER NOT NULL CHECK (duration_us >= 0),
  by_run INTEGER NOT NULL CHECK (by_run IN (0, 1)),
  sent INTEGER NOT NULL CHECK (sent = delivered + dropped + failed + in_flight),
  delivered INTEGER NOT NULL CHECK (delivered >= 0),
  dropped INTEGER NOT NULL CHECK (dropped >= 0),
  failed INTEGER NOT NULL CHECK (failed >= 0),
  in_flight INTEGER NOT NULL CHECK (in_flight >= 0),
  duplicated INTEGER NOT NULL CHECK (duplicated >= 0),
  delayed INTEGER NOT NULL CHECK (delayed >= 0),
  rejected INTEGER NOT NULL CHECK (rejected >= 0),
  foreign_requests INTEGER NOT NULL CHECK (foreign_requests >= 0),
  bytes INTEGER NOT NULL CHECK (bytes >= 0),
  asks_recovery INTEGER NOT NULL CHECK (asks_recovery IN (0, 1)),
  recovery_us INTEGER CHECK (recovery_us >= 0),
  unhealed INTEGER NOT NULL CHECK (unhealed >= 0),
  has_lag INTEGER NOT NULL CHECK (has_lag IN (0, 1)),
  lag_p50_us INTEGER NOT NULL,
  lag_p99_us INTEGER NOT NULL,
  lag_max_us INTEGER NOT NULL,
  serves INTEGER NOT NULL CHECK (serves IN (0, 1)),
  stale_p50_us INTEGER CHECK (stale_p50_us >= 0),
  stale_p99_us INTEGER CHECK (stale_p99_us >= 0),
  stale_max_us INTEGER CHECK (stale_max_us >= 0),
  beaten INTEGER NOT NULL CHECK (beaten >= 0),
  trace_digest TEXT CHECK (length(trace_digest) = 32),
  learned_digest TEXT NOT NULL CHECK (length(learned_digest) = 32),
  program TEXT NOT NULL,
  method INTEGER NOT NULL CHECK (method >= 1),
  has_programs INTEGER NOT NULL CHECK (has_programs IN (0, 1)),
  unanswered INTEGER NOT NULL CHECK (unanswered >= 0),
  busy INTEGER NOT NULL CHECK (busy IN (0, 1)),
  repeats TEXT NOT NULL,
  lacking INTEGER NOT NULL CHECK (lacking >= 0),
  cut_short INTEGER NOT NULL CHECK (cut_short IN (0, 1)),
  work INTEGER NOT NULL CHECK (work >= 0),
  service_messages INTEGER NOT NULL CHECK (service_messages >= 0),
  precision_us INTEGER NOT NULL CHECK (precision_us >= 0),
  operations INTEGER NOT NULL CHECK (operations >= 0),
  answered INTEGER NOT NULL CHECK (answered >= 0),
  server_messages INTEGER NOT NULL CHECK (server_messages >= 0),
  stable_count INTEGER NOT NULL CHECK (stable_count >= 0),
  stale_count INTEGER NOT NULL CHECK (stale_count >= 0),
  lost_count INTEGER NOT NULL CHECK (lost_count >= 0),
  stable_p50_us INTEGER NOT NULL CHECK (stable_p50_us >= 0),
  stable_p95_us INTEGER NOT NULL CHECK (stable_p95_us >= 0),
  stable_p99_us INTEGER NOT NULL CHECK (stable_p99_us >= 0),
  stable_max_us INTEGER NOT NULL CHECK (stable_max_us >= 0),
  details TEXT
) STRICT)",
    // One record per version of each run. `committed_us` is `NULL` if the version was lost. `holding` is how
    // many of the `required` nodes had the version when it was committed or lost. `coverage` is the share of
    // nodes that had it at the end. `earliest_us`, `latest_us` and `unsure` bound the commit time if timing
    // is inexact, or external clients interfered.
    R"(CREATE TABLE versions (
  cell INTEGER NOT NULL REFERENCES results,
  run INTEGER NOT NULL CHECK (run >= 0),
  version INTEGER NOT NULL CHECK (version >= 1),
  published_us INTEGER NOT NULL CHECK (published_us >= 0),
  committed_us INTEGER CHECK (committed_us >= 0),
  required INTEGER NOT NULL CHECK (required >= 0),
  holding INTEGER NOT NULL CHECK (holding BETWEEN 0 AND required),
  learnings INTEGER NOT NULL CHECK (learnings >= 0),
  sent INTEGER NOT NULL CHECK (sent >= 0),
  last_learned_us INTEGER,
  refused INTEGER NOT NULL CHECK (refused >= 0),
  down INTEGER NOT NULL CHECK (down >= 0),
  earliest_us INTEGER,
  latest_us INTEGER NOT NULL CHECK (latest_us >= 0),
  unsure INTEGER NOT NULL CHECK (unsure IN (0, 1)),
  overtaken INTEGER NOT NULL CHECK (overtaken >= 0),
  coverage REAL CHECK (coverage BETWEEN 0 AND 1),
  PRIMARY KEY (cell, run, version)
) STRICT, WITHOUT ROWID)",
    // One record per lost version and fault: the number of messages that the fault dropped on their way to
    // nodes that were missing the version.
    R"(CREATE TABLE taken (
  cell INTEGER NOT NULL,
  run INTEGER NOT NULL,
  version INTEGER NOT NULL,
  fault INTEGER NOT NULL CHECK (fault >= 0),
  messages INTEGER NOT NULL CHECK (messages >= 0),
  PRIMARY KEY (cell, run, version, fault),
  FOREIGN KEY (cell, run, version) REFERENCES versions
) STRICT, WITHOUT ROWID)",
    // One record per fault. `fault` is the position of the fault in the scenario. `eligible` counts what the
    // fault could have hit, and `hit` counts what it did hit.
    R"(CREATE TABLE faults (
  cell INTEGER NOT NULL REFERENCES results,
  fault INTEGER NOT NULL CHECK (fault >= 0),
  name TEXT NOT NULL,
  kind TEXT NOT NULL,
  eligible INTEGER NOT NULL CHECK (eligible >= 0),
  hit INTEGER NOT NULL CHECK (hit >= 0),
  on_nodes INTEGER NOT NULL CHECK (on_nodes IN (0, 1)),
  off INTEGER NOT NULL CHECK (off IN (0, 1)),
  opened INTEGER NOT NULL CHECK (opened IN (0, 1)),
  shared INTEGER NOT NULL CHECK (shared IN (0, 1)),
  expected_hits REAL NOT NULL,
  chance REAL CHECK (chance BETWEEN 0 AND 1),
  independent INTEGER NOT NULL CHECK (independent IN (0, 1)),
  instants INTEGER NOT NULL CHECK (instants >= 0),
  datagrams INTEGER NOT NULL CHECK (datagrams >= 0),
  packets INTEGER NOT NULL CHECK (packets >= 0),
  requests INTEGER NOT NULL CHECK (requests >= 0),
  responses INTEGER NOT NULL CHECK (responses >= 0),
  PRIMARY KEY (cell, fault)
) STRICT, WITHOUT ROWID)",
    // One record for each of the first thousand instants at which a fault acted on nodes.
    R"(CREATE TABLE fault_times (
  cell INTEGER NOT NULL,
  fault INTEGER NOT NULL,
  place INTEGER NOT NULL CHECK (place >= 0),
  at_us INTEGER NOT NULL,
  PRIMARY KEY (cell, fault, place),
  FOREIGN KEY (cell, fault) REFERENCES faults
) STRICT, WITHOUT ROWID)",
    // One record per run and expectation: the value of the expectation's metric. `least` and `greatest`
    // differ if the value is uncertain.
    R"(CREATE TABLE facts (
  cell INTEGER NOT NULL REFERENCES results,
  place INTEGER NOT NULL CHECK (place >= 0),
  least REAL,
  greatest REAL,
  seen REAL,
  PRIMARY KEY (cell, place)
) STRICT, WITHOUT ROWID)",
    // One record per phase (a named interval of a run) that an expectation refers to, with its message
    // counts.
    R"(CREATE TABLE phases (
  cell INTEGER NOT NULL REFERENCES results,
  place INTEGER NOT NULL CHECK (place >= 0),
  name TEXT NOT NULL,
  sent INTEGER NOT NULL CHECK (sent >= 0),
  dropped INTEGER NOT NULL CHECK (dropped >= 0),
  duplicated INTEGER NOT NULL CHECK (duplicated >= 0),
  delayed INTEGER NOT NULL CHECK (delayed >= 0),
  PRIMARY KEY (cell, place)
) STRICT, WITHOUT ROWID)",
    // One record per finding about a program. `figure` names the metric, and is empty for a warning. If the
    // finding concerns no version, `version` is 0. If it concerns no node, `node` is 4294967295.
    R"(CREATE TABLE findings (
  cell INTEGER NOT NULL REFERENCES results,
  place INTEGER NOT NULL CHECK (place >= 0),
  figure TEXT NOT NULL,
  run INTEGER NOT NULL CHECK (run >= 0),
  kind TEXT NOT NULL,
  should TEXT NOT NULL,
  text TEXT NOT NULL,
  version INTEGER NOT NULL,
  node INTEGER NOT NULL CHECK (node >= 0),
  at_us INTEGER,
  PRIMARY KEY (cell, place)
) STRICT, WITHOUT ROWID)",
    // One record per key for which nodes serve different values at the end of a run.
    R"(CREATE TABLE apart (
  cell INTEGER NOT NULL REFERENCES results,
  apart INTEGER NOT NULL CHECK (apart >= 0),
  run INTEGER NOT NULL CHECK (run >= 0),
  key TEXT NOT NULL,
  since_us INTEGER NOT NULL,
  newest INTEGER NOT NULL,
  PRIMARY KEY (cell, apart)
) STRICT, WITHOUT ROWID)",
    // One record per node that is missing the newest value of a key in `apart`.
    R"(CREATE TABLE behind (
  cell INTEGER NOT NULL,
  apart INTEGER NOT NULL,
  place INTEGER NOT NULL CHECK (place >= 0),
  node INTEGER NOT NULL CHECK (node >= 0),
  PRIMARY KEY (cell, apart, place),
  FOREIGN KEY (cell, apart) REFERENCES apart
) STRICT, WITHOUT ROWID)",
    // One record per run and metric of a check. `count` is the number of complete measurements. `censored` is
    // the number of measurements that ended early.
    R"(CREATE TABLE figures (
  cell INTEGER NOT NULL REFERENCES results,
  run INTEGER NOT NULL CHECK (run >= 0),
  name TEXT NOT NULL,
  count INTEGER NOT NULL CHECK (count >= 0),
  sum INTEGER NOT NULL,
  least INTEGER,
  greatest INTEGER,
  censored INTEGER NOT NULL CHECK (censored >= 0),
  greatest_censored INTEGER NOT NULL,
  PRIMARY KEY (cell, run, name)
) STRICT, WITHOUT ROWID)",
};

/// Returns the table names of an earlier schema. Its columns are not compared, since wrong columns would fail
/// the row checksums.
std::vector<std::string> earlier_tables(Schema schema) {
  std::vector<std::string> names = {"sweep", "cells",  "settings",    "results", "versions",
                                    "taken", "faults", "fault_times", "facts",   "phases"};
  if (schema == Schema::first) std::erase(names, "facts");
  if (schema >= Schema::third) names.insert(names.end(), {"findings", "apart", "behind"});
  if (schema == Schema::fourth) names.emplace_back("members");
  if (schema >= Schema::fifth) names.emplace_back("figures");
  return names;
}

/// Returns `column` of `sqlite_schema` for each object in the database, except for SQLite's internal indexes
/// and statistics.
std::vector<std::string> tables_in(Database& database, std::string_view column) {
  std::vector<std::string> tables;
  Statement rows = database.prepare(fmt::format(
      "SELECT {} FROM sqlite_schema WHERE sql IS NOT NULL AND name NOT GLOB 'sqlite_*' ORDER BY rowid",
      column));
  while (rows.next()) tables.push_back(rows.take_text());
  return tables;
}

Schema schema_of(Database& database) {
  const std::int64_t version = database.number("PRAGMA user_version");
  for (const Schema schema : {Schema::first, Schema::second, Schema::third, Schema::fourth, Schema::fifth,
                              Schema::sixth, Schema::seventh, Schema::present})
    if (version == static_cast<std::int64_t>(schema)) return schema;
  if (version > kSchemaVersion)
    database.refuse(
        fmt::format("is a store of a newer release of Hearsay: its schema is {}, and this release reads "
                    "schemas up to {}; upgrade Hearsay",
                    version, kSchemaVersion));
  database.refuse(fmt::format("is a store of schema {}, which no release of Hearsay wrote", version));
}

bool has_our_tables(Database& database, Schema schema) {
  if (schema != Schema::present) return tables_in(database, "name") == earlier_tables(schema);
  return std::ranges::equal(tables_in(database, "sql"), kTables);
}

}  // namespace

bool is_empty(Database& database) {
  return database.number("PRAGMA application_id") == 0 && database.number("PRAGMA user_version") == 0 &&
         database.number("SELECT count(*) FROM sqlite_schema") == 0;
}

void create_schema(Database& database) {
  database.run(
      fmt::format("PRAGMA application_id = {}; PRAGMA user_version = {}", kApplicationId, kSchemaVersion));
  for (const std::string_view table : kTables) database.run(std::string(table));
}

Schema check_schema(Database& database) {
  if (database.number("PRAGMA application_id") != kApplicationId)
    database.refuse("is not a store of Hearsay, but an SQLite file of another program");
  const Schema schema = schema_of(database);
  if (!has_our_tables(database, schema))
    database.refuse("is damaged, or not a store: its tables are not those of a store");
  database.run("PRAGMA cell_size_check = ON");
  if (const std::string found = database.text("PRAGMA quick_check(1)"); found != "ok")
    database.refuse("is damaged: " + found);
  Statement lost = database.prepare("PRAGMA foreign_key_check");
  if (lost.next()) database.refuse("is damaged: a record of " + lost.take_text() + " belongs to nothing");
  return schema;
}

}  // namespace hearsay::store
