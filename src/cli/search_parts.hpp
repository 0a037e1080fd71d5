#pragma once

// The files of a search on many machines, and its tasks on Slurm.

#include <cstdint>
#include <string>
#include <vector>

#include "cli/shards.hpp"
#include "report/search.hpp"

namespace hearsay::cli {

inline constexpr std::uint32_t kUsualTasksOfSearch = 10;

/// Whether a file begins as that of a search does.
bool looks_like_search(const std::string& path);

/// Throws InputError unless the file holds a search.
report::Search read_search(const std::string& path);

/// Adds the parts of a file to `search`, and returns whether any were new. Throws InputError if the file
/// holds something else.
bool take_parts(report::Search& search, const std::string& path);

/// Call this before anything starts. Adds the parts of the file that `save_search` will write, if there is
/// one. Throws InputError if it holds something else, or cannot be written.
void open_search(report::Search& search, const std::string& path);

/// Replaces the file as a whole, also with the parts that another process has saved there. Throws CannotRun.
void save_search(report::Search& search, const std::string& path);

/// A row of `try`, as text with its end of line.
std::string text_of_row(const report::Tried::Row& row);

/// The rows of all parts, and each kind of failure with its story and the command that repeats it.
std::string text_of_search(const report::Search& search);

/// Lets Slurm do the shards that `search` lacks. `words` are the program and its arguments. Throws as
/// runner::run_on_slurm does.
void search_on_slurm(report::Search& search, const std::vector<std::string>& words,
                     const ShardOptions& options);

}  // namespace hearsay::cli
