#pragma once

// Three ways to decide whether two runs show the same failure, from the strictest to the loosest.

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "metrics/finding.hpp"

namespace hearsay::checks {

/// For a replay of one run: whether both findings are the same crash or hang of the same node. Hangs are
/// compared only by their times.
bool is_same_event(const metrics::Finding& one, const metrics::Finding& other);

/// For any run: whether `finding` is the bug with this signature. If the stack of a crash is unknown, the
/// function name at the end of the signature is ignored.
bool has_signature(const metrics::Finding& finding, std::string_view signature);

/// Returns the first finding that matches a signature which a user has written, or null. `run` limits the
/// search to one of several merged runs.
const metrics::Finding* finding_with(std::string_view signature, std::span<const metrics::Finding> findings,
                                     std::optional<std::size_t> run = {});

/// For a control run: whether both findings have the same symptom, whatever cause they name.
bool is_same_symptom(const metrics::Finding& one, const metrics::Finding& other);

/// The result of a control run, which repeats a seed with some faults removed.
struct ControlResult {
  enum class Reproduction : std::uint8_t { same_failure, failure_gone, unknown };

  bool has_run = false;          ///< False if the cluster did not form, or if the run exhausted its budget.
  Duration recovery_period = 0;  ///< The recovery period that the run needed, if it had to be extended.
  std::vector<metrics::Finding> findings = {};

  /// Returns a finding of the control run with the same symptom as `finding`, or null. It prefers one with
  /// the same `Finding::mark`, the detail that tells bugs of one kind apart.
  const metrics::Finding* counterpart_of(const metrics::Finding& finding) const;

  Reproduction reproduction_of(const metrics::Finding& finding) const;
};

}  // namespace hearsay::checks
