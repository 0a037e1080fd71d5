#pragma once

// One error may wrap another. Many bugs share a wrapper, so the innermost cause names a trace.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checks/traces/trace.hpp"
#include "metrics/finding.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// Names a trace by the last error of its chain, which must not be empty. If that error has no frame of the
/// program, the nearest wrapper gives it one.
///
/// `of_handler` is the place of an error that wraps nothing, but arose while the next one was handled. Either
/// may be the bug, so the name has both.
Trace named_by_cause(Trace trace, std::optional<std::size_t> of_handler = {});

/// If `absent` names an error of the chain, the finding takes that name. So a test that was kept for a
/// wrapper fails on each bug behind it.
void keep_guarded_name(metrics::Finding& finding, std::span<const ErrorName> chain,
                       const scenario::Scenario& scenario);

inline constexpr int kStatusOfRust = 101;

/// Rust prints a panic when it happens. Another thread may pass it on much later, and does not repeat it.
class LastPanicOfRust {
 public:
  void add(int thread, std::string_view line);

  /// The last panic that does not just pass on another.
  std::optional<Trace> cause() const;

  static bool passes_on(std::string_view reason);

 private:
  int thread_ = 0;
  std::vector<std::string> lines_;  // of the last panic
  std::optional<Trace> earlier_;
};

}  // namespace hearsay::checks
