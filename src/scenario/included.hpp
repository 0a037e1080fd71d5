#pragma once

// Includes external files in a description. In [nodes.files] and [nodes.values], also those of a group, {
// file = "operator.sh" } stands for the contents of that file. TOML strings must be UTF-8, so a saved
// scenario stores other contents as { latin1 = "…" }, with one character per byte.

#include <functional>
#include <string>
#include <vector>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Returns the contents of the file at `path`. Throws `InputError` at `where` if it cannot be read.
using FileReader = std::function<std::string(const std::string& path, const Location& where)>;

/// Replaces each { file = … } with the contents of the file, so that the tree is self-contained when it is
/// saved. Throws `InputError`.
void include_files(Table& tree, const FileReader& read);

/// Replaces each { latin1 = "…" } with the bytes that it encodes.
void decode_latin1(Table& tree, std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
