#pragma once

// How `hearsay check` compares scenarios with a baseline.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "baseline/baseline.hpp"
#include "cli/arguments.hpp"
#include "cli/changes.hpp"
#include "cli/old_options.hpp"
#include "cli/output.hpp"
#include "report/check.hpp"
#include "runner/at_once.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::cli {

struct CheckOptions {
  std::vector<std::string> paths;
  Overrides overrides;
  std::string baseline;
  std::string against;  ///< the command of an older program; for a model, the path of another hearsay
  bool update = false;
  std::optional<std::uint32_t> repeat;
  std::uint32_t jobs = runner::processors();
  bool dry_run = false;
  bool quiet = false;
  Outputs outputs;
  OldOptions old;
  std::string program;  ///< the version of this program
};

/// The command that repeats the check.
std::string command_of(const CheckOptions& options);

/// "all" or "alive".
std::string commit_rule(const scenario::Scenario& scenario);

/// One scenario to measure, and what it is compared with.
struct Work {
  scenario::Scenario scenario;
  Keys keys;
  std::uint32_t runs;
  bool against = false;                        ///< it is compared with --against, not with --baseline
  std::optional<baseline::Block> before = {};  ///< only what can be compared; nothing: there is none yet
  std::vector<std::string> told = {};
  std::vector<std::string> set = {};  ///< settings that the comparison has added to the scenario
};

/// Gives each scenario its baseline. Throws InputError if the two cannot be compared. Notes all other
/// differences in `told`.
void hold_to(const baseline::Baseline& baseline, const CheckOptions& options, std::vector<Work>& all);

/// Gives one scenario the results that it is compared with. If an earlier release measured them, leaves out
/// what had another meaning, and gives the scenario the defaults of that release.
void hold_to(baseline::Block before, const CheckOptions& options, Work& work);

/// The expectations that fail, whether they held before or not.
std::vector<std::string> failing(const verdict::Judgement& judgement);

/// Judges what got worse. The probability of a false alarm is for all scenarios together.
class Checking {
 public:
  /// `options` must outlive this object. Each scenario of `all` that was measured must have its baseline.
  Checking(const CheckOptions& options, const std::vector<Work>& all);

  report::Check check(const Work& work, measure::Outcome outcome) const;

 private:
  const CheckOptions& options_;
  std::size_t changes_ = 0;
};

}  // namespace hearsay::cli
