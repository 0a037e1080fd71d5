#pragma once

// The folders `scenarios` and `examples` of an installed Hearsay. The documents name their files as in the
// repository, and these commands must also work in any other folder.

#include <string>

namespace CLI {
class App;
}

namespace hearsay::cli {

/// The installed file that `path` names, if the current folder has nothing called like the first part of
/// `path`. Then it says so once, on stderr. Otherwise, returns `path`.
std::string own_or_example(const std::string& path);

/// Makes all commands of `app` look for their scenarios in this way.
void find_examples(CLI::App& app);

}  // namespace hearsay::cli
