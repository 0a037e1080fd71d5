#pragma once

// Reads and writes the JSON files of a search, and runs a search on Slurm. A *part* holds the results of one
// shard. A history file (--nights) holds many searches, each as one *night*.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/shards/shards.hpp"
#include "report/report.hpp"
#include "store/record/nights.hpp"

namespace hearsay::cli {

inline constexpr std::uint32_t kUsualTasksOfSearch = 10;

/// Reads the file of a search. Throws `InputError` if it holds anything else.
record::SearchRecord read_search(const std::string& path);
record::Nights read_nights(const std::string& path);

/// Adds searches to the history file, which need not exist, and returns its new content. Each element of
/// `searches` is updated with the parts that the file already had for that search. If this throws, the file
/// is unchanged.
record::Nights add_nights(const std::string& path, std::vector<record::Night>& searches);

/// Merges the parts in a file into `search`. Throws `InputError` if the file holds anything else. If that is
/// another search, the message ends with `advice`.
void take_parts(record::SearchRecord& search, const std::string& path, std::string_view advice = "");

/// Merges the parts already saved at `path`, if any, into `search`, and checks that `save_search` can write
/// there. Call this before the work starts. Throws `InputError` if the file holds something else, or cannot
/// be written.
void open_search(record::SearchRecord& search, const std::string& path);

/// Merges `search` with the file's current content, replaces the file atomically, and returns the merged
/// search. Several processes may call this concurrently. Throws `CannotRun`.
record::SearchRecord save_search(record::SearchRecord search, const std::string& path);

/// Returns the name "FILE#ID" of a failure's scenario within the file of a search. `hearsay run` accepts it
/// in place of a file.
std::string scenario_in(const std::string& path, std::string_view signature);

/// Returns the text of the scenario that a name from `scenario_in` refers to. Returns nothing if `name` does
/// not refer to the file of a search. Throws `InputError` if the search has no such failure.
std::optional<std::string> read_scenario_in_search(const std::string& name);

/// Returns `search` with replay commands that run its failures from the file at `path`.
record::SearchRecord with_names_in(const std::string& path, record::SearchRecord search);

/// Returns the report of a search: its test results, and each new failure with its timeline and its replay
/// command.
std::string text_of_search(const record::SearchRecord& search, const report::TextStyle& style);

/// Runs the unfinished shards of `search` on Slurm. `try_options` are the options of `try`, with their
/// secrets in plain text. `words` are the program and its arguments. `inputs` are the files that must not
/// change meanwhile. Throws as `runner::run_on_slurm` does.
void search_on_slurm(record::SearchRecord& search, const std::string& try_options,
                     const std::vector<std::string>& words, const std::vector<std::string>& inputs,
                     const ShardOptions& options);

}  // namespace hearsay::cli
