#pragma once

// What `hearsay try` prints.

#include <functional>
#include <string>

#include "cli/heartbeat.hpp"
#include "cli/subject.hpp"
#include "cli/try_options.hpp"
#include "questions/try/try.hpp"
#include "report/tried.hpp"

namespace hearsay::cli {

/// Prints each result when it is known, keeps a folder for each new failure, and adds both to the report.
class TryPrinter final : public questions::TryListener {
 public:
  using Searched = std::function<void(std::uint64_t rounds, std::uint64_t survived)>;

  /// The first three must outlive it.
  TryPrinter(const TryOptions& options, const questions::Subject& subject, report::Tried& tried,
             Searched on_searched = {})
      : options_(options),
        outputs_(options.outputs),
        subject_(subject),
        tried_(tried),
        on_searched_(std::move(on_searched)) {}

  report::Tried report_so_far(const questions::Trial& trial) const;

  /// Completes the report. Prints the end of a trial, unless it was interrupted.
  void conclude(const questions::Trial& trial);

 private:
  void searched(std::uint64_t rounds, std::uint64_t survived) override;
  void progress(const std::string& line) override;
  void takes_long(const std::string& sentence) override;
  void found(const questions::TryLine& line) override;
  void examined(const questions::Counterexample& failure) override;

  report::Tried::Failure report_of(const questions::Counterexample& failure) const;
  std::string command_to_repeat(const questions::Row& row) const;
  std::string command_of_search(std::uint64_t rounds) const;

  const TryOptions& options_;
  const TrialOutputs& outputs_;
  const questions::Subject& subject_;
  report::Tried& tried_;
  Searched on_searched_;
  Heartbeat heartbeat_;
};

/// Says what the program is, and which of its expectations are left out.
void tell_heading(const std::string& command, const Probed& probed, const TryOptions& options);

}  // namespace hearsay::cli
