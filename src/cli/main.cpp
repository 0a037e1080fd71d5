// This file contains the commit id, so it is recompiled after each commit. Keep it small.

#include "cli/command_line.hpp"
#include "commit.hpp"

int main(int argc, char** argv) {
  return hearsay::cli::run_command_line(argc, argv, HEARSAY_VERSION, HEARSAY_COMMIT);
}
