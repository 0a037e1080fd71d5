#pragma once

// Collects the reports that a program prints while it keeps running, such as stack traces and the reports of
// a race detector. Their lines are captured at the write, for each thread, so that neither other threads nor
// a wrapper can hide them.

#include <sys/types.h>

#include <string>
#include <string_view>
#include <vector>

#include "host/virtual_clock.hpp"

namespace hearsay::host {

/// A line of a possible report: its thread wrote it within a second after a line for which `Traces::begins`
/// was true.
struct TraceLine {
  pid_t thread;
  std::string text;
  /// Whether it went to a pipe or a file, from which another process may copy it to the log.
  bool is_relayed;
};

/// The capture state of one thread: its unfinished line, and until when its lines belong to a report.
struct PendingOutput {
  std::string line = {};  ///< The bytes since the last newline.
  Nanos trace_until = 0;
};

/// Thrown by `Traces::add` when it has collected `Traces::enough` lines.
struct EnoughLines {};

/// The captured reports of one node.
struct Traces {
  /// Returns whether a line may begin a report. If null, the host does not inspect the output of processes.
  bool (*begins)(std::string_view line) = nullptr;

  std::vector<TraceLine> lines = {};  ///< The lines that the caller has not yet taken.
  /// Until this time, the node is printing a report, so no fault may delay its system calls.
  Nanos until = 0;
  std::size_t enough = 0;  ///< The number of lines at which `add` throws `EnoughLines`, or 0 for no limit.

  void add(pid_t thread, PendingOutput& printing, Nanos now, std::string_view bytes, bool is_relayed);
};

}  // namespace hearsay::host
