#include "checks/traces/crash_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>

#include "checks/evaluation/signature.hpp"
#include "checks/traces/frames.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

using Report = std::optional<CrashReport>;
using scenario::Pattern;

Report report_from(Lines lines, std::size_t first, std::string reason, std::optional<std::string> frame) {
  return {{std::move(reason),
           std::move(frame),
           {lines.begin() + static_cast<std::ptrdiff_t>(first), lines.end()}}};
}

/// Returns the part of `line` that is used for the signature of a crash, which is normally only its
/// beginning. A line with a source location of Python, Ruby or Rust is kept whole, since its end is needed to
/// parse the trace.
std::string_view naming_part_of(std::string_view line) {
  constexpr std::size_t kMaxLineBytes = 300;
  static const Pattern with_place(R"(  File "|:\d+:in [`']|thread '.* panicked at )");
  const std::string_view beginning = line.substr(0, kMaxLineBytes);
  return beginning == line || with_place.is_in(beginning) ? line : beginning;
}

std::vector<std::string_view> naming_parts_of(const auto& lines) {
  std::vector<std::string_view> parts(lines.size());
  std::ranges::transform(lines, parts.begin(), naming_part_of);
  return parts;
}

/// Returns the report of a failed C assertion. Its line names the source location, and with glibc and musl
/// also the function, so the report needs no frame.
Report of_assertion(Lines lines) {
  static const Pattern failed(
      R"(' is not true|Guru Meditation|[Aa]ssertion\b.*\S.*fail|[Aa]ssertion failed:)");
  static const Pattern program(R"(^[^\s:]+: (\S+:\d+: .*))");
  const std::size_t first = failed.last_line_in(lines);
  if (first == lines.size()) return {};
  const std::string_view own = program.first_in(lines[first]);
  return report_from(lines, first, masked(own.empty() ? lines[first] : own), "");
}

Report of_terminate(Lines lines) {
  static const Pattern thrown(R"(terminate called after throwing an instance of '(.*)')");
  static const Pattern what(R"(  what\(\):  (.*))");
  const std::size_t first = thrown.last_line_in(lines);
  if (first == lines.size()) return {};
  const std::size_t own = first + what.first_line_in(lines.subspan(first));
  const std::string_view message = own < lines.size() ? what.first_in(lines[own]) : "";
  return report_from(lines, first,
                     without_data(fmt::format("{}{}{}", thrown.first_in(lines[first]),
                                              message.empty() ? "" : ": ", message)),
                     {});
}

/// Returns the report of a program that exits deliberately on a fatal error. One of its last lines says
/// "fatal" or "unrecoverable". In the very last line, the word "error" or "exception" is enough.
Report of_giving_up(Lines lines, const ProcessExit& exit) {
  static const Pattern fatal(R"((?i)^[^"]*\b(?:fatal|unrecoverable)\b)");
  static const Pattern error(R"((?i)^(?:\S.*)?(?:error|exception)\b)");
  const bool has_exited = exit.by == ProcessExit::Cause::status;
  static const Pattern harmless(R"((?i)\b(?:non|not)[- ]fatal\b)");
  std::size_t first = lines.size();
  for (std::size_t i = 0; i < lines.size(); ++i)
    if (fatal.is_in(lines[i]) && !harmless.is_in(lines[i])) first = i;
  if (first == lines.size() && has_exited && !lines.empty() && error.is_in(lines.back()))
    first = lines.size() - 1;
  if (first == lines.size()) return {};
  return report_from(lines, first, without_data(masked(lines[first])),
                     has_exited ? std::optional<std::string>("") : std::nullopt);
}

/// Whether the process that exited may be the one that printed an exception. If all processes of a node share
/// one log, it must be a language runtime. A tool such as grep also exits with 1, but the trace cannot be its
/// own.
bool may_have_printed_exception(const ProcessExit& exit) {
  static const Pattern runtime(R"((?:python|pypy|ruby|node|java)[^/]*$)");
  return !exit.is_deliberate && (exit.output || exit.program.empty() || runtime.is_in(exit.program));
}

/// Returns the report for the stack trace that ended the process. A trace did so if the exit status is that
/// of its runtime, or if its thread went straight on to exit, as a Rust panic hook may.
///
/// Known limits: two kinds of caught exception look uncaught. One is Ruby's `abort error.full_message`. The
/// other, in real time only, is an exception that the top level of a Python script prints before
/// `sys.exit(1)`. Also, if other threads keep Python alive for over a second after an exception in its main
/// thread, only the exit is seen.
Report of_trace(const ProcessExit& exit, Lines lines, bool is_of_ending_thread) {
  for (const Trace& trace : uncaught_traces_in(lines)) {
    if (trace.is_of_a_thread && !is_of_ending_thread) continue;
    const bool is_panic =
        exit.by == ProcessExit::Cause::status && exit.code != 0 &&
        (trace.status == 1 ? exit.code == 1 && may_have_printed_exception(exit)
                           : exit.code == trace.status || (is_of_ending_thread && !trace.frame.empty()));
    if (!is_panic && !exit.has_signal(SIGABRT)) continue;
    Report report = report_from(lines, trace.first_line, trace.reason, trace.frame);
    report->is_panic = is_panic;
    report->chain = trace.chain;
    return report;
  }
  return {};
}

/// Whether the innermost frame of the user's code called `abort` directly, and not through a library.
bool aborts_by_itself(std::span<const Frame> stack) {
  static const Pattern aborting(R"(abort|raise|gsignal|kill|^$)");
  const std::size_t inner = stack.size() - callers_of_own_frame(stack).size() - 1;
  return inner > 0 && std::ranges::all_of(stack.first(inner),
                                          [](const Frame& frame) { return aborting.is_in(frame.function); });
}

/// Returns the report for a failed assertion, an uncaught C++ exception, or a deliberate exit on a fatal
/// error.
Report report_without_trace(const ProcessExit& exit, Lines lines) {
  // These assertions of Redis crash by writing to an invalid address.
  static const Pattern on_purpose(R"(' is not true|Guru Meditation)");
  if (exit.by == ProcessExit::Cause::hang) return {};
  if (!may_have_trace(exit))
    return on_purpose.last_line_in(lines) < lines.size() ? of_assertion(lines) : std::nullopt;
  if (Report report = of_terminate(lines)) return report;
  if (Report report = of_assertion(lines)) return report;
  return of_giving_up(lines, exit);
}

}  // namespace

bool may_have_trace(const ProcessExit& exit) {
  return exit.by != ProcessExit::Cause::hang &&
         (exit.by != ProcessExit::Cause::signal || exit.has_signal(SIGABRT));
}

std::optional<CrashReport> crash_report_of(const ProcessExit& exit, Lines log) {
  if (!exit.output) {
    Report report = of_trace(exit, log, false);
    return report ? report : report_without_trace(exit, log);
  }
  for (std::size_t thread = 0; thread < exit.output->threads.size(); ++thread) {
    if (Report report = of_trace(exit, naming_parts_of(exit.output->threads[thread]),
                                 exit.output->ending_thread == thread))
      return report;
  }
  return report_without_trace(exit, naming_parts_of(exit.output->lines()));
}

bool is_memory_error(const ProcessExit& exit, Lines log) {
  // With these signals, only an assertion that crashes on purpose has a report.
  if (exit.has_signal(SIGSEGV) || exit.has_signal(SIGBUS)) return !crash_report_of(exit, log);
  // Runtimes, sanitizers and allocators catch the error, print it, and then exit or abort.
  static const Pattern caught(
      R"(SIGSEGV|SIGBUS|Segmentation fault|AddressSanitizer|MemorySanitizer|double free|)"
      R"(stack smashing|^(?:free|malloc|realloc|munmap_chunk)\(\): |)"
      R"(^corrupted (?:size vs|double-linked|top size))");
  return std::ranges::any_of(exit.output ? exit.output->lines() : std::vector(log.begin(), log.end()),
                             [](std::string_view line) { return caught.is_in(line); });
}

std::string place_of(const ProcessExit& exit) {
  static const Pattern helper(R"((?i)(?:^|[_:.])(?:die|must|bug|ensure|require|verify|expect)(?:$|[_:])|)"
                              R"(abort|assert|panic|fatal|crash|(?:^|[_:.])(?:check|fail(?:ed|ure)?)$)");
  // A helper with one of these names always prints its reason. It may also end the program by writing to a
  // null pointer.
  static const Pattern crasher(R"((?i)(?:^|[_:.])(?:die|bug)(?:$|[_:])|abort|assert|panic|fatal|crash)");
  static const Pattern error_line(
      R"((?i)fail|fatal|error|panic|abort|assert|\bbug\b|invalid|unexpected|corrupt)");
  std::string location = own_frame_in(exit.stack);
  if (location.empty() || exit.by != ProcessExit::Cause::signal) return location;
  const bool is_helper = exit.has_signal(SIGSEGV) ? crasher.is_in(location) : helper.is_in(location);
  if (!is_helper && !(exit.has_signal(SIGABRT) && aborts_by_itself(exit.stack))) return location;
  const std::string_view line = exit.output ? naming_part_of(exit.output->last_line()) : "";
  std::span<const Frame> callers = callers_of_own_frame(exit.stack);
  while (helper.is_in(own_frame_in(callers))) callers = callers_of_own_frame(callers);
  if (const std::string caller = own_frame_in(callers); !caller.empty()) location += ", called by " + caller;
  const bool has_message = error_line.is_in(line) || (!line.empty() && !exit.has_signal(SIGSEGV) &&
                                                      crasher.is_in(own_frame_in(exit.stack)));
  return has_message ? fmt::format("{}: {}", location, without_data(line)) : location;
}

}  // namespace hearsay::checks
