#pragma once

// Detects requests in a description that never work. A request such as `delete` or an action may fail in one
// run for a good reason. The description is wrong only if the request succeeds in none of the runs of a
// command. So each run records its result as a statistic, which merged runs and stores keep.

#include <map>
#include <string>
#include <string_view>

#include "metrics/program_result.hpp"

namespace hearsay::checks {

/// Records that the request with this key of [nodes] has succeeded in the run.
void note_request_succeeded(metrics::ProgramResult& run_result, std::string_view key);

/// Records that the run needed the request, and that it never succeeded. `why` is shown to the user.
void note_request_failed(metrics::ProgramResult& run_result, std::string_view key, std::string why);

/// Returns the requests that some run needed and that succeeded in none, each with the reason.
std::map<std::string, std::string> broken_requests(const metrics::ProgramResult& run_result);

}  // namespace hearsay::checks
