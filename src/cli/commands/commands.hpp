#pragma once

// The subcommands of `hearsay`. Each is implemented in its own file.

#include <CLI/CLI.hpp>

#include "cli/exit_code.hpp"

namespace hearsay::cli {

/// Each function adds a subcommand to `app`. If the user calls the subcommand, it runs and sets `exit_code`.
void add_run(CLI::App& app, int& exit_code);
void add_compare(CLI::App& app, int& exit_code);
void add_check(CLI::App& app, int& exit_code);
void add_sweep(CLI::App& app, int& exit_code);
void add_limit(CLI::App& app, int& exit_code);
void add_explain(CLI::App& app, int& exit_code);
void add_report(CLI::App& app, int& exit_code);
void add_merge(CLI::App& app, int& exit_code);
void add_up(CLI::App& app, int& exit_code);
void add_list(CLI::App& app, int& exit_code);
void add_try(CLI::App& app, int& exit_code);
void add_test(CLI::App& app, int& exit_code);
void add_shrink(CLI::App& app, int& exit_code);
void add_keep_command(CLI::App& app, int& exit_code);
void add_init(CLI::App& app, int& exit_code);

}  // namespace hearsay::cli
