#pragma once

// Reads the scenarios that earlier releases have saved, so that they keep their meaning.

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Whether the file says so by its `format`. Without one, it must have the mark of an earlier release: its
/// heading, or its place in the folder of a failure.
bool has_first_format(const std::filesystem::path& path, std::string_view text, const Table& tree);

/// Returns what may give a file another meaning than it had, as the end of a sentence about it. It may be
/// empty.
std::string notice_on_age(const Table& tree, bool is_old);

/// Gives such a file its old meaning. Call the first before the file is laid over the one that it extends,
/// and the second afterwards.
void upgrade_own_keys(Table& tree);
void upgrade_defaults(Table& tree);

/// Does the same for the whole scenario in a store, a part or a file of nights. The `settings` of a row may
/// add the fault of --loss.
std::string upgraded_text(const std::string& text, const std::string& file,
                          std::vector<std::string> settings = {});

/// Whether release 0.7 has kept this test. It then needs the date and the addresses of that release.
bool is_kept_by_release_07(const Table& tree, const Scenario& read);

/// Whether `extends` names a compose file as seen from the working folder, as in a test that release 0.10
/// wrote into a pipe. `path` is the file as seen from the test.
bool extends_from_working_directory(const std::filesystem::path& path, const std::string& extends);

}  // namespace hearsay::scenario
