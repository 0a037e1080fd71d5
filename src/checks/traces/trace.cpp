#include "checks/traces/trace.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <iterator>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "checks/judging/signature.hpp"
#include "checks/traces/frames.hpp"
#include "checks/traces/prefix.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

using scenario::Pattern;
using MaybeTrace = std::optional<Trace>;

/// The first name that `own_function` finds in a line.
std::string first_own_function(Lines lines, std::string_view (*own_function)(std::string_view)) {
  for (const std::string_view line : lines)
    if (const std::string_view name = own_function(line); !name.empty()) return std::string(name);
  return "";
}

// ---- One reader for each runtime.

/// A trace may have several panics. The first one is the cause.
MaybeTrace trace_of_go(Lines lines) {
  static const Pattern panic(R"(^(?:panic: |fatal error: |SIG[A-Z]+: \w))");
  static const Pattern goroutine(R"(^goroutine \d+ )");
  static const Pattern remark(R"( \[recovered.*\]$)");
  const std::size_t first = panic.last_line_in(lines);
  if (first == lines.size()) return {};
  const Lines stack = lines.subspan(first + goroutine.first_line_in(lines.subspan(first)));
  if (stack.empty() && !lines[first].starts_with("panic: ")) return {};
  return {{.first_line = first,
           .reason = without_data(remark.replaced(lines[first], "")),
           .frame = first_own_function(stack, own_function_of_go),
           .status = 2,
           .is_caught = stack.size() > 1 && stack[1].starts_with("runtime/debug.Stack(")}};
}

/// The stack that a program logs after `recover` has the frames of its handler first, and then the panic.
MaybeTrace recovered_trace_of_go(Lines lines) {
  static const Pattern message(R"((?i)panic(?: serving \S+|ked| recovered)?:? *(.*))");
  static const Pattern goroutine(R"(goroutine \d+ \[running\]:)");
  static const Pattern panic(R"(^panic\()");
  const std::size_t stack = goroutine.first_line_in(lines);
  const std::size_t thrown = panic.first_line_in(lines);
  if (thrown == lines.size() || thrown <= stack + 1) return {};
  const std::string_view words = trimmed(message.first_in(lines.front()));
  return {{0, words.empty() ? "panic" : "panic: " + without_data(words),
           first_own_function(lines.subspan(thrown), own_function_of_go), 2, true}};
}

/// Without debug information, the frame of the panic may be missing, since the compiler has inlined it. The
/// file tells such functions apart, and the line stands in if the backtrace names none.
std::string frame_of_rust(Lines lines, std::string_view file, std::string_view line) {
  static const Pattern frame(R"(^ +\d+: +(?:0x[[:xdigit:]]+ - )?(.+?)(?:::h[[:xdigit:]]{16})?$)");
  static const Pattern runtime(R"(^(?:<+(?:&|dyn )*)?(?:__|rust_|(?:std|core|alloc|backtrace)::|unknown>))");
  static const Pattern source(R"(^ +at \S)");
  for (std::size_t i = 0; i < lines.size() && !lines[i].starts_with("thread '"); ++i) {
    const std::string_view function = frame.first_in(lines[i]);
    if (function.empty() || runtime.is_in(function)) continue;
    if (i + 1 < lines.size() && source.is_in(lines[i + 1])) return std::string(function);
    if (function == "main" || function.ends_with("::main")) break;
    return fmt::format("{} at {}", function, file);
  }
  return fmt::format("{}:{}", file, line);
}

/// A later panic is often only that of a thread which has waited for the first one.
MaybeTrace trace_of_rust(Lines lines) {
  static const Pattern panic(
      R"(^thread '.*' .*panicked at (?:'(.*)', )?(?:/\S*/src/|src/)?(\S+?):(\d+):\d+:?$)");
  const std::size_t first = panic.first_line_in(lines);
  if (first == lines.size()) return {};
  const std::vector<std::string_view> groups = panic.groups_in(lines[first]).front();
  const Lines rest = lines.subspan(first + 1);
  return {{.first_line = first,
           .reason = "panic: " + without_data(groups[0].empty() && !rest.empty() ? rest.front() : groups[0]),
           .frame = frame_of_rust(rest, groups[1], groups[2]),
           .status = 101}};
}

