#pragma once

// The three ways in which two runs can show the same failure, from the narrowest to the widest.

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "metrics/finding.hpp"

namespace hearsay::checks {

/// For a repeat of one run: whether both findings are the same crash or hang of the same node. Two hangs
/// differ only by their moments.
bool is_same_event(const metrics::Finding& one, const metrics::Finding& other);

/// For any run: whether the finding is the bug with this signature. A crash whose stack is not known may be
/// any crash of its kind.
bool has_signature(const metrics::Finding& finding, std::string_view signature);

/// Returns the first finding with a signature that a user has written, or null. `run` limits the search to
/// one run.
const metrics::Finding* finding_with(std::string_view signature, std::span<const metrics::Finding> findings,
                                     std::optional<std::size_t> run = {});

/// For a control run: whether both findings show the same kind of trouble, whatever cause they name.
bool is_same_symptom(const metrics::Finding& one, const metrics::Finding& other);

/// What a run with one thing changed has shown.
struct ControlResult {
  enum class Reproduction : std::uint8_t { same_failure, failure_gone, unknown };

  bool has_run = false;          ///< It is false if the cluster did not form, or if the run spent its budget.
  Duration recovery_period = 0;  ///< The run needed this quiet time, if it waited longer.
  std::vector<metrics::Finding> findings = {};

  /// Returns the finding with the same symptom, or null. It prefers one with the same mark.
  const metrics::Finding* counterpart_of(const metrics::Finding& finding) const;

  Reproduction reproduction_of(const metrics::Finding& finding) const;
};

}  // namespace hearsay::checks
