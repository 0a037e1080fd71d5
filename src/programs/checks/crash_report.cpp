#include "programs/checks/crash_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <vector>

#include "base/text.hpp"
#include "programs/checks/signature.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

using Lines = std::span<const std::string_view>;
using Report = std::optional<CrashReport>;
using scenario::Pattern;

/// The first group of the pattern in a line; empty if it does not fit.
std::string_view group_in(const Pattern& pattern, std::string_view line) {
  const std::vector<std::string_view> all = pattern.all_in(line);
  return all.empty() ? "" : all.front();
}

/// The place of the last line that fits; `lines.size()` if none does.
std::size_t last_line_with(const Pattern& pattern, Lines lines) {
  for (std::size_t i = lines.size(); i-- > 0;)
    if (pattern.is_in(lines[i])) return i;
  return lines.size();
}

/// The group of the first line that fits `frame`, but not `runtime`.
std::string first_frame(Lines lines, const Pattern& frame, const Pattern& runtime) {
  for (const std::string_view line : lines)
    if (const std::string_view name = group_in(frame, line); !name.empty() && !runtime.is_in(line))
      return std::string(name);
  return "";
}

/// A trace may have several panics. The first one is the cause.
Report of_go(Lines lines) {
  static const Pattern panic(R"(^(?:panic: |fatal error: |SIG[A-Z]+: \w))");
  static const Pattern goroutine(R"(^goroutine \d+ )");
  static const Pattern remark(R"( \[recovered.*\]$)");
  const std::size_t first = last_line_with(panic, lines);
  if (first == lines.size()) return {};
  const Lines rest = lines.subspan(first);
  const auto trace = std::ranges::find_if(rest, [](std::string_view line) { return goroutine.is_in(line); });
  if (trace == rest.end() && !lines[first].starts_with("panic: ")) return {};
  const auto own = std::find_if(trace, rest.end(),
                                [](std::string_view line) { return !own_function_of_go(line).empty(); });
  return {{first, without_data(remark.replaced(lines[first], "")),
           std::string(own == rest.end() ? "" : own_function_of_go(*own))}};
}

/// Rust prints a trace only on demand, so the file stands for the frame. A later panic is often only that of
/// a thread which has waited for the first one.
Report of_rust(Lines lines) {
  static const Pattern panic(
      R"(^thread '.*' .*panicked at (?:'(.*)', )?(?:/\S*/src/|src/)?(\S+?):\d+:\d+:?$)");
  for (std::size_t i = 0; i < lines.size(); ++i)
    for (const std::vector<std::string_view>& groups : panic.groups_in(lines[i])) {
      const std::string_view message = groups[0].empty() && i + 1 < lines.size() ? lines[i + 1] : groups[0];
      return {{i, "panic: " + without_data(message), std::string(groups[1])}};
    }
  return {};
}

/// The innermost cause counts.
Report of_java(Lines lines) {
  static const Pattern uncaught(R"(^Exception in thread ".*?" (.*))");
  static const Pattern cause(R"(^Caused by: (.*))");
  static const Pattern frame(R"(^\s+at (?:\S+/)?([\w.$<>]+)\()");
  static const Pattern runtime(R"(at (?:\S+/)?(?:java|javax|jdk|sun|scala|kotlin|clojure\.lang)\.)");
  const std::size_t first = last_line_with(uncaught, lines);
  if (first == lines.size()) return {};
  CrashReport report = {first, without_data(group_in(uncaught, lines[first])),
                        first_frame(lines.subspan(first), frame, runtime)};
  if (const std::size_t inner = last_line_with(cause, lines); inner > first && inner < lines.size()) {
    report.reason = without_data(group_in(cause, lines[inner]));
    if (std::string own = first_frame(lines.subspan(inner), frame, runtime); !own.empty()) report.frame = own;
  }
  return report;
}

