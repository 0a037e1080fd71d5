#pragma once

// Reads the scenarios that earlier releases have saved, so that they keep their meaning.

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Whether the file has format 1, that of releases up to 0.12. The key `format` decides. Without it, a file
/// has format 1 if it has the heading that those releases wrote, or if it was saved in the directory of a
/// failure.
bool has_first_format(const std::filesystem::path& path, std::string_view text, const Table& tree);

/// Returns a notice about defaults that have changed since the file was written, or an empty string. The
/// notice continues a sentence that starts with the file's path.
std::string notice_on_age(const Table& tree, bool is_old);

/// These two upgrade a format 1 file so that it keeps its meaning. Call `upgrade_own_keys` before the file is
/// merged over the one that it extends, and `upgrade_defaults` afterwards.
void upgrade_own_keys(Table& tree);
void upgrade_defaults(Table& tree);

/// Releases up to 0.14 delayed each packet of an HTTP connection, and had no key `per`. Later ones write that
/// key into each scenario that they save. So call this for a saved scenario of any format.
void upgrade_http_delays(Table& tree);

/// Returns `text` upgraded to the current format. It is a complete scenario that is embedded in stored
/// results: the store of a sweep, the output of a shard, or the history of nightly searches. `settings` are
/// the --set values with which the result was produced. They matter because the one from --loss adds a drop
/// fault, which needs the upgrade, too.
std::string upgraded_text(const std::string& text, const std::string& file,
                          std::vector<std::string> settings = {});

/// Whether `hearsay keep` of release 0.7 wrote this regression test. If so, the test needs the default date
/// and addresses of that release.
bool is_kept_by_release_07(const Table& tree, const Scenario& read);

/// Whether `extends` names a Compose file relative to the working directory, and not to the test file.
/// Release 0.10 wrote such paths when its output was a pipe. `path` is `extends` resolved relative to the
/// test file.
bool extends_from_working_directory(const std::filesystem::path& path, const std::string& extends);

}  // namespace hearsay::scenario
