#pragma once

// Tracks which time limits (`within`) of actions and invariants a run has evaluated. One metric may cover
// several of these bounds, and its pass must not vouch for a bound that was never evaluated.

#include <map>
#include <string>
#include <string_view>

#include "checks/check.hpp"

namespace hearsay::checks {

/// Both functions return the key under which `metrics::ProgramResult::bounds` lists the time limit of the
/// action or the invariant `name`.
std::string bound_of_action(std::string_view name);
std::string bound_of_invariant(std::string_view name);

class EvaluatedBounds {
 public:
  void mark_evaluated(const std::string& bound) { why_not_[bound].clear(); }

  /// Records why `bound` could not be evaluated. The latest reason is kept, unless the bound is evaluated at
  /// some other time of the run.
  void miss(const std::string& bound, const std::string& why);

  /// Adds the bounds to `run_result`. Marks `metric` as not evaluated if none of its bounds was evaluated.
  void report(std::string_view metric, metrics::ProgramResult& run_result) const;

 private:
  std::map<std::string, std::string> why_not_;
};

}  // namespace hearsay::checks
