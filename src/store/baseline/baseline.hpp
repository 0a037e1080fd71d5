#pragma once

// Baselines: the results of scenarios, in a file that is easy to commit and to read in a diff.
//
// Sorted JSON, one block per scenario, by its name:
//
//   schema      "hearsay/baseline/13", of the file
//   program     the version of Hearsay that measured the block
//   world, nodes, versions, commit, and for programs: time
//               must be the same as today, or nothing can be compared
//   keys        every key of the scenario with its value, to show which keys changed
//   runs, seed  how many runs; they have seed, seed + 1, …
//   committed   how many versions each run committed. "3*20 18" is 20 three times, then 18
//   learned     how often a node learned a version
//   reached     how many nodes held a version in the end, summed over the versions
//   sent        how many messages
//   latency     for p50, p90 and p99: the latency, and how many versions committed within it
//   within      how many versions committed within each time limit of an expectation
//   expected    for each expectation that is not on a rate: 1 for a run in which it held, else 0
//   rates       for each bound on a rate with `during`, or from above: the versions that meet it, per million
//   metrics     the metrics of checks in each run, by name; times are in microseconds, and "-" is not judged
//   findings    for the signature of each failure and warning: 1 for a run that has it, else 0
//   slowest     the longest latency of a commit in each run
//   signatures  in how many runs each crash or the like came
//   sum         of all these numbers: it detects edits by hand or by a merge
//
// Only programs have the keys from `metrics` to `signatures`, and may have 0 versions.
//
// Earlier schemas have fewer of these keys. Schemas 8 to 10 have `clock` for live runs, schema 4 calls the
// metrics `members`, and first_schema.hpp describes schema 1. A block that other rules measured stays as it
// is until it is measured again. In a file of the newest schema, such a block has a `schema` of its own.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "regression/samples.hpp"

namespace hearsay::baseline {

inline constexpr std::string_view kSchemaPrefix = "hearsay/baseline/";
inline constexpr int kNewestSchema = 13;

/// Limits on a baseline, so that reading one cannot exhaust memory: runs of a scenario, numbers in the file,
/// and bytes of the file.
inline constexpr std::uint64_t kMaxRuns = 1'000'000;
inline constexpr std::uint64_t kMaxNumbers = 100'000'000;
inline constexpr std::size_t kMaxBytes = std::size_t{64} << 20;

struct BaselineEntry {
  std::string program;
  std::string world;
  std::string commit;  ///< "all" or "alive"
  std::map<std::string, std::string> keys = {};
  regression::Samples samples = {};
  std::string time = {};  ///< "virtual" or "real" for a user's program; else empty

  /// An earlier release measured it by other rules. The writer then writes the block back unchanged.
  bool has_other_method = false;
  std::string as_read = {};  ///< Such a block as JSON, with its `schema`.
};

/// The blocks, by scenario name.
using Baseline = std::map<std::string, BaselineEntry>;

/// Reads the file at `path`. Throws InputError if the file cannot be read, is not a regular file, is too
/// large, or is not JSON (with line and column). Also throws it if the JSON is not a baseline, is of a newer
/// release, or contradicts itself (with the place in it).
Baseline read(const std::string& path);

/// Reads a baseline from a text, which errors call `file`.
Baseline read_text(std::string_view text, const std::string& file);

/// Returns the text that `read_text` reads back. Throws InputError for names and values that are not UTF-8.
std::string to_text(const Baseline& baseline);

/// Call this before measuring. Throws InputError if `update` could not write to `path`, or if that exists and
/// is not a regular file.
void check_writable(const std::string& path);

/// Adds blocks to the file at `path`, and replaces those of the same names. Other processes that update the
/// file wait. The file is replaced as a whole. If this throws CannotRun, the file has not changed. Returns
/// how many blocks the file then has.
std::size_t update(const std::string& path, const Baseline& blocks);

}  // namespace hearsay::baseline
