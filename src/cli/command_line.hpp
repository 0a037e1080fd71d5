#pragma once

namespace hearsay::cli {

/// Parses the arguments, and runs the subcommand that they name. Reports all errors, and returns the exit
/// code.
int run_command_line(int argc, char** argv, const char* version, const char* commit);

}  // namespace hearsay::cli
