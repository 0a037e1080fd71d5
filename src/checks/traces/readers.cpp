#include "checks/traces/readers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <ranges>
#include <utility>

#include "base/text.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/traces/causes.hpp"
#include "checks/traces/frames.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

using scenario::Pattern;

/// Returns the first function name that `own_function` finds in any of `lines`, or "".
std::string first_own_function(Lines lines, std::string_view (*own_function)(std::string_view)) {
  for (const std::string_view line : lines)
    if (const std::string_view name = own_function(line); !name.empty()) return std::string(name);
  return "";
}

/// Returns the chain of panics in a Go stack, the latest first. A deferred function runs on top of the stack
/// that panicked, so the frames after each call of `panic` belong to an earlier panic. `lines` begins inside
/// the stack. `reasons` has the messages, the earliest first; Go prints a panic that is raised again only
/// once.
std::vector<ErrorName> panics_of_go(const std::vector<std::string>& reasons, Lines lines) {
  static const Pattern goroutine(R"(^goroutine \d+ )");
  std::vector<ErrorName> chain = {{reasons.back(), first_own_function(lines, own_function_of_go)}};
  lines = lines.first(goroutine.first_line_in(lines));
  for (std::size_t i = 1; i < lines.size(); ++i)
    if (lines[i].starts_with("panic("))
      chain.push_back({reasons.front(), first_own_function(lines.subspan(i), own_function_of_go)});
  if (chain.size() == 1 && reasons.size() > 1) chain.push_back({reasons.front(), ""});
  for (std::size_t i = 1; i + 1 < std::min(chain.size(), reasons.size()); ++i)
    chain[i].reason = reasons[reasons.size() - 1 - i];
  return chain;
}

/// Returns the innermost function of the user's code in a Rust backtrace. `file` and `line` are the location
/// of the panic. Without debug information, the function that panicked may be missing because it was inlined,
/// so the file is appended to tell such cases apart. If the backtrace names no function, the result is the
/// location.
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

/// Returns the function in a .NET frame that has a line number. That selects the user's code, since libraries
/// ship without debug symbols.
std::string_view function_with_line_of_dotnet(std::string_view line) {
  return !line.contains(":line ") ? "" : own_function_of_dotnet(line);
}

/// Removes the compiler-generated parts of a .NET method name. The compiler numbers lambdas, local functions
/// and state machines, and any edit changes those numbers. For example, "Ring.<>c.<<Merge>b__4_2>d.MoveNext"
/// becomes "Ring.Merge".
std::string without_generated_names(std::string_view method) {
  static const Pattern nested(R"(>g__|\+)");
  static const Pattern generated(R"(<>c[\w`]*\.|>b__[\d_]+|\|[\d_]+|>d[\d_`]*\.MoveNext|\[.*\]|[<>$])");
  return generated.replaced(nested.replaced(method, "."), "");
}

std::string own_frame_of_dotnet(Lines lines) {
  const std::string with_line = first_own_function(lines, function_with_line_of_dotnet);
  return without_generated_names(with_line.empty() ? first_own_function(lines, own_function_of_dotnet)
                                                   : with_line);
}

std::string_view own_function_of_node(std::string_view line) {
  static const Pattern frame(R"(^\s+at (?:async |new )?(?:(?:\S+\.)?([^\s.<]+) .*\(|.*/([^/]+):\d+:\d+\)?))");
  static const Pattern runtime(R"([ (]node:|\(<anonymous>\))");
  return runtime.is_in(line) ? "" : frame.first_in(line);
}

/// Returns the lines of the Node.js error that begins in the first line, and is indented by `indent` spaces.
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

/// Splits a Node.js `AggregateError` into the lines of each member. `lines` begins after the opening bracket,
/// and members are indented by `indent` spaces.
std::vector<Lines> members_of_node(Lines lines, std::size_t indent) {
  std::vector<Lines> members;
  bool may_begin = true;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::size_t own = lines[i].find_first_not_of(' ');
    if (own == 0 || own == std::string_view::npos) continue;  // This line is other output, or empty.
    if (own < indent) break;
    if (own == indent && may_begin) {
      if (!members.empty()) members.back() = members.back().first(members.back().size() - (lines.size() - i));
      members.push_back(lines.subspan(i));
    }
    may_begin = lines[i].ends_with(',');
  }
  return members;
}

