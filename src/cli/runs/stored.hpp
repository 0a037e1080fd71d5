#pragma once

// Shows the results in a store.

#include <string>
#include <vector>

#include "cli/input/variants.hpp"
#include "cli/runs/rows.hpp"
#include "store/store.hpp"

namespace hearsay::cli {

/// "cd /home/me && ". The commands in a store begin with this, since they name files relative to that folder.
/// `show` leaves it out if the user is in that folder.
std::string to_this_directory();

/// All files of an open store. No output may be one of them.
std::vector<std::string> files_of_store(const std::string& path);

/// "my.toml: 13 rows, seed 1, world sim, 10 versions, 20 runs each", without an end of line.
std::string headline(const store::SweepPlan& plan, const std::vector<Variant>& variants);

/// Prints and writes the finished rows of a store, as `compare` does. `reference` is the index of
/// the row that the others are compared with. If rows are missing, says how to go on. The same store always
/// gives the same text. Returns the exit code. Throws InputError if results are damaged. `error` has ended
/// the sweep.
int show(store::Store& store, const std::vector<Variant>& variants, std::size_t reference,
         const ComparisonOptions& options, const std::string& error = "");

/// Opens a store, and shows it with its headline.
int show_store(const std::string& path, const ComparisonOptions& options);

/// Returns one sentence for each release other than `program` that measured rows of the store.
std::vector<std::string> other_origins(store::Store& store, const std::string& program);

}  // namespace hearsay::cli
