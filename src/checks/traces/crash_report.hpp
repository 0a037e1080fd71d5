#pragma once

// Derives the message and the function for the signature of a crash from what the crashed process printed
// last, and from its stack.
//
// For a server, the host records which thread writes each line, before any wrapper script sees it. The
// evidence is what the process, or the children of a script, wrote in the last second. The host may
// deliberately hold threads back. Such time does not count towards that second, and no thread is held back
// while a panic or a report is being printed.
//
// A Maelstrom program has one log for all its processes. Hearsay strips any prefix from its lines, and
// accepts a stack trace as the cause of a crash only if the exception was uncaught.

#include <optional>
#include <string>
#include <vector>

#include "base/process_exit.hpp"
#include "checks/traces/trace.hpp"

namespace hearsay::checks {

struct CrashReport {
  /// The message, without the parts that vary between runs, such as "panic: close of closed channel".
  std::string reason;

  /// The innermost frame of the user's code in the printed trace. It is "" if `reason` already names the
  /// location, and unset if only the process's stack can tell.
  std::optional<std::string> frame;

  std::vector<std::string_view> lines;  ///< The report, from the line that announces the crash.

  bool is_panic = false;  ///< Whether a panic or an uncaught exception caused the exit status.

  std::vector<ErrorName> chain = {};  ///< The `Trace::chain` of the report's stack trace.
};

/// Returns the report that explains `exit`, or nothing if no line announces it. `log` has the last lines of
/// all processes of the node, and is used only if `exit.output` is null. The report points into these
/// arguments.
std::optional<CrashReport> crash_report_of(const ProcessExit& exit, Lines log);

/// Whether a panic or an exception can have caused `exit`. A runtime ends the program with an exit status or
/// with SIGABRT.
bool may_have_trace(const ProcessExit& exit);

/// Whether an invalid memory access or a damaged heap has caused `exit`. `log` is as for `crash_report_of`.
bool is_memory_error(const ProcessExit& exit, Lines log);

/// Returns the location of a crash according to its stack, or "" if the stack has no frame in the user's
/// code. Many assertions may abort in the same helper function, so for such a helper the result also has the
/// caller and the message.
std::string place_of(const ProcessExit& exit);

}  // namespace hearsay::checks
