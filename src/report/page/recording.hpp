#pragma once

// The JSON that the page shows. tests/page/types.d.ts explains each key.

#include <optional>
#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "report/page/recorder.hpp"
#include "report/report.hpp"

namespace hearsay::page {

/// What changes if the same run is repeated with one thing changed.
struct Suggestion {
  std::string with;                 ///< `without "bad wifi"`, "fanout 4"
  std::vector<Version> saves = {};  ///< lost before, and committed now
  std::vector<Version> loses = {};  ///< committed before, and lost now
  double messages = 1;              ///< messages sent, as a multiple of those before
  std::optional<double> usual =
      {};  ///< the share of versions that commit with this change under other seeds, if known
  std::vector<std::string> without = {};  ///< the names of the faults that the change leaves out
};

struct SuggestionSet {
  std::vector<Suggestion> all = {};
  std::string left_out = {};  ///< It says what was too much work to try. It may be empty.
};

/// The recording of one finished run. `evaluated` has the verdict and the latency to show, which may be of
/// more runs.
std::string recording_of(const report::Result& evaluated, const metrics::Outcome& run,
                         const Recorder& recorder, const SuggestionSet& suggestions);

}  // namespace hearsay::page
