#pragma once

// What a pass of `hearsay try` means, and what it does not.

#include <map>
#include <set>
#include <string>
#include <utility>

#include "programs/checks/check.hpp"
#include "questions/try/row.hpp"
#include "results/report/tried.hpp"

namespace hearsay::questions {

struct Trial;

/// What has really happened in the runs that were judged.
struct Reached {
  report::Tried::Tested tested = {};
  std::set<std::string> roles = {};    ///< by which a step found its node
  std::set<std::string> choices = {};  ///< of knobs: "timeout = 500"

  /// The checks that applied to some run. Empty if one judged it; else why the first did not.
  std::map<const checks::Kind*, std::string> checks = {};

  void add(const Row& row, const TestResult& result);
};

/// The checks of a trial, and what the description, the options or the time did not let it
/// test.
report::Tried::Coverage coverage_of(const Trial& trial, const Subject& subject);

}  // namespace hearsay::questions
