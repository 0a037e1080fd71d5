#pragma once

// The files of a search on many machines, and its tasks on Slurm.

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

/// Throws InputError unless the file holds a search.
record::SearchRecord read_search(const std::string& path);
record::Nights read_nights(const std::string& path);

/// Adds searches to the file of nights, which need not exist, and returns all that it then has. Each search
/// gets the other parts of its night. If this throws, the file has not changed.
record::Nights add_nights(const std::string& path, std::vector<record::Night>& searches);

/// Joins the parts of a file with `search`. Throws InputError if the file holds something else; its text
/// then ends with `advice`.
void take_parts(record::SearchRecord& search, const std::string& path, std::string_view advice = "");

/// Call this before anything starts. Adds the parts of the file that `save_search` will write, if there is
/// one. Throws InputError if it holds something else, or cannot be written.
void open_search(record::SearchRecord& search, const std::string& path);

/// Joins the search with what the file has by now, replaces the file as a whole, and returns what it then
/// has. Other processes may do the same at the same time. Throws CannotRun.
record::SearchRecord save_search(record::SearchRecord search, const std::string& path);

/// The name of the scenario of a failure within the file of a search: "FILE#ID". `run` takes it for a file.
std::string scenario_in(const std::string& path, std::string_view signature);

/// The text of the scenario with such a name. Nothing if the name is of no search. Throws InputError if the
/// search has no such failure.
std::optional<std::string> read_scenario_in_search(const std::string& name);

/// Returns the search with commands that repeat its failures from the file at `path`.
record::SearchRecord with_names_in(const std::string& path, record::SearchRecord search);

/// Returns the lines of a search, and each new failure with its timeline and the command that repeats it.
std::string text_of_search(const record::SearchRecord& search, const report::TextStyle& style);

/// Lets Slurm do the shards that `search` lacks. `try_options` spell out their secrets. `words` are the
/// program and its arguments. `inputs` are the files that must not change meanwhile. Throws as
/// runner::run_on_slurm does.
void search_on_slurm(record::SearchRecord& search, const std::string& try_options,
                     const std::vector<std::string>& words, const std::vector<std::string>& inputs,
                     const ShardOptions& options);

}  // namespace hearsay::cli
