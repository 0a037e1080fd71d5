#pragma once

// The requests of a drafted description.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "discovery/drafting/initial_probe.hpp"
#include "discovery/fault_free_run.hpp"

namespace hearsay::discovery {

/// Each part is whole lines of TOML.
struct DraftedRequests {
  std::string headers = {};
  std::string versions = {};      ///< It has `write` and `read`.
  std::string members = {};       ///< It may have `identity`, too.
  std::string remarks = {};       ///< These plain lines say which requests were tried, and what came of them.
  bool do_writes_spread = false;  ///< In a run with these requests, each write reached all nodes.
};

/// Returns the usual requests for a server that listens like this. `port` is its key of that name.
DraftedRequests guessed_requests(const drafting::InitialProbe& seen, std::uint16_t port,
                                 bool is_one_process = false);

/// Runs the description with these requests and faults.
using TryRequests = std::function<RunTrouble(const DraftedRequests& requests, std::string_view faults)>;

/// Finds requests in a run of three nodes, and tries each. A guess that does not work becomes a comment.
DraftedRequests tried_requests(const scenario::ProgramConfig& programs, const drafting::InitialProbe& seen,
                               std::uint16_t port, const TryRequests& why_not, bool is_evaluated_anyway);

}  // namespace hearsay::discovery
