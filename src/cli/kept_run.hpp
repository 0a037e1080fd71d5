#pragma once

// One run of programs, kept in a folder: its scenario, logs, messages, result and page.

#include <CLI/CLI.hpp>

#include <string>
#include <vector>

#include "cli/output.hpp"
#include "cli/recorded.hpp"
#include "report/report.hpp"
#include "report/tried.hpp"

namespace hearsay::cli {

/// Adds `--keep DIR`. It refuses a folder that cannot be Hearsay's.
void add_keep(CLI::App& command, std::string& folder, const std::string& meaning);

/// Fills the folder. The recorded run must have a journal. If it fails, its report is about the failure with
/// this signature, or else about the gravest. Throws CannotRun.
void keep_run(const std::string& folder, const std::string& toml, const report::Result& result,
              const Recorded& recorded, const std::string& signature = "");

/// What `try` and `test` write besides their text.
class TrialOutputs {
 public:
  void add_to(CLI::App& command);

  /// Call this before anything starts. Throws InputError.
  void check(const std::vector<std::string>& inputs = {}) const { outputs_.check(inputs); }

  void say(const std::string& text) const { outputs_.say(text); }

  /// Runs the scenario of a failure again, and keeps that run. Says where, and shows the log of a crash. Adds
  /// both to `failure`. If the folder cannot be written, only says so. Each failure but the first, with
  /// `number` 1, gets a subfolder.
  void keep_failure(report::Tried::Failure& failure, std::size_t number = 1) const;

  /// Writes the formats that were asked for, and returns the exit code. After an interruption, nothing
  /// passes.
  int conclude(report::Tried tried) const;

  /// Writes only those that go to regular files, in case there is no time left to conclude.
  void save(report::Tried tried) const;

 private:
  Outputs outputs_;
  std::string folder_ = "hearsay-failure";
};

}  // namespace hearsay::cli
