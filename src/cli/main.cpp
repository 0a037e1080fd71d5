// This file is compiled again after each commit, so it is small.

#include "cli/command_line.hpp"
#include "commit.hpp"

int main(int argc, char** argv) {
  return hearsay::cli::run_command_line(argc, argv, HEARSAY_VERSION, HEARSAY_COMMIT);
}