/// Appends to `chain` the errors that its last error wraps. Node.js prints the cause or the members of an
/// error among its properties, indented by two more spaces. A cause may also be a plain string. Any other
/// value is data, and is skipped.
void add_causes_of_node(Lines lines, std::size_t indent, std::vector<ErrorName>& chain) {
  static const Pattern link(
      R"(^( +)(?:(?:\[?cause\]?|\[suppressed\]): (?:<ref \*\d+> )?(.*)|\[errors\]: \[$))");
  static const Pattern text(R"(^['"`](.*)['"`],?$)");
  static const Pattern without_stack(R"(^\[(\w+.*: .*)\](?:,| \{.*)?$)");
  static const Pattern frame(R"(^ +at )");
  const auto linked = std::find_if(lines.begin() + 1, lines.end(), [&](std::string_view line) {
    return line.find_first_not_of(' ') == indent + 2 && link.is_in(line);
  });
  if (linked == lines.end()) return;
  const Lines rest(linked, lines.end());
  const std::string_view cause = link.groups_in(*linked)[0][1];
  const std::size_t inner = indent + (cause.empty() ? 4 : 2);
  const std::size_t wrapper = chain.size() - 1;
  const std::string of_wrapper = first_own_function(Lines(lines.begin(), linked), own_function_of_node);
  for (const Lines each :
       cause.empty() ? members_of_node(rest.subspan(1), inner) : std::vector<Lines>{rest}) {
    const Lines own = error_of_node(each, inner);
    const std::string_view heading = cause.empty() ? trimmed(own.front()) : cause;
    std::string_view words = text.first_in(heading);
    const bool is_text = !words.empty();
    if (!is_text) words = without_stack.first_in(heading);
    if (words.empty() &&
        (heading.starts_with('{') || heading.starts_with('[') || frame.first_line_in(own) == own.size()))
      continue;
    chain[wrapper].frame = of_wrapper;
    // `named_by_chain` takes each error to wrap the next one. The previous member of an `AggregateError` does
    // not wrap this one, so if it has no frame, it gets that of the real wrapper.
    if (chain.back().frame.empty()) chain.back().frame = of_wrapper;
    chain.push_back({without_data(words.empty() ? heading : words),
                     is_text ? "" : first_own_function(own, own_function_of_node)});
    if (!is_text) add_causes_of_node(own, inner, chain);
  }
}

std::vector<ErrorName> errors_of_node(Lines lines) {
  std::vector<ErrorName> chain = {
      {without_data(lines.front()), first_own_function(lines, own_function_of_node)}};
  add_causes_of_node(lines, 0, chain);
  return chain;
}

/// Returns the innermost frame of the user's code in a Ruby trace. A method that is written in C shows the
/// file of its caller, so it is recognized by its class, which frames name since Ruby 3.4.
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

/// A trace may list several panics. The first one is the root cause, and is the only one that is not
/// indented.
MaybeTrace trace_of_go(Lines lines) {
  static const Pattern panic(R"(^(?:panic: |fatal error: |SIG[A-Z]+: \w))");
  static const Pattern goroutine(R"(^goroutine \d+ )");
  static const Pattern again(R"(^\s+(panic: .*))");
  static const Pattern remark(R"( \[recovered.*\]$)");
  const std::size_t first = panic.last_line_in(lines);
  if (first == lines.size()) return {};
  const bool is_panic = lines[first].starts_with("panic: ");
  Lines stack = lines.subspan(first + goroutine.first_line_in(lines.subspan(first)));
  if (stack.empty() && !is_panic) return {};
  if (!stack.empty()) stack = stack.subspan(1);
  std::vector<std::string> reasons = {without_data(remark.replaced(lines[first], ""))};
  for (const std::string_view line : lines.subspan(first, goroutine.first_line_in(lines.subspan(first))))
    if (const std::string_view later = again.first_in(line); is_panic && !later.empty())
      reasons.push_back(without_data(remark.replaced(later, "")));
  std::vector<ErrorName> chain = panics_of_go(reasons, stack);
  if (!is_panic) chain.resize(1);
  const ErrorName earlier = {reasons.front(), chain.front().frame};
  const bool is_caught = !stack.empty() && stack.front().starts_with("runtime/debug.Stack(");
  return named_by_chain({first, "", "", 2, is_caught, false, std::move(chain)}, {earlier});
}

/// The stack has the frames of the recovering handler first, and then those of the panic. The heading may
/// include addresses and labels, and has the message of only the last panic.
MaybeTrace recovered_trace_of_go(Lines lines) {
  static const Pattern message(R"((?i)panic(?: serving \S+|ked| recovered)?:? *(.*))");
  static const Pattern goroutine(R"(goroutine \d+ (?:\w+=\S+ )*\[running\b)");
  static const Pattern panic(R"(^panic\()");
  const std::size_t stack = goroutine.first_line_in(lines);
  const std::size_t thrown = panic.first_line_in(lines);
  if (thrown == lines.size() || thrown <= stack + 1) return {};
  const std::string_view words = trimmed(message.first_in(lines.front()));
  const std::string reason = words.empty() ? "panic" : "panic: " + without_data(words);
  std::vector<ErrorName> chain = panics_of_go({reason}, lines.subspan(thrown));
  for (std::size_t i = 1; i < chain.size(); ++i)
    chain[i].reason = chain[i].frame == chain.front().frame ? reason : "panic";
  return named_by_chain({0, "", "", 2, true, false, std::move(chain)});
}

