#pragma once

// What `hearsay try` prints.

#include <string>

#include "cli/heartbeat.hpp"
#include "cli/shards/search_parts.hpp"
#include "cli/try/subject.hpp"
#include "cli/try/try_options.hpp"
#include "questions/try/try.hpp"
#include "results/report/tried.hpp"

namespace hearsay::cli {

/// Prints each result when it is known. A new failure is on disk before it is printed: in its folder, and in
/// the part of a shard.
class TryPrinter final : public questions::TryListener {
 public:
  /// The first two must outlive it, and so must `part`, which is null unless this is a shard. `earlier` names
  /// the command, and has what a shard found before it was interrupted.
  TryPrinter(const TryOptions& options, const questions::Subject& subject, report::Tried earlier,
             ShardPart* part);

  /// Brings the report and the part up to date with a trial.
  const report::Tried& update(const questions::Trial& trial);

  /// Prints the summary of the last update.
  void conclude(const questions::Trial& trial) const;

  /// After a trial with --warning: keeps the run of that warning in a folder. Returns the exit code.
  int keep_warning();

 private:
  void advanced(double share) override { heartbeat_.advance(share); }
  void failed(const questions::Trial& trial) override;
  void searched(const questions::Trial& trial) override;
  void progress(const std::string& line) override;
  void takes_long(const std::string& sentence) override;
  void found(const questions::TryLine& line) override;
  runner::Run playing(const runner::Run& world) override;
  void examined(const questions::Counterexample& failure) override;

  void save_part() const;
  report::Tried::Failure report_of(const questions::Counterexample& failure) const;
  std::string command_to_repeat(const questions::Row& row) const;
  std::string command_of_search(std::optional<std::uint64_t> rounds, const std::string& warning = "") const;

  const TryOptions& options_;
  const TrialOutputs& outputs_;
  const questions::Subject& subject_;
  report::Tried earlier_;
  report::Tried tried_;
  ShardPart* part_;
  runner::Stopwatch stopwatch_;
  Heartbeat heartbeat_;
  Recorded played_;
};

/// Says what the program is, and which of its expectations are left out.
void tell_heading(const std::string& command, const Probed& probed, const TryOptions& options);

}  // namespace hearsay::cli
