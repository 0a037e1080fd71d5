#pragma once

// Runs whose events are written down.

#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>

#include "runner/repeat.hpp"

namespace hearsay::runner {

/// Where a trace goes.
struct TraceFile {
  std::FILE* file;
  std::string name;  ///< the file's name in errors
};

/// Wraps `run` to append its events to `trace`. Runs must not go in parallel. `first_seed` is the seed of run
/// 0, if there are several runs. If a run throws, the events before that are written too. If the trace cannot
/// be written, the run ends early and throws CannotRun.
Run traced(Run run, TraceFile trace, std::optional<std::uint64_t> first_seed);

}  // namespace hearsay::runner
