#pragma once

// Keeps account of the bounds that a run has judged. A metric may cover several actions or invariants, and
// must not speak for one that nobody looked at.

#include <map>
#include <string>
#include <string_view>

#include "checks/check.hpp"

namespace hearsay::checks {

/// Return the names under which metrics::ProgramResult::bounds has them.
std::string bound_of_action(std::string_view name);
std::string bound_of_invariant(std::string_view name);

class EvaluatedBounds {
 public:
  void mark_evaluated(const std::string& bound) { why_not_[bound].clear(); }

  /// The last reason stays, unless the bound is judged at some other time.
  void miss(const std::string& bound, const std::string& why);

  /// The metric is not judged if none of its bounds was.
  void report(std::string_view metric, metrics::ProgramResult& run_result) const;

 private:
  std::map<std::string, std::string> why_not_;
};

}  // namespace hearsay::checks
