#pragma once

// Names a crash by the evidence of the process that crashed: what it printed last, and its stack.
//
// For a server, the host records which thread writes each line, before any wrapper sees it. Hearsay names a
// crash from what the process, or a script's children, wrote in the last second, not counting stalls. It
// stalls no thread while a panic or a report is being printed.
//
// A Maelstrom program has one log for all its processes. Hearsay removes a prefix from its lines, and takes
// only the trace of an uncaught exception for a crash.

#include <optional>
#include <string>
#include <vector>

#include "base/process_exit.hpp"
#include "checks/traces/trace.hpp"

namespace hearsay::checks {

struct CrashReport {
  std::string reason;  ///< It is masked: "panic: close of closed channel".

  /// The first frame of the program itself in the printed trace. Empty if the reason names the place. Nothing
  /// if only the stack can tell.
  std::optional<std::string> frame;

  std::vector<std::string_view> lines;  ///< They begin with the line that announces the end.

  bool is_panic = false;  ///< A panic or an uncaught exception has caused the exit status.

  std::vector<ErrorName> chain = {};  ///< That of its trace.
};

/// Returns nothing if no line announces this ending. It reads `log`, the last lines of all processes of the
/// node, only if the ending has no output of its own. The report points into both.
std::optional<CrashReport> crash_report_of(const ProcessExit& exit, Lines log);

/// Whether a trace can be the cause of such an ending. A runtime ends a program by a status, or by SIGABRT.
bool may_have_trace(const ProcessExit& exit);

/// Where the stack of an ending says that it happened; empty if it has no frame of the program itself. Many
/// checks may abort in one helper, so this then also has their message or their caller.
std::string place_of(const ProcessExit& exit);

}  // namespace hearsay::checks
