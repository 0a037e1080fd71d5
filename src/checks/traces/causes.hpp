#pragma once

// One error may wrap another, or arise in its handler. Any of them may be the bug, so all name the trace.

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

/// Names a trace by each different error of its chain, which must not be empty. A wrapper without a frame of
/// the program is left out. If the last error has none, the nearest wrapper gives it one.
///
/// `earlier_names` are those that earlier releases gave the trace, unless they are in the chain.
Trace named_by_chain(Trace trace, const std::vector<ErrorName>& earlier_names = {});

/// If `absent` names an error of the chain, the finding takes that name. So a test that was kept for a
/// wrapper or a cause fails on each bug that has it.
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
