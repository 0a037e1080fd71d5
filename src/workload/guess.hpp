#pragma once

// Finds out which workload an unknown program solves, from its answers to some requests.

#include <nlohmann/json.hpp>
#include <string_view>

namespace hearsay::workload {

/// One node of the program. It has answered "init".
class Candidate {
 public:
  virtual ~Candidate() = default;

  /// Sends a request. Returns the body of the answer, or null if none came in time.
  virtual nlohmann::json ask(nlohmann::json body) = 0;

  /// Starts the node again if it has ended. Returns whether it runs.
  virtual bool revive() = 0;
};

/// The name of the workload. Empty if the program solves none that Hearsay knows.
std::string_view guess(Candidate& candidate);

}  // namespace hearsay::workload
