#pragma once

// The search of `hearsay limit`.

#include <cstdint>
#include <string>
#include <vector>

#include "compare/variant.hpp"
#include "report/compare/limit.hpp"
#include "runner/runner.hpp"

namespace hearsay::compare {

struct SearchOptions {
  std::string until = "commit_rate >= 99%";  ///< a condition on a rate; for servers, any
  bool next_fanout = true;                   ///< whether to search again with a greater fanout
  bool few_runs = false;  ///< runs are expensive: use at most kRunsOfASearch, for a less exact answer
};

/// The most runs of a user's program in one search. Runs that have begun may exceed it.
inline constexpr std::uint32_t kRunsOfASearch = 200;

/// Finds the row among `variants` where the condition ceases to hold. Each row has one setting, a value of
/// `key`. If a run throws, the search ends with that exception.
report::LimitResult search_limit(runner::Runner& runner, const std::string& key,
                                 const std::vector<Variant>& variants, const SearchOptions& options,
                                 runner::Listener& listener = runner::nobody());

/// Throws InputError if the condition is invalid, or not on a rate though the nodes are no servers.
void validate_search(const std::vector<Variant>& variants, const SearchOptions& options);

}  // namespace hearsay::compare
