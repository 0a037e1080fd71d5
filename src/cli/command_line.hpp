#pragma once

namespace hearsay::cli {

/// Runs the command that the arguments name. Reports all errors, and returns the exit code.
int run_command_line(int argc, char** argv, const char* version, const char* commit);

}  // namespace hearsay::cli
