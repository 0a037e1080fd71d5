#pragma once

// An *output directory* is a directory whose files Hearsay replaces each time, such as that of --keep. It has
// a manifest with the hash of each file that Hearsay wrote. So Hearsay never deletes a file that the user
// added or changed.

#include <map>
#include <optional>
#include <set>
#include <string>

namespace hearsay::cli {

/// Whether `file` is in an output directory. A scenario there is a saved run.
bool is_in_output_directory(const std::string& file);

/// Returns why `path` cannot be used as an output directory, or nothing if it can. Changes no files.
std::optional<std::string> output_directory_error(const std::string& path);

/// Whether `fill_output_directory` also removes the subdirectories that Hearsay created. A search saves its
/// second and later failures in such subdirectories, and a command with several scenarios saves each one's
/// run in one.
enum class Subdirectories { keep, replace };

/// Returns the subdirectory of `path` for the second or a later failure of a search. Its name is the first
/// number from 2 on that is not in `taken`, and is not an existing file or link.
std::string free_subdirectory(const std::string& path, const std::set<std::string>& taken);

/// Returns the subdirectory of `path` for the scenario `name` of a suite.
std::string subdirectory_of_run(const std::string& path, const std::string& name);

/// Returns where to save a run of the scenario `file` under --keep `path`. That is `path`, unless the
/// scenario is in one of its subdirectories. Then it is that subdirectory, so that replaying a later failure
/// of a search does not overwrite the first one, which is in `path` itself.
std::string directory_for_run_of(const std::string& file, const std::string& path);

/// Creates the directory, waits until no other Hearsay process is writing to it, and replaces Hearsay's
/// previous files with `files` (contents by name), with secrets masked. If Hearsay is killed meanwhile, or
/// the disk is full, the directory stays as it was. A user's file with a conflicting name is renamed to
/// NAME.1, NAME.2 and so on. Throws `CannotRun`.
void fill_output_directory(const std::string& path, std::map<std::string, std::string> files,
                           Subdirectories subdirectories = Subdirectories::keep);

/// Appends `text` to the file `name` in an output directory. Does nothing if the file is missing, already
/// contains the text, or was changed by the user. Throws `CannotRun`.
void append_to_output_file(const std::string& path, const std::string& name, const std::string& text);

/// Deletes the files that Hearsay wrote to an output directory, and then the directory itself, unless it has
/// files of the user.
void remove_output_directory(const std::string& path);

}  // namespace hearsay::cli
