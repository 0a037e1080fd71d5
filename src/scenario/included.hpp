#pragma once

// A description may keep a script or a configuration in a file of its own: { file = "operator.sh" } stands
// for that text in [nodes.files] and [nodes.values], also in those of a group.

#include <functional>
#include <string>

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Returns the text of the file with this path. Throws InputError at `where` if there is none.
using FileReader = std::function<std::string(const std::string& path, const Location& where)>;

/// Puts the text of each such file in the place of its table. So whatever is saved of the tree needs no other
/// file. Throws InputError.
void include_files(Table& tree, const FileReader& read);

}  // namespace hearsay::scenario