/// Uses the first panic, since a later one often comes from a thread that only waited for the first.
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

/// Java prints each cause after the exception that wraps it.
MaybeTrace trace_of_java(Lines lines) {
  static const Pattern uncaught(R"(^Exception in thread ".*?" (.*))");
  static const Pattern cause(R"(^Caused by: (.*))");
  const std::size_t first = uncaught.last_line_in(lines);
  if (first == lines.size()) return {};
  Trace trace = {first, "", "", 1};
  for (Lines rest = lines.subspan(first); !rest.empty();) {
    const Lines own = rest.first(1 + cause.first_line_in(rest.subspan(1)));
    trace.chain.push_back({without_data((trace.chain.empty() ? uncaught : cause).first_in(own.front())),
                           first_own_function(own, own_function_of_java)});
    rest = rest.subspan(own.size());
  }
  const ErrorName earlier = {trace.chain.back().reason,
                             first_own_function(lines.subspan(first), own_function_of_java)};
  return named_by_chain(std::move(trace), {earlier});
}

/// .NET prints all messages first, from the outermost exception inwards, and then their stacks in reverse
/// order. Of an aggregate exception, only the first member counts.
MaybeTrace trace_of_dotnet(Lines lines) {
  static const Pattern unhandled(R"(^Unhandled exception\. (.+))");
  static const Pattern inner(R"(^ ---> (.+))");
  static const Pattern stack(R"(^\s+(?:at \S+\(|--- End of inner))");
  static const Pattern end_of_inner(R"(^\s+--- End of inner)");
  const std::size_t first = unhandled.last_line_in(lines);
  if (first == lines.size()) return {};
  lines = lines.subspan(first);
  Trace trace = {first, "", "", 128 + SIGABRT};
  trace.chain.push_back({without_data(unhandled.first_in(lines.front())), ""});
  for (const std::string_view line : lines.first(stack.first_line_in(lines)))
    if (inner.is_in(line)) trace.chain.push_back({without_data(inner.first_in(line)), ""});
  const ErrorName earlier = {trace.chain.back().reason, own_frame_of_dotnet(lines)};
  for (ErrorName& error : std::views::reverse(trace.chain)) {
    const std::size_t end = end_of_inner.first_line_in(lines);
    error.frame = own_frame_of_dotnet(lines.first(end));
    lines = lines.subspan(std::min(end + 1, lines.size()));
  }
  return named_by_chain(std::move(trace), {earlier});
}

/// Node.js ends the report of an uncaught exception with a line that has its version.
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
  // The thrown value is not named like an error, so it is found after the caret line.
  if (first == end || is_earlier) first = arrow + 1;
  while (first < end && trimmed(lines[first]).empty()) ++first;
  if (first >= end) return {};
  lines = lines.subspan(first);
  const ErrorName earlier = {without_data(lines.front()), first_own_function(lines, own_function_of_node)};
  return named_by_chain({first, "", "", 1, false, false, errors_of_node(lines)}, {earlier});
}

/// Ruby prints each cause after the stack of the exception that wraps it. A cause that was never raised has
/// no source location. A few other lines may lie between the two, such as a highlighted source excerpt.
MaybeTrace trace_of_ruby(Lines lines) {
  static const Pattern uncaught(R"(^(?:\S*/)?(\S+?):\d+:in [`'](.+?)': (.*) \(([\w:]+)\)$)");
  static const Pattern unraised(R"(^\S+\.rb: (.*) \(([A-Z][\w:]*)\)$)");
  static const Pattern caller(R"(^\tfrom )");
  constexpr std::size_t kNear = 6;
  Trace trace = {uncaught.last_line_in(lines), "", "", 1};
  if (trace.first_line == lines.size()) return {};
  std::vector<ErrorName> earlier;
  for (Lines own = lines.subspan(trace.first_line);;) {
    const std::vector<std::string_view> groups = uncaught.groups_in(own.front()).front();
    earlier.push_back({without_data(fmt::format("{}: {}", groups[3], groups[2])),
                       fmt::format("{}:{}", groups[0], groups[1])});
    const std::string frame = own_frame_of_ruby(own);
    trace.chain.insert(trace.chain.begin(),
                       {earlier.back().reason, frame.empty() ? earlier.back().frame : frame});
    const std::size_t outer = uncaught.last_line_in(lines.first(trace.first_line));
    if (outer == trace.first_line || lines[outer] == own.front()) break;
    own = lines.subspan(outer, trace.first_line - outer);
    if (own.size() > kNear && caller.first_line_in(own.last(kNear)) == kNear) break;
    trace.first_line = outer;
  }
  for (const std::string_view line : lines.subspan(uncaught.last_line_in(lines)))
    for (const std::vector<std::string_view>& groups : unraised.groups_in(line))
      trace.chain.push_back({without_data(fmt::format("{}: {}", groups[1], groups[0])), ""});
  return named_by_chain(std::move(trace), earlier);
}

}  // namespace hearsay::checks
