#pragma once

// Reads the scenarios that earlier releases have saved, so that they keep their meaning.

#include <filesystem>
#include <string>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Lets a kept test fail on its bug, although that bug has another signature today. Other trees stay as they
/// are.
void upgrade_kept_test(Table& tree);

/// Returns the scenario of a store as today's reader takes it.
std::string upgraded_text_of_store(const std::string& text, const std::string& file);

/// Whether release 0.7 has kept this test. It then needs the date and the addresses of that release.
bool is_kept_by_release_07(const Table& tree, const Scenario& read);

/// Whether `extends` names a compose file as seen from the working folder, as in a test that release 0.10
/// wrote into a pipe. `path` is the file as seen from the test.
bool extends_from_working_folder(const std::filesystem::path& path, const std::string& extends);

}  // namespace hearsay::scenario
