#pragma once

// The search of `hearsay limit`, which finds the value of a setting, such as a loss rate, at which a
// condition stops holding.

#include <cstdint>
#include <string>
#include <vector>

#include "compare/variant.hpp"
#include "report/compare/limit.hpp"
#include "runner/runner.hpp"

namespace hearsay::compare {

struct SearchOptions {
  std::string until = "commit_rate >= 99%";  ///< The condition. For built-in nodes, it must be on a rate.
  /// Whether to search again with the fanout increased by one, to show how much that moves the limit.
  bool next_fanout = true;
  /// Whether runs are expensive. The search then makes at most `kRunsOfASearch`, and is less precise.
  bool few_runs = false;
};

/// The maximum runs of a user's program in one search. A batch that has begun may exceed it.
inline constexpr std::uint32_t kRunsOfASearch = 200;

/// Finds the row among `variants` at which the condition stops holding. Each row has one setting, a value of
/// `key`. Rethrows any exception of a run.
report::LimitResult search_limit(runner::Runner& runner, const std::string& key,
                                 const std::vector<Variant>& variants, const SearchOptions& options,
                                 runner::Listener& listener = runner::nobody());

/// Throws `InputError` if the condition is invalid, or if the nodes are built-in and it is not on a rate.
void validate_search(const std::vector<Variant>& variants, const SearchOptions& options);

}  // namespace hearsay::compare