/// The innermost cause counts.
MaybeTrace trace_of_java(Lines lines) {
  static const Pattern uncaught(R"(^Exception in thread ".*?" (.*))");
  static const Pattern cause(R"(^Caused by: (.*))");
  const std::size_t first = uncaught.last_line_in(lines);
  if (first == lines.size()) return {};
  std::string_view reason = uncaught.first_in(lines[first]);
  std::string frame = first_own_function(lines.subspan(first), own_function_of_java);
  if (const std::size_t inner = cause.last_line_in(lines); inner > first && inner < lines.size()) {
    reason = cause.first_in(lines[inner]);
    if (std::string own = first_own_function(lines.subspan(inner), own_function_of_java); !own.empty())
      frame = own;
  }
  return {{first, without_data(reason), frame, 1}};
}

std::string_view own_function_of_dotnet(std::string_view line) {
  static const Pattern frame(R"(^\s+at ([^\s(]+\.[^\s(]+)\()");
  static const Pattern runtime(R"(^\s+at (?:System|Microsoft|Internal|Interop)\.)");
  return runtime.is_in(line) ? "" : frame.first_in(line);
}

/// Libraries come without the files that give a frame its line.
std::string_view function_with_line_of_dotnet(std::string_view line) {
  return !line.contains(":line ") ? "" : own_function_of_dotnet(line);
}

/// The compiler numbers lambdas, local functions and state machines, and an edit changes those numbers. So
/// "Ring.<>c.<<Merge>b__4_2>d.MoveNext" becomes "Ring.Merge".
std::string without_generated_names(std::string_view method) {
  static const Pattern nested(R"(>g__|\+)");
  static const Pattern generated(R"(<>c[\w`]*\.|>b__[\d_]+|\|[\d_]+|>d[\d_`]*\.MoveNext|\[.*\]|[<>$])");
  return generated.replaced(nested.replaced(method, "."), "");
}

/// The innermost exception counts, and of a group the first. Its heading is the last one before any stack.
MaybeTrace trace_of_dotnet(Lines lines) {
  static const Pattern unhandled(R"(^Unhandled exception\. (.+))");
  static const Pattern inner(R"(^ ---> (.+))");
  static const Pattern stack(R"(^\s+(?:at \S+\(|--- End of inner))");
  const std::size_t first = unhandled.last_line_in(lines);
  if (first == lines.size()) return {};
  lines = lines.subspan(first);
  const Lines headings = lines.first(stack.first_line_in(lines));
  const std::size_t cause = inner.last_line_in(headings);
  const std::string with_line = first_own_function(lines, function_with_line_of_dotnet);
  return {
      {first,
       without_data(cause < headings.size() ? inner.first_in(lines[cause]) : unhandled.first_in(lines[0])),
       without_generated_names(with_line.empty() ? first_own_function(lines, own_function_of_dotnet)
                                                 : with_line),
       128 + SIGABRT}};
}

/// The frames of a traceback begin where the exception was caught. So an uncaught one begins at the top of
/// the program, or of a process of `multiprocessing`. For `python -m`, the top is in runpy.
bool begins_at_top_of_python(Lines lines) {
  static const Pattern frame(R"(  File ".*", line \d+, in )");
  static const Pattern top(R"(, in (?:<module>|_run_module_as_main|_bootstrap)$)");
  const std::size_t first = frame.first_line_in(lines);
  return first < lines.size() && top.is_in(lines[first]);
}

/// Lines of other threads may be anywhere in a traceback, so the exception is the first line after its frames
/// that looks like one.
MaybeTrace single_trace_of_python(Lines lines) {
  static const Pattern traceback(R"(^Traceback \(most recent call last\):)");
  static const Pattern frame(R"re(^  File "(?:.*/)?(.*)", line \d+, in (.*))re");
  static const Pattern runtime(R"re(File "(?:<frozen |.*/lib/python[\d.]+/))re");
  static const Pattern installed(R"(/(?:site|dist)-packages/)");
  static const Pattern exception(R"(^(?:[\w.<>]+\.\w+|_*[A-Z]\w*[a-z]\w*)(?:: |$))");
  static const Pattern unindented(R"(^[^ ])");
  static const Pattern on_purpose(R"(^(?:KeyboardInterrupt|SystemExit|(?:asyncio\.\S*)?CancelledError)\b)");
  const std::size_t first = traceback.last_line_in(lines);
  if (first == lines.size()) return {};
  std::string own;
  std::size_t last = first + 1;
  for (std::size_t i = last; i < lines.size(); ++i)
    for (const std::vector<std::string_view>& groups : frame.groups_in(lines[i])) {
      last = i;
      if (!runtime.is_in(lines[i]) || installed.is_in(lines[i]))
        own = fmt::format("{}:{}", groups[0], groups[1]);
    }
  const Lines rest = lines.subspan(last);
  last += (exception.first_line_in(rest) < rest.size() ? exception : unindented).first_line_in(rest);
  if (last == lines.size() || on_purpose.is_in(lines[last])) return {};
  const bool is_of_thread = first + 1 < lines.size() && lines[first + 1].ends_with(", in _bootstrap_inner");
  return {{first, without_data(lines[last]), own, 1,
           !is_of_thread && !begins_at_top_of_python(lines.subspan(first)), is_of_thread}};
}

