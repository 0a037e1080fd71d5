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

/// Only the beginning of a message names a crash. But Python, Ruby and Rust end a line with what makes it a
/// part of a trace.
std::string_view naming_part_of(std::string_view line) {
  constexpr std::size_t kOfName = 300;
  static const Pattern with_place(R"(  File "|:\d+:in [`']|thread '.* panicked at )");
  const std::string_view beginning = line.substr(0, kOfName);
  return beginning == line || with_place.is_in(beginning) ? line : beginning;
}

std::vector<std::string_view> naming_parts_of(const auto& lines) {
  std::vector<std::string_view> parts(lines.size());
  std::ranges::transform(lines, parts.begin(), naming_part_of);
  return parts;
}

/// The line of an assertion of C names its place. That of glibc and musl also names the function.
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

/// A program that gives up says so in one of its last lines. The very last one may just call it an error.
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

/// In a shared log, the trace of an exception cannot be that of a tool such as grep, which also exits with 1.
bool may_have_printed_exception(const ProcessExit& exit) {
  static const Pattern runtime(R"((?:python|pypy|ruby|node|java)[^/]*$)");
  return !exit.is_deliberate && (exit.output || exit.program.empty() || runtime.is_in(exit.program));
}

/// A trace has ended the process if the status is that of its runtime. So has one whose thread went straight
/// on to exit, as a panic hook of Rust may.
/// Two caught exceptions look uncaught: Ruby's `abort error.full_message`, and in real time one that the top
/// level of a Python script prints before `sys.exit(1)`. If other threads keep Python alive for over a second
/// after an exception in its main thread, only the exit is seen.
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

/// Whether the innermost frame of the program itself has called `abort`, and no library has.
bool aborts_by_itself(std::span<const Frame> stack) {
  static const Pattern aborting(R"(abort|raise|gsignal|kill|^$)");
  const std::size_t inner = stack.size() - callers_of_own_frame(stack).size() - 1;
  return inner > 0 && std::ranges::all_of(stack.first(inner),
                                          [](const Frame& frame) { return aborting.is_in(frame.function); });
}

/// Names a failed assertion, an uncaught exception of C++, or a program that says that it gives up.
Report report_without_trace(const ProcessExit& exit, Lines lines) {
  static const Pattern on_purpose(R"(' is not true|Guru Meditation)");  // These assertions write to null.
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

std::string place_of(const ProcessExit& exit) {
  static const Pattern helper(R"((?i)(?:^|[_:.])(?:die|must|bug|ensure|require|verify|expect)(?:$|[_:])|)"
                              R"(abort|assert|panic|fatal|crash|(?:^|[_:.])(?:check|fail(?:ed|ure)?)$)");
  // Such a helper always prints its reason. It may also end the program by a write to null.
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
