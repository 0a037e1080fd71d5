#include "checks/traces/readers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "base/text.hpp"
#include "checks/judging/signature.hpp"
#include "checks/traces/causes.hpp"
#include "checks/traces/frames.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

using scenario::Pattern;

/// The first name that `own_function` finds in a line.
std::string first_own_function(Lines lines, std::string_view (*own_function)(std::string_view)) {
  for (const std::string_view line : lines)
    if (const std::string_view name = own_function(line); !name.empty()) return std::string(name);
  return "";
}

/// A deferred function runs on top of the stack that has panicked. So the frames after each call of `panic`
/// are those of an earlier panic. The lines begin inside of the stack.
std::vector<ErrorName> panics_of_go(const std::string& reason, Lines lines) {
  static const Pattern goroutine(R"(^goroutine \d+ )");
  std::vector<ErrorName> chain = {{reason, first_own_function(lines, own_function_of_go)}};
  lines = lines.first(goroutine.first_line_in(lines));
  for (std::size_t i = 1; i < lines.size(); ++i)
    if (lines[i].starts_with("panic("))
      chain.push_back({reason, first_own_function(lines.subspan(i), own_function_of_go)});
  return chain;
}

/// Without debug information, the frame of the panic may be missing, since the compiler has inlined it. The
/// file tells such functions apart, and the line stands in if the backtrace names none.
std::string frame_of_rust(Lines lines, std::string_view file, std::string_view line) {
  static const Pattern frame(R"(^ +\d+: +(?:0x[[:xdigit:]]+ - )?(.+?)(?:::h[[:xdigit:]]{16})?$)");
  static const Pattern runtime(R"(^(?:<+(?:&|dyn )*)?(?:__|rust_|(?:std|core|alloc|backtrace)::|unknown>))");
  static const Pattern id_of_crate(R"(\b\[[[:xdigit:]]{8,16}\])");
  static const Pattern source(R"(^ +at \S)");
  for (std::size_t i = 0; i < lines.size() && !lines[i].starts_with("thread '"); ++i) {
    std::string function = id_of_crate.replaced(frame.first_in(lines[i]), "");
    if (function.empty() || runtime.is_in(function)) continue;
    if (i + 1 < lines.size() && source.is_in(lines[i + 1])) return function;
    if (function == "main" || function.ends_with("::main")) break;
    return fmt::format("{} at {}", function, file);
  }
  return fmt::format("{}:{}", file, line);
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

std::string_view own_function_of_node(std::string_view line) {
  static const Pattern frame(R"(^\s+at (?:async |new )?(?:(?:\S+\.)?([^\s.<]+) .*\(|.*/([^/]+):\d+:\d+\)?))");
  static const Pattern runtime(R"([ (]node:|\(<anonymous>\))");
  return runtime.is_in(line) ? "" : frame.first_in(line);
}

/// The lines of the error that begins in the first line, and is indented so far.
Lines error_of_node(Lines lines, std::size_t indent) {
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::size_t own = lines[i].find_first_not_of(' ');
    if (own == std::string_view::npos) continue;
    const std::string_view text = lines[i].substr(own);
    const bool is_closed =
        own > 0 && own <= indent && (text == "}" || text == "}," || text == "]" || text == "],");
    const bool is_followed = i == 0 ? indent > 0 && text.ends_with("],")
                                    : own == indent + 4 && text.starts_with("at ") && text.ends_with(',');
    if (is_closed || is_followed) return lines.first(i + 1);
  }
  return lines;
}

/// An error has its cause among its properties, which are indented by two more blanks. Of a group, the first
/// member counts. A cause that is only a text adds to the message, and other values are data.
std::vector<ErrorName> errors_of_node(Lines lines) {
  static const Pattern link(
      R"(^( +)(?:(?:\[?cause\]?|\[suppressed\]): (?:<ref \*\d+> )?(.*)|\[errors\]: \[$))");
  static const Pattern text(R"(^['"`](.*)['"`],?$)");
  static const Pattern without_stack(R"(^\[(\w+.*: .*)\](?:,| \{.*)?$)");
  static const Pattern frame(R"(^ +at )");
  std::vector<ErrorName> chain = {
      {without_data(lines.front()), first_own_function(lines, own_function_of_node)}};
  std::size_t indent = 0;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const std::vector<std::vector<std::string_view>> links = link.groups_in(lines[i]);
    if (links.empty() || links[0][0].size() != indent + 2) continue;
    std::string_view heading = links[0][1];
    indent += 2;
    if (heading.empty()) {
      while (i + 1 < lines.size() && !lines[++i].starts_with("    ")) {
      }
      heading = trimmed(lines[i]);
      indent += 2;
    }
    lines = error_of_node(lines.subspan(i), indent);
    i = 0;
    if (const std::string_view words = text.first_in(heading); !words.empty()) {
      chain.push_back({fmt::format("{}: {}", chain.back().reason, without_data(words)), ""});
      break;
    }
    if (const std::string_view bare = without_stack.first_in(heading); !bare.empty())
      heading = bare;
    else if (heading.starts_with('{') || heading.starts_with('[') ||
             frame.first_line_in(lines) == lines.size())
      break;
    chain.push_back({without_data(heading), first_own_function(lines, own_function_of_node)});
  }
  return chain;
}

