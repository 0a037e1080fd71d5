#pragma once

// Shows the results in the store of a sweep.

#include <string>
#include <vector>

#include "cli/input/variants.hpp"
#include "cli/runs/rows.hpp"
#include "store/store.hpp"

namespace hearsay::cli {

/// Returns a prefix such as "cd /home/me && " for the working directory. The commands in a store begin with
/// it, since their paths are relative. `show` omits it if the user is in that directory.
std::string to_this_directory();

/// Returns the paths of a store and of SQLite's auxiliary files beside it. No output may overwrite them.
std::vector<std::string> files_of_store(const std::string& path);

/// Returns a heading such as "my.toml: 13 rows, seed 1, world sim, 10 versions, 20 runs each", without a
/// newline.
std::string headline(const store::SweepPlan& plan, const std::vector<Variant>& variants);

/// Prints and writes the finished rows of a store, as `compare` does. `reference` is the index of the row
/// that the others are compared with. If rows are missing, prints the command that resumes the sweep. `error`
/// is the message of the error that ended the sweep, if any. The same store always gives the same text.
/// Returns the exit code. Throws `InputError` if results are damaged.
int show(store::Store& store, const std::vector<Variant>& variants, std::size_t reference,
         const ComparisonOptions& options, const std::string& error = "");

/// Opens a store, and shows it with its headline.
int show_store(const std::string& path, const ComparisonOptions& options);

/// Returns one sentence for each release other than `program` that measured rows of the store.
std::vector<std::string> other_origins(store::Store& store, const std::string& program);

}  // namespace hearsay::cli
