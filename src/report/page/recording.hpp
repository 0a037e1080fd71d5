#pragma once

// Builds the recording of a finished run: the JSON that the page displays. tests/page/types.d.ts explains
// each key.

#include <optional>
#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "report/page/recorder.hpp"
#include "report/report.hpp"

namespace hearsay::page {

/// The effect of repeating the same run with one change, such as a removed fault or a greater fanout.
struct Suggestion {
  std::string with;                 ///< The change, such as `without "bad wifi"` or "fanout 4".
  std::vector<Version> saves = {};  ///< The versions that were lost, and commit with the change.
  std::vector<Version> loses = {};  ///< The versions that committed, and are lost with the change.
  double messages = 1;              ///< The messages sent, relative to the original run.
  /// The commit rate with this change under other seeds, if known.
  std::optional<double> usual = {};
  std::vector<std::string> without = {};  ///< The names of the faults that the change removes.
};

struct SuggestionSet {
  std::vector<Suggestion> all = {};
  std::string left_out = {};  ///< A sentence on the changes that were too expensive to try, or empty.
};

/// Returns the recording of the finished `run`. `evaluated` supplies the verdict and the latency to show,
/// which may cover more runs than this one.
std::string recording_of(const report::Result& evaluated, const metrics::Outcome& run,
                         const Recorder& recorder, const SuggestionSet& suggestions);

}  // namespace hearsay::page