/// A group of exceptions, such as that of a TaskGroup, is named by its first member.
MaybeTrace trace_of_python(Lines lines) {
  static const Pattern group(R"(^  \+ Exception Group Traceback \(most recent call last\):)");
  static const Pattern member(R"(^ +\| Traceback \(most recent call last\):)");
  static const Pattern border(R"(^ +\+-)");
  static const Pattern margin(R"(^ +[|+] ?(?:Exception Group )?)");
  MaybeTrace trace = single_trace_of_python(lines);
  const std::size_t first = group.last_line_in(lines);
  if (first == lines.size() || (trace && trace->first_line > first)) return trace;
  Lines inner = lines.subspan(first);
  if (const std::size_t own = member.first_line_in(inner); own < inner.size()) inner = inner.subspan(own);
  std::vector<std::string_view> bare;
  for (const std::string_view line : inner.first(border.first_line_in(inner)))
    bare.push_back(line.substr(margin.first_in(line).size()));
  trace = single_trace_of_python(bare);
  if (!trace) return {};
  return {{first, trace->reason, trace->frame, 1, !begins_at_top_of_python(lines.subspan(first)), {}}};
}

std::string_view own_function_of_node(std::string_view line) {
  static const Pattern frame(R"(^\s+at (?:async |new )?(?:(?:\S+\.)?([^\s.<]+) .*\(|.*/([^/]+):\d+:\d+\)?))");
  static const Pattern runtime(R"([ (]node:|\(<anonymous>\))");
  return runtime.is_in(line) ? "" : frame.first_in(line);
}

/// Python links two tracebacks by a sentence. Without it, the second one is that of another exception.
Lines before_unchained_traceback(Lines lines) {
  bool may_begin = true;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const bool begins =
        lines[i].starts_with("Traceback (most") || lines[i].starts_with("  + Exception Group");
    if (begins && !std::exchange(may_begin, false)) return lines.first(i);
    may_begin |= lines[i].contains("above exception");
  }
  return lines;
}

/// Node.js ends the report of an uncaught exception with its version.
MaybeTrace trace_of_node(Lines lines) {
  static const Pattern version(R"(^Node\.js v\d)");
  static const Pattern error(R"(^\w*(?:Error|Exception)\b)");
  static const Pattern caret(R"(^\s*\^+$)");
  const std::size_t end = version.last_line_in(lines);
  if (end == lines.size()) return {};
  lines = lines.first(end);
  std::size_t first = error.last_line_in(lines);
  static const Pattern place(R"(^\S+:\d+$)");
  const std::size_t arrow = caret.last_line_in(lines);
  const bool is_earlier = first < arrow && arrow < end && arrow >= 2 && place.is_in(lines[arrow - 2]);
  if (first == end || is_earlier) first = arrow + 1;  // What it has thrown is not called an Error.
  while (first < end && trimmed(lines[first]).empty()) ++first;
  if (first >= end) return {};
  return {
      {first, without_data(lines[first]), first_own_function(lines.subspan(first), own_function_of_node), 1}};
}

constexpr std::string_view kThreadOfRuby = "terminated with exception (report_on_exception is true)";

MaybeTrace trace_of_ruby(Lines lines) {
  static const Pattern uncaught(R"(^(?:\S*/)?(\S+?):\d+:in [`'](.+?)': (.*) \(([\w:]+)\)$)");
  const std::size_t first = uncaught.last_line_in(lines);
  if (first == lines.size()) return {};
  const std::vector<std::string_view> groups = uncaught.groups_in(lines[first]).front();
  return {{first, without_data(fmt::format("{}: {}", groups[3], groups[2])),
           fmt::format("{}:{}", groups[0], groups[1]), 1}};
}

constexpr std::array kTraceReaders = {trace_of_go,     trace_of_rust, trace_of_java, trace_of_dotnet,
                                      trace_of_python, trace_of_node, trace_of_ruby};

// ---- Prefixes.

