#pragma once

// A folder whose files Hearsay replaces each time. A list in it has the hash of each file that Hearsay wrote.
// So Hearsay never deletes what the user put there, or changed.

#include <map>
#include <string>

namespace hearsay::cli {

/// Why there can be no such folder at `path`; empty: there can. Changes nothing.
std::string why_no_own_folder(const std::string& path);

/// Makes the folder, waits until no other Hearsay writes there, and replaces what Hearsay wrote before by
/// these files. If Hearsay is killed meanwhile, the folder stays as it was. A file of the user that has one
/// of these names is renamed: NAME.1, NAME.2 and so on. Throws CannotRun.
void fill_own_folder(const std::string& path, std::map<std::string, std::string> files);

}  // namespace hearsay::cli
