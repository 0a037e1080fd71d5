#pragma once

// Keeps the meaning of a store that another release began.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/input/variants.hpp"
#include "store/store.hpp"

namespace hearsay::cli {

/// The first line of a stored scenario if a row uses a preset. Stores of the earlier presets lack it.
inline constexpr std::string_view kMarkOfPresets = "# presets have the protocol memberlist\n";

/// Without this line in its scenario, a store's rows gave the nodes 1.1 for a varied value of 1.10.
inline constexpr std::string_view kMarkOfSpelling = "# varied values keep their spelling\n";

/// Returns the marks that the scenario of these rows needs. `continued` is the file of the store that the
/// sweep continues, if any. A store that began without a mark goes on without it.
std::string marks_for(const std::vector<Variant>& rows, const std::optional<std::string>& continued);

/// If the store began with the earlier presets, gives them to `variants`, and returns a sentence that says
/// so.
std::optional<std::string> keep_presets_of(const store::SweepPlan& plan, std::vector<Variant>& variants);

/// Gives the rows of a store without kMarkOfSpelling their earlier meaning, and returns a sentence that says
/// so. The rows are from the scenario in `path`.
std::optional<std::string> keep_numbers_of(const store::SweepPlan& plan, const std::string& path,
                                           const Overrides& overrides, std::vector<Variant>& rows);

/// If the first release measured a row of the store, turns off `publish.retry` in all `rows`.
void keep_retry_of(store::Store& store, std::vector<Variant>& rows);

/// One sentence for each program other than `program` that measured rows of the store.
std::vector<std::string> other_origins(store::Store& store, const std::string& program);

}  // namespace hearsay::cli