/// What stands before the lines by which the readers know a trace. It counts as a prefix only if a line
/// nearby has it, too, and goes on as a trace does. Else the program has only logged these words.
std::set<std::string_view> prefixes_of_traces(Lines lines) {
  constexpr std::size_t kNear = 3;
  constexpr std::size_t kMaxPrefixes = 8;
  static const Pattern heading(
      R"(^(.+?)(?:panic: |fatal error: |SIG[A-Z]+: |goroutine \d+ \[|thread '.*panicked at|Exception in thread "|)"
      R"(Unhandled exception\. |(?:  \+ Exception Group )?Traceback \(most|Node\.js v\d)|^(.*\s)\S+:\d+:in [`'].*\)$)");
  static const Pattern goes_on(R"(^(?:\s|$|goroutine |\[signal |note: |stack backtrace:))");
  std::set<std::string_view> prefixes;
  for (std::size_t i = lines.size(); i-- > 0 && prefixes.size() < kMaxPrefixes;) {
    const std::string_view prefix = heading.first_in(lines[i]);
    const Lines near = lines.first(std::min(i + 1 + kNear, lines.size())).subspan(i - std::min(i, kNear));
    if (!prefix.empty() && std::ranges::any_of(near, [&](std::string_view line) {
          const std::optional<std::string_view> rest = after_prefix(line, prefix);
          return rest && goes_on.is_in(*rest);
        }))
      prefixes.insert(prefix);
  }
  return prefixes;
}

/// Returns what `read` finds in the lines as they are, or else in the lines without some prefix.
std::vector<Trace> behind_any_prefix(Lines lines, std::vector<Trace> (*read)(Lines)) {
  std::vector<Trace> traces = read(lines);
  if (!traces.empty()) return traces;
  for (const std::string_view prefix : prefixes_of_traces(lines)) {
    std::vector<std::string_view> bare;
    for (const std::string_view line : lines) bare.push_back(after_prefix(line, prefix).value_or(line));
    std::ranges::move(read(bare), std::back_inserter(traces));
  }
  return traces;
}

}  // namespace

/// Another thread may log an exception while the program ends, so a caught trace does not end the search.
std::vector<Trace> uncaught_traces_in(Lines lines) {
  return behind_any_prefix(lines, [](Lines bare) {
    constexpr int kMaxCaught = 8;
    std::vector<Trace> traces;
    for (const auto read : kTraceReaders) {
      MaybeTrace trace = read(bare);
      for (int caught = 0; trace && trace->is_caught && caught < kMaxCaught; ++caught)
        trace = read(bare.first(trace->first_line));
      if (trace && !trace->is_caught) traces.push_back(*std::move(trace));
    }
    return traces;
  });
}

/// Each line of each log comes here, so a pattern sees only few. A counter such as "panics=0" begins nothing.
bool begins_panic(std::string_view line) {
  static const Pattern word(R"((?i)(?:^|[^_a-z])panic(?:ked)?(?:$|[^_=a-z]))");
  if ((line.contains("panic") || line.contains("Panic") || line.contains("PANIC")) && word.is_in(line))
    return true;
  return line.contains("xception") &&
         (line.contains("Exception in thread ") || line.contains("Task exception was never retrieved") ||
          line.contains("Exception occurred during processing of request") || line.contains(kThreadOfRuby));
}

/// A peer that hangs up makes a handler of Python's socketserver fail. That is no bug of the program.
std::vector<Trace> survived_traces_in(Lines lines) {
  return behind_any_prefix(lines, [](Lines bare) {
    static const Pattern of_stack(R"(^(?:\s|\S+\(.*\)$))");
    static const Pattern hung_up(R"(^(?:BrokenPipeError|Connection\w+Error|TimeoutError|socket\.timeout)\b)");
    const auto is_heading = [](std::string_view line) { return begins_panic(line) && !of_stack.is_in(line); };
    std::vector<Trace> traces;
    for (auto heading = std::ranges::find_if(bare, is_heading); heading != bare.end();) {
      const auto next = std::find_if(heading + 1, bare.end(), is_heading);
      const Lines own = before_unchained_traceback(Lines(heading, next));
      const bool is_of_request = heading->contains("processing of request");
      const bool has_exception = heading->contains("xception");
      for (const auto read :
           {trace_of_rust, trace_of_java, recovered_trace_of_go, has_exception ? trace_of_python : nullptr,
            has_exception ? trace_of_ruby : nullptr})
        if (MaybeTrace trace = read == nullptr ? std::nullopt : read(own)) {
          trace->first_line = static_cast<std::size_t>(heading - bare.begin());
          if (!is_of_request || !hung_up.is_in(trace->reason)) traces.push_back(*std::move(trace));
          break;
        }
      heading = next;
    }
    return traces;
  });
}

}  // namespace hearsay::checks
