#pragma once

// Reads and writes baseline files: the saved results against which `hearsay check` compares. The format is
// easy to commit and to read in a diff.
//
// The file is JSON with sorted keys. It has a `schema` ("hearsay/baseline/13"), and under `scenarios` one
// object, called a block, for each scenario name. These keys of a block describe the measurement:
//
//  - `about`: a summary for human readers, which is ignored when the file is read.
//  - `program`: the release of Hearsay that measured the block.
//  - `world`, `nodes`, `versions` (the writes per run), `commit`, and for programs `time`: settings that must
//    match the current ones, or nothing can be compared.
//  - `keys`: every key of the scenario with its value, to show which keys have changed.
//  - `runs`, `seed`: the number of runs, and the first of their consecutive seeds.
//
// The next keys hold the results, as strings with one number for each run. The strings are run-length
// encoded: "3*20 18" means 20 in each of three runs, then 18 in the fourth. The number for a run is:
//
//  - `committed`: how many versions committed.
//  - `learned`: how often a version reached a node that did not have it.
//  - `reached`: how many nodes held a version in the end, summed over the versions.
//  - `sent`: how many messages were sent.
//  - `latency`: how many versions committed within the p50, p90 and p99 latency of all runs. Each percentile
//    has its own string, next to its time.
//  - `within`: for each time limit that an expectation sets, how many versions committed within it.
//  - `expected`: for each expectation that is not on a rate, 1 if it held, else 0.
//  - `rates`: the share of the versions that count towards an expectation's rate, in parts per million. This
//    is only for expectations that set an upper bound, or whose key `during` limits them to a part of the
//    run.
//  - `acknowledged`: how many writes the nodes acknowledged.
//  - `figures`: the value of each metric of the checks, by name. Times are in microseconds, and "-" means not
//    evaluated.
//  - `findings`: for the signature of each failure and warning, 1 if the run has it, else 0.
//  - `slowest`: the longest commit latency.
//
// Two keys hold totals over all runs:
//
//  - `signatures`: for the signature of each crash, hang or similar failure, the number of runs with it.
//  - `sum`: a checksum that detects manual edits and bad merges. It adds up the numbers in the results,
//    `seed`, `nodes` and `versions`.
//
// Only the blocks for a user's program have `acknowledged`, `figures`, `findings`, `slowest` and
// `signatures`, and only they may have `versions` set to 0.
//
// Earlier schemas have fewer of these keys. Schemas 8 to 10 also have the key `clock` for live runs, which is
// ignored. Schema 4 has `members` instead of `figures`, and first_schema.hpp describes schema 1. If an
// earlier release measured a block by different rules, rewriting the file leaves that block unchanged until
// its scenario is measured again. The block then has its own `schema` key, since the file's is the newest.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "regression/samples.hpp"

namespace hearsay::baseline {

inline constexpr std::string_view kSchemaPrefix = "hearsay/baseline/";
inline constexpr int kNewestSchema = 13;

/// Limits that keep a baseline from exhausting memory when it is read: the runs per scenario, the decoded
/// numbers per file, and the bytes per file.
inline constexpr std::uint64_t kMaxRuns = 1'000'000;
inline constexpr std::uint64_t kMaxNumbers = 100'000'000;
inline constexpr std::size_t kMaxBytes = std::size_t{64} << 20;

/// The block of one scenario. The head of this file explains the fields.
struct BaselineEntry {
  std::string program;
  std::string world;
  std::string commit;  ///< Which nodes a commit needs: "all" or "alive".
  std::map<std::string, std::string> keys = {};
  regression::Samples samples = {};
  std::string time = {};  ///< "virtual" or "real" for a user's program; empty for built-in nodes.

  /// Whether an earlier release measured the block by a different method, so that its numbers are not
  /// comparable. The writer then writes `as_read` back unchanged.
  bool has_other_method = false;
  std::string as_read = {};  ///< If `has_other_method`: the original JSON, with its `schema`.
};

/// The blocks, by scenario name.
using Baseline = std::map<std::string, BaselineEntry>;

/// Reads the file at `path`. Throws `InputError` if the file cannot be read, is not a regular file, is too
/// large, or is not JSON (the message has the line and column). Also throws it if the JSON is not a baseline,
/// comes from a newer release, or is inconsistent (the message has the JSON path).
Baseline read(const std::string& path);

/// Parses a baseline from `text`. `file` is the name to use in error messages.
Baseline read_text(std::string_view text, const std::string& file);

/// Serializes a baseline in the format that `read_text` reads. Throws `InputError` for names and values that
/// are not UTF-8.
std::string to_text(const Baseline& baseline);

/// Throws `InputError` if `update` could not write to `path`, or if `path` exists and is not a regular file.
/// Call this before measuring, to fail early.
void check_writable(const std::string& path);

/// Adds `blocks` to the file at `path`, replacing blocks of the same names, and returns the new number of
/// blocks. A lock serializes concurrent updates. The file is replaced atomically, so it is unchanged if this
/// throws `CannotRun`.
std::size_t update(const std::string& path, const Baseline& blocks);

}  // namespace hearsay::baseline
