#pragma once

// Derives the message and the function for the signature of a stack trace that has a chain of errors. One
// error may wrap another, or be raised in its handler. Any of them may be the bug, so the signature includes
// them all.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checks/traces/trace.hpp"
#include "metrics/finding.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

inline constexpr std::string_view kBeforeCause = ", after ";

/// Sets `reason` and `frame` of `trace` from the distinct errors in its chain, which must not be empty. A
/// wrapping error without a frame in the user's code is left out. If the innermost error has no such frame,
/// it takes that of the nearest wrapper.
///
/// Earlier releases of Hearsay derived a different message or frame from some traces, and users have saved
/// signatures with those. `earlier_names` has these old pairs. They are appended to the chain, where
/// `keep_guarded_name` finds them, so that saved signatures still match.
Trace named_by_chain(Trace trace, const std::vector<ErrorName>& earlier_names = {});

/// A regression test expects a saved signature to be `absent`. If that signature names one error of `chain`,
/// this changes the signature of `finding` to it. A test that was saved for a wrapping error or for a cause
/// then fails on every bug that includes that error.
void keep_guarded_name(metrics::Finding& finding, std::span<const ErrorName> chain,
                       const scenario::Scenario& scenario);

/// The exit status of a Rust program after a panic.
inline constexpr int kStatusOfRust = 101;

/// Remembers the last panic of a Rust program. Rust prints a panic when it happens. Another thread may
/// propagate it much later, without printing the original message again.
class LastPanicOfRust {
 public:
  void add(int thread, std::string_view line);

  /// Returns the last panic that does not merely propagate another one.
  std::optional<Trace> cause() const;

  static bool passes_on(std::string_view reason);

 private:
  int thread_ = 0;
  std::vector<std::string> lines_;  // The lines of the last panic.
  std::optional<Trace> earlier_;
};

}  // namespace hearsay::checks
