#pragma once

// Chooses the requests of a drafted description, and tries them out.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "discovery/drafting/initial_probe.hpp"
#include "discovery/fault_free_run.hpp"

namespace hearsay::discovery {

/// The requests of a draft. `headers`, `versions` and `members` each hold complete lines of TOML.
struct DraftedRequests {
  std::string headers = {};
  std::string versions = {};      ///< The keys `write` and `read`.
  std::string members = {};       ///< The key `members`, and perhaps `identity`.
  std::string remarks = {};       ///< Plain text that says which requests were tried, and with what result.
  bool do_writes_spread = false;  ///< Whether each write reached all nodes in a run with these requests.
};

/// Returns typical, untested requests for a server that listens as `seen` describes. `port` is the value of
/// the description's key `port`.
DraftedRequests guessed_requests(const drafting::InitialProbe& seen, std::uint16_t port,
                                 bool is_one_process = false);

/// Runs the draft with `requests` and the TOML in `faults`, and returns what went wrong.
using TryRequests = std::function<TrialResult(const DraftedRequests& requests, std::string_view faults)>;

/// Infers requests from a run of three nodes, and tests the candidates with `why_not`. A request that does
/// not work is commented out. `is_evaluated_anyway` says that the description is usable even if no request
/// works, as one that extends a compose file is. Otherwise, the draft then asks the user to write the
/// requests.
DraftedRequests tried_requests(const scenario::ProgramConfig& programs, const drafting::InitialProbe& seen,
                               std::uint16_t port, const TryRequests& why_not, bool is_evaluated_anyway);

}  // namespace hearsay::discovery
