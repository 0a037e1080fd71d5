#pragma once

// Finds out which workloads an unknown program solves, from its answers to some requests.

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "programs/workload/kinds.hpp"

namespace hearsay::programs {

/// A cluster of the program. Its nodes have answered "init", and have got no other request.
class Candidate {
 public:
  virtual ~Candidate() = default;

  virtual NodeId nodes() const = 0;

  /// Sends a request to the first `count` nodes. Returns the body of the answer of node 0, or null unless all
  /// of them answered in time, and without an error.
  virtual nlohmann::json ask(nlohmann::json body, NodeId count) = 0;
};

/// How far a program came with the requests of one workload.
enum class Fit : std::uint8_t {
  none,
  prepared,    ///< it took the topology
  written,     ///< it acknowledged a write
  read_null,   ///< a read then had the key of the result, but no result
  read_right,  ///< a read then had a result of the right type: the program solves the workload
};

struct Guess {
  const workload::Kind* kind;
  Fit fit = Fit::none;
};

/// The workloads that answers can tell apart. Of those with the same requests, only the first is here.
std::vector<Guess> guesses();

/// Sends only requests of this workload.
Fit fit_of(const workload::Kind& kind, Candidate& candidate);

/// The names of all workloads that the program solves. If there is none, the one with which it came furthest:
/// a run then shows its bug. Empty if none fits at all.
std::vector<std::string> best_of(const std::vector<Guess>& guesses);

}  // namespace hearsay::programs
