#pragma once

// Finds the directories `scenarios` and `examples` of an installed Hearsay. The manual's commands name their
// files by repository-relative paths, and must also work in any other directory.

#include <string>

namespace CLI {
class App;
}

namespace hearsay::cli {

/// If `path` is below `scenarios` or `examples`, and the working directory has no entry of that name, returns
/// the installed copy of the file, and prints a notice once. Otherwise returns `path`.
std::string resolve_example_path(const std::string& path);

/// Applies `resolve_example_path` to the scenario arguments of all subcommands of `app`.
void find_examples(CLI::App& app);

}  // namespace hearsay::cli
