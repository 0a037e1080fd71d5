#pragma once

// The requests of a drafted description.

#include <cstdint>
#include <functional>
#include <string>

#include "programs/drafting/first_look.hpp"

namespace hearsay::cli {

/// Each part is whole lines of TOML.
struct DraftedRequests {
  std::string headers = {};
  std::string versions = {};  ///< It has `write` and `read`.
  std::string members = {};   ///< It may have `identity`, too.
  std::string remarks = {};   ///< These plain lines say which requests were tried, and what came of them.
};

/// Returns the usual requests for a server that listens like this. `port` is its key of that name.
DraftedRequests guessed_requests(const drafting::Listening& seen, std::uint16_t port);

/// Finds requests in a run of three nodes, and tries each in a description that `text_of` makes. A guess that
/// does not work stays in force only if there is nothing else to judge.
DraftedRequests tried_requests(const scenario::Programs& programs, const drafting::Listening& seen,
                               std::uint16_t port,
                               const std::function<std::string(const DraftedRequests&)>& text_of);

}  // namespace hearsay::cli