/// Python also prints a trace for an exception that the program logs. So the trace must end the log.
Report of_python(Lines lines) {
  constexpr std::size_t kMostAfter = 3;  // lines of the message, or of a wrapper
  static const Pattern traceback(R"(^Traceback \(most recent call last\):)");
  static const Pattern frame(R"re(^  File "(?:.*/)?(.*)", line \d+, in (.*))re");
  static const Pattern runtime(R"re(File "(?:<frozen |.*/lib/python[\d.]+/))re");
  static const Pattern installed(R"(/(?:site|dist)-packages/)");
  static const Pattern on_purpose(R"(^(?:KeyboardInterrupt|SystemExit|(?:asyncio\.\S*)?CancelledError)\b)");
  const std::size_t first = last_line_with(traceback, lines);
  std::string own;
  std::size_t last = first + 1;
  for (; last < lines.size() && lines[last].starts_with(' '); ++last)
    for (const std::vector<std::string_view>& groups : frame.groups_in(lines[last]))
      if (!runtime.is_in(lines[last]) || installed.is_in(lines[last]))
        own = fmt::format("{}:{}", groups[0], groups[1]);
  if (last >= lines.size() || last + 1 + kMostAfter < lines.size() || on_purpose.is_in(lines[last]))
    return {};
  return {{first, without_data(lines[last]), own}};
}

/// Node.js ends the report of an uncaught exception with its version.
Report of_node(Lines lines) {
  static const Pattern version(R"(^Node\.js v\d)");
  static const Pattern error(R"(^\w*(?:Error|Exception)\b)");
  static const Pattern caret(R"(^\s*\^+$)");
  static const Pattern frame(R"(^\s+at (?:async |new )?(?:(?:\S+\.)?([^\s.<]+) .*\(|.*/([^/]+):\d+:\d+\)?))");
  static const Pattern runtime(R"([ (]node:|\(<anonymous>\))");
  const std::size_t end = last_line_with(version, lines);
  if (end == lines.size()) return {};
  lines = lines.first(end);
  std::size_t first = last_line_with(error, lines);
  if (first == end) first = last_line_with(caret, lines) + 1;  // it threw no Error
  while (first < end && trimmed(lines[first]).empty()) ++first;
  if (first >= end) return {};
  return {{first, without_data(lines[first]), first_frame(lines.subspan(first), frame, runtime)}};
}

Report of_ruby(Lines lines) {
  static const Pattern uncaught(R"(^(?:\S*/)?(\S+?):\d+:in [`'](.+?)': (.*) \(([\w:]+)\)$)");
  const std::size_t first = last_line_with(uncaught, lines);
  if (first == lines.size()) return {};
  const std::vector<std::string_view> groups = uncaught.groups_in(lines[first]).front();
  return {{first, without_data(fmt::format("{}: {}", groups[3], groups[2])),
           fmt::format("{}:{}", groups[0], groups[1])}};
}

/// The line of an assertion of C names its place. That of glibc and musl also names the function.
Report of_assertion(Lines lines) {
  static const Pattern failed(
      R"(' is not true|Guru Meditation|[Aa]ssertion\b.*\S.*fail|[Aa]ssertion failed:)");
  static const Pattern program(R"(^[^\s:]+: (\S+:\d+: .*))");
  const std::size_t first = last_line_with(failed, lines);
  if (first == lines.size()) return {};
  const std::string_view own = group_in(program, lines[first]);
  return {{first, masked(own.empty() ? lines[first] : own), ""}};
}

Report of_terminate(Lines lines) {
  static const Pattern thrown(R"(^terminate called after throwing an instance of '(.*)')");
  static const Pattern what(R"(^  what\(\):  (.*))");
  const std::size_t first = last_line_with(thrown, lines);
  if (first == lines.size()) return {};
  const std::string_view message = first + 1 < lines.size() ? group_in(what, lines[first + 1]) : "";
  return {{first, without_data(fmt::format("{}{}{}", group_in(thrown, lines[first]),
                                           message.empty() ? "" : ": ", message))}};
}

/// A program that gives up says so in one of its last lines. The very last one may just call it an error.
Report of_giving_up(Lines lines, const Ending& ending) {
  static const Pattern fatal(R"((?i)^[^"]*\b(?:fatal|unrecoverable)\b)");
  static const Pattern error(R"((?i)^(?:\S.*)?(?:error|exception)\b)");
  std::size_t first = last_line_with(fatal, lines);
  if (first == lines.size() && ending.by == Ending::By::status && !lines.empty() && error.is_in(lines.back()))
    first = lines.size() - 1;
  if (first == lines.size()) return {};
  return {{first, without_data(masked(lines[first])),
           ending.by == Ending::By::status ? std::optional<std::string>("") : std::nullopt}};
}

}  // namespace

