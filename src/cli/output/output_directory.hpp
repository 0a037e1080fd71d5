#pragma once

// A folder whose files Hearsay replaces each time. A list in it has the hash of each file that Hearsay wrote.
// So Hearsay never deletes what the user put there, or changed.

#include <map>
#include <optional>
#include <set>
#include <string>

namespace hearsay::cli {

/// Whether Hearsay has written the folder of this file. Such a scenario is a saved run.
bool is_in_output_directory(const std::string& file);

/// Why there can be no such folder at `path`, or nothing if there can. Changes nothing.
std::optional<std::string> output_directory_error(const std::string& path);

/// What becomes of the subfolders that hold the further failures of a search, or the runs of a suite.
enum class Subdirectories { keep, replace };

/// The subfolder of `path` for a further failure: the first number from 2 on that is not among `taken`, and
/// that is not the name of a file or a link.
std::string free_subdirectory(const std::string& path, const std::set<std::string>& taken);

/// The subfolder of `path` for a scenario of a suite.
std::string subdirectory_of_run(const std::string& path, const std::string& name);

/// Where to keep a run of the scenario in `file`, if the user names the folder `path`. The scenario of a
/// further failure keeps its own subfolder, since its run would replace the first failure.
std::string directory_for_run_of(const std::string& file, const std::string& path);

/// Makes the folder, waits until no other Hearsay writes there, and replaces what Hearsay wrote before by
/// these files, without their secrets. If Hearsay is killed meanwhile, or the disk is full, the folder stays
/// as it was. A file of the user that has one of these names is renamed: NAME.1, NAME.2 and so on. Throws
/// CannotRun.
void fill_output_directory(const std::string& path, std::map<std::string, std::string> files,
                           Subdirectories subdirectories = Subdirectories::keep);

/// Adds a text to the end of a file of such a folder, unless that has it already, is missing, or the user has
/// changed it. Throws CannotRun.
void append_to_output_file(const std::string& path, const std::string& name, const std::string& text);

/// Deletes what Hearsay has written into a folder, and then the folder, if the user has nothing in it.
void remove_output_directory(const std::string& path);

}  // namespace hearsay::cli