/// Since Ruby 3.4, a frame names its class. A method that is written in C has the file of its caller.
std::string own_frame_of_ruby(Lines lines) {
  static const Pattern frame(R"(^(?:\tfrom )?(?:\S*/)?(\S+?):\d+:in [`'](.+?)'(?:: |$))");
  static const Pattern runtime(
      R"(^(?:\tfrom )?(?:<internal:|\S*/lib/ruby/\d|\S+:\d+:in '(?:Array|BasicObject|Class|Comparable|Dir|Enumerable|)"
      R"(Enumerator|File|Float|Hash|IO|Integer|Kernel|Marshal|Module|Numeric|Range|Regexp|Set|String|Struct|Symbol|)"
      R"(Thread|Thread::\w+|Time|(?:Basic|IP|TCP|UDP|UNIX)?Socket|TCPServer)[#.]))");
  for (const std::string_view line : lines)
    for (const std::vector<std::string_view>& groups : frame.groups_in(line))
      if (!runtime.is_in(line)) return fmt::format("{}:{}", groups[0], groups[1]);
  return "";
}

}  // namespace

/// A trace may have several panics. The first one is the cause, and only it is not indented.
MaybeTrace trace_of_go(Lines lines) {
  static const Pattern panic(R"(^(?:panic: |fatal error: |SIG[A-Z]+: \w))");
  static const Pattern goroutine(R"(^goroutine \d+ )");
  static const Pattern remark(R"( \[recovered.*\]$)");
  const std::size_t first = panic.last_line_in(lines);
  if (first == lines.size()) return {};
  const bool is_panic = lines[first].starts_with("panic: ");
  Lines stack = lines.subspan(first + goroutine.first_line_in(lines.subspan(first)));
  if (stack.empty() && !is_panic) return {};
  if (!stack.empty()) stack = stack.subspan(1);
  std::vector<ErrorName> chain = panics_of_go(without_data(remark.replaced(lines[first], "")), stack);
  if (!is_panic) chain.resize(1);
  const bool is_caught = !stack.empty() && stack.front().starts_with("runtime/debug.Stack(");
  return named_by_cause({first, "", "", 2, is_caught, false, std::move(chain)});
}

/// The stack has the frames of the handler first, and then the panic. Its heading may have addresses and
/// labels.
MaybeTrace recovered_trace_of_go(Lines lines) {
  static const Pattern message(R"((?i)panic(?: serving \S+|ked| recovered)?:? *(.*))");
  static const Pattern goroutine(R"(goroutine \d+ (?:\w+=\S+ )*\[running\b)");
  static const Pattern panic(R"(^panic\()");
  const std::size_t stack = goroutine.first_line_in(lines);
  const std::size_t thrown = panic.first_line_in(lines);
  if (thrown == lines.size() || thrown <= stack + 1) return {};
  const std::string_view words = trimmed(message.first_in(lines.front()));
  const std::string reason = words.empty() ? "panic" : "panic: " + without_data(words);
  return named_by_cause({0, "", "", 2, true, false, panics_of_go(reason, lines.subspan(thrown))});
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
           .status = kStatusOfRust}};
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
  return named_by_cause({first, "", "", 1, false, false, errors_of_node(lines.subspan(first))});
}

/// Each cause follows its wrapper, and one that was never raised has no place. Ruby also calls the exception
/// of any `rescue` a cause. So a timeout or a signal, which a correct program expects, is no name by itself.
MaybeTrace trace_of_ruby(Lines lines) {
  static const Pattern uncaught(R"(^(?:\S*/)?(\S+?):\d+:in [`'](.+?)': (.*) \(([\w:]+)\)$)");
  static const Pattern unraised(R"(^\S+\.rb: (.*) \(([A-Z][\w:]*)\)$)");
  static const Pattern expected(R"(^[\w:]*(?:Wait(?:Read|Writ)able|Timeout\w*|Interrupt|SignalException):)");
  const std::size_t first = uncaught.last_line_in(lines);
  if (first == lines.size()) return {};
  Trace trace = {first, "", "", 1};
  const auto add = [&](Lines own) {
    const std::vector<std::string_view> groups = uncaught.groups_in(own.front()).front();
    const std::string reason = without_data(fmt::format("{}: {}", groups[3], groups[2]));
    trace.chain.push_back({reason, fmt::format("{}:{}", groups[0], groups[1])});
    if (std::string frame = own_frame_of_ruby(own); !frame.empty())
      trace.chain.push_back({reason, std::move(frame)});
  };
  add(lines.subspan(first));
  for (const std::string_view line : lines.subspan(first))
    for (const std::vector<std::string_view>& groups : unraised.groups_in(line))
      trace.chain.push_back({without_data(fmt::format("{}: {}", groups[1], groups[0])), ""});
  const std::size_t outer = uncaught.last_line_in(lines.first(first));
  if (outer == first || lines[outer] == lines[first] || !expected.is_in(trace.chain.front().reason))
    return named_by_cause(std::move(trace));
  const std::vector<ErrorName> causes = std::exchange(trace.chain, {});
  add(lines.subspan(outer, first - outer));
  const std::size_t of_handler = trace.chain.size() - 1;
  trace.chain.append_range(causes);
  return named_by_cause(std::move(trace), of_handler);
}

}  // namespace hearsay::checks
