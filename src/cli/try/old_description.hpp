#pragma once

// Builds the command of the old release for `try --from`. All nodes use the new description, and an old node
// differs only in its command. So that command must include every difference in how the old release starts.

#include <string>
#include <string_view>
#include <vector>

#include "search/suite/program_under_test.hpp"

namespace hearsay::cli {

/// Returns the command of the old description. Where its placeholders (`nodes.values`) or environment
/// variables differ from the new description's, the old values are written into the command. Throws
/// `InputError` if any other key that affects a node's start differs.
std::string command_of_old_description(const search::ProgramUnderTest& old,
                                       const search::ProgramUnderTest& program);

/// Returns the command of the known server `old`. Placeholders that only the old description defines in
/// `nodes.values` are replaced with their values.
std::string command_of_old_server(const search::ProgramUnderTest& old,
                                  const search::ProgramUnderTest& program);

/// Returns the description's command with `old` in place of its program or script. Throws `InputError` if it
/// cannot tell which word to replace.
std::string command_of_old_program(const std::string& old, const search::ProgramUnderTest& program);

/// Returns the keys that differ between the two descriptions, but are ignored because they only control how
/// nodes are queried and checked. The views point into `old` and `program`.
std::vector<std::string_view> ignored_differing_keys(const search::ProgramUnderTest& old,
                                                     const search::ProgramUnderTest& program);

}  // namespace hearsay::cli
