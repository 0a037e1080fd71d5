#pragma once

// What `--from` takes from the description of the old release. All nodes get the new description, and an old
// node differs only in its command. So that command must carry all that is different about its start.

#include <string>
#include <string_view>
#include <vector>

#include "search/suite/program_under_test.hpp"

namespace hearsay::cli {

/// The command of the old description, with those of its values and variables that differ. Throws InputError
/// if another key that decides how a node starts differs.
std::string command_of_old_description(const search::ProgramUnderTest& old,
                                       const search::ProgramUnderTest& program);

/// The command of a known server, with those of its values that the new description lacks.
std::string command_of_old_server(const search::ProgramUnderTest& old,
                                  const search::ProgramUnderTest& program);

/// The command of the description with `old` in the place of its program or script. Throws InputError if that
/// place is not known.
std::string command_of_old_program(const std::string& old, const search::ProgramUnderTest& program);

/// The keys that differ, but only say how nodes are asked and judged. The names point into the two subjects.
std::vector<std::string_view> keys_that_do_not_count(const search::ProgramUnderTest& old,
                                                     const search::ProgramUnderTest& program);

}  // namespace hearsay::cli