/// A runtime ends a program by its own status, or by SIGABRT if it is told to.
std::optional<CrashReport> crash_report_in(Lines lines, const Ending& ending) {
  struct Runtime {
    Report (*read)(Lines);
    int status;
  };
  constexpr std::array<Runtime, 6> kRuntimes = {
      {{of_go, 2}, {of_rust, 101}, {of_java, 1}, {of_python, 1}, {of_node, 1}, {of_ruby, 1}}};
  if (ending.by == Ending::By::hang) return {};
  if (ending.by == Ending::By::signal && !ending.has_signal(SIGABRT)) {
    static const Pattern on_purpose(R"(' is not true|Guru Meditation)");  // some assertions write to null
    return last_line_with(on_purpose, lines) < lines.size() ? of_assertion(lines) : std::nullopt;
  }
  for (const Runtime& runtime : kRuntimes)
    if (Report report = runtime.read(lines)) {
      report->is_panic = ending.has_status(runtime.status);
      return report;
    }
  if (Report report = of_terminate(lines)) return report;
  if (Report report = of_assertion(lines)) return report;
  return of_giving_up(lines, ending);
}

std::string without_data(std::string_view message) {
  static const Pattern quoted(R"(\B(?:"[^"]*"|'[^']*')\B)");
  return masked(quoted.replaced(message, "#"));
}

std::string_view own_function_of_go(std::string_view line) {
  static const Pattern frame(R"(^(?:\S*/)?([^\s/]+)\([^()]*\)$)");
  static const Pattern runtime(
      R"(^(?:panic\(|(?:runtime|internal|sync|reflect|syscall|os|io|net|log|fmt|time|context|bufio|bytes|strings|)"
      R"(strconv|sort|slices|maps|math|encoding|container|crypto|compress|unicode)[./]))");
  return runtime.is_in(line) ? "" : group_in(frame, line);
}

bool is_interpreter(std::string_view path) {
  static const Pattern interpreter(
      R"(/(?:bin/|lib)(?:python|pypy|java|jvm|jli|ruby|perl|php|lua|luajit|beam\.smp|[bd]?a?sh)[\d.]*(?:\.so[\d.]*)?$|)"
      R"(^/usr/.*/(?:lib)?node(?:\.so[\d.]*)?$)");
  return interpreter.is_in(path);
}

std::string own_frame_in(std::span<const Frame> stack) {
  static const Pattern library(
      R"(^\[|^/(?:usr/)?lib\w*/.*\.so\b|/lib(?:c|m|gcc_s|stdc\+\+|c\+\+\w*|\wsan|ubsan)\.so\b)");

  static const Pattern runtime(
      R"(^(?:__|_Unwind|(?:\w+ )?(?:std|core|alloc|__gnu_cxx)::|runtime\.|rust_|pthread_|(?:abort|raise|gsignal|kill|malloc|free|mem[a-z]+|str[a-z]{3,4})$))");
  static const Pattern details(
      R"(::h[[:xdigit:]]{16}$|\.(?:isra|part|cold|constprop|lto_priv)\b.*| \[clone .*|\([^()]*\)(?: const)?$)");
  const auto is_of_node = [](const Frame& frame) {
    return frame.function.starts_with("v8::") || frame.function.starts_with("node::Start");
  };
  if (std::ranges::any_of(stack, is_of_node)) return "";  // a program of the user may be called "node", too
  for (const Frame& frame : stack) {
    if (is_interpreter(frame.file)) return "";
    if (frame.is_left || frame.file.empty() || library.is_in(frame.file) || runtime.is_in(frame.function))
      continue;
    return frame.function.empty()
               ? fmt::format("{}+{:#x}", frame.file.substr(frame.file.rfind('/') + 1), frame.offset)
               : details.replaced(details.replaced(frame.function, ""), "");
  }
  return "";
}

}  // namespace hearsay::checks
