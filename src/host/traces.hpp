#pragma once

// A program may print a trace and go on, such as the report of a race detector. The host passes on such
// lines by the thread that wrote them, so that neither other threads nor a wrapper can hide them.

#include <sys/types.h>

#include <string>
#include <string_view>
#include <vector>

#include "host/virtual_clock.hpp"

namespace hearsay::host {

/// A line that a thread wrote within a second after a line that may begin a trace.
struct TraceLine {
  pid_t thread;
  std::string text;
  bool is_relayed;  ///< It went to a pipe or a file, so another process may copy it to the log.
};

/// What one thread is printing.
struct PendingOutput {
  std::string line = {};  ///< The line that has no end yet.
  Nanos trace_until = 0;
};

struct EnoughLines {};

/// The traces of one node.
struct Traces {
  /// Whether a line may begin a trace. If this is null, the host does not look at what processes write.
  bool (*begins)(std::string_view line) = nullptr;

  std::vector<TraceLine> lines = {};  ///< Nobody has taken these yet.
  Nanos until = 0;                    ///< Some thread prints a trace until then, and no thread stalls.
  std::size_t enough = 0;  ///< With so many lines, `add` throws EnoughLines. With 0, it never does.

  void add(pid_t thread, PendingOutput& printing, Nanos now, std::string_view bytes, bool is_relayed);
};

}  // namespace hearsay::host
