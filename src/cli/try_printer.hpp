#pragma once

// What `hearsay try` prints.

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "cli/heartbeat.hpp"
#include "cli/try_options.hpp"
#include "questions/try/try.hpp"
#include "report/tried.hpp"

namespace hearsay::cli {

/// Prints each result when it is known, and adds it to the report.
class TryPrinter final : public questions::TryListener {
 public:
  using Searched = std::function<void(std::uint64_t rounds, std::uint64_t survived)>;

  TryPrinter(const TrialOutputs& outputs, report::Tried& tried, Searched on_searched = {})
      : outputs_(outputs), tried_(tried), on_searched_(std::move(on_searched)) {}

 private:
  void searched(std::uint64_t rounds, std::uint64_t survived) override;
  void progress(const std::string& line) override;
  void takes_long(const std::string& sentence) override;
  void found(const questions::TryLine& line) override;

  const TrialOutputs& outputs_;
  report::Tried& tried_;
  Searched on_searched_;
  Heartbeat heartbeat_;
};

/// Says what the program is, and which of its expectations are left out.
void tell_heading(const std::string& command, const Probed& probed, const TryOptions& options);

/// Prints what a trial has found, and adds it to `tried`. Returns the scenario of its failure, if it has one.
std::string tell_trial(const questions::Trial& trial, const questions::Subject& subject,
                       const TryOptions& options, report::Tried& tried);

}  // namespace hearsay::cli
