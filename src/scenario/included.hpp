#pragma once

// A description may keep a script or a configuration in a file of its own: { file = "operator.sh" } stands
// for that text in [nodes.files] and [nodes.values], also in those of a group. TOML cannot hold a text that
// is not UTF-8, so a saved scenario has { latin1 = "…" } for it, with one character for each byte.

#include <functional>
#include <string>
#include <vector>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Returns the text of the file with this path. Throws InputError at `where` if there is none.
using FileReader = std::function<std::string(const std::string& path, const Location& where)>;

/// Puts the text of each such file in the place of its table. So whatever is saved of the tree needs no other
/// file. Throws InputError.
void include_files(Table& tree, const FileReader& read);

/// Puts the bytes of each { latin1 = "…" } in the place of its table.
void decode_latin1(Table& tree, std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
