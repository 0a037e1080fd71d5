// Parses Python tracebacks. Python prints a cause before the exception that wraps it, and links the two by a
// fixed sentence. It draws an exception group in a box of ASCII art, with a nested box for each member.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checks/evaluation/signature.hpp"
#include "checks/traces/causes.hpp"
#include "checks/traces/readers.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

using scenario::Pattern;

const Pattern& heading_of_traceback() {
  static const Pattern heading(R"(^(?:(?:  \+ )?Exception Group )?Traceback \(most recent call last\):)");
  return heading;
}

const Pattern& exception_of_python() {
  static const Pattern exception(R"(^(?:[\w.<>]+\.\w+|_*[A-Z]\w*[a-z]\w*)(?:: |$))");
  return exception;
}

std::string_view without_box(std::string_view line) {
  const bool is_boxed = line.starts_with("  |") || line.starts_with("  + ");
  return is_boxed ? line.substr(std::min<std::size_t>(4, line.size())) : line;
}

/// One exception, without its causes.
struct RaisedInPython {
  ErrorName name = {};
  std::size_t line = 0;         // The index of the line with its message.
  std::string_view first = {};  // The line of its outermost frame.
};

/// Parses the exception that begins in the first line. Output of other threads may be mixed into a traceback,
/// so the message is the first line after the frames that looks like one. Returns nothing for an exception
/// that is no error, such as `SystemExit`.
std::optional<RaisedInPython> raised_in_python(Lines lines) {
  static const Pattern frame(R"re(^  File "(?:.*/)?(.*)", line \d+, in (.*))re");
  static const Pattern runtime(R"re(File "(?:<frozen |.*/lib/python[\d.]+t?/))re");
  static const Pattern installed(R"(/(?:site|dist)-packages/)");
  static const Pattern unindented(R"(^[^ ])");
  static const Pattern on_purpose(R"(^(?:KeyboardInterrupt|SystemExit|(?:asyncio\.\S*)?CancelledError)\b)");
  RaisedInPython raised;
  std::size_t last = heading_of_traceback().is_in(lines.front()) ? 1 : 0;
  for (std::size_t i = last; i < lines.size(); ++i)
    for (const std::vector<std::string_view>& groups : frame.groups_in(lines[i])) {
      last = i;
      if (raised.first.empty()) raised.first = lines[i];
      if (!runtime.is_in(lines[i]) || installed.is_in(lines[i]))
        raised.name.frame = fmt::format("{}:{}", groups[0], groups[1]);
    }
  const Lines rest = lines.subspan(last);
  std::size_t message = exception_of_python().first_line_in(rest);
  if (message == rest.size()) message = unindented.first_line_in(rest);
  if (message == rest.size() || on_purpose.is_in(rest[message])) return {};
  raised.line = last + message;
  raised.name.reason = without_data(rest[message]);
  return raised;
}

/// Returns the lines of the first member of an exception group, without the box around them. The result is
/// empty if `lines` has no group.
std::vector<std::string_view> first_member_of_group(Lines lines) {
  std::vector<std::string_view> member;
  bool has_begun = false;
  for (const std::string_view line : lines) {
    if (has_begun && line.starts_with("    +--")) break;
    if (has_begun && line.starts_with("    ")) member.push_back(without_box(line.substr(2)));
    has_begun |= line.starts_with("  +-+");
  }
  return member;
}

/// Returns the index at which the last exception in `lines` begins. An exception that was never raised has no
/// traceback, so the last traceback may belong to an earlier exception.
std::size_t last_exception_of_python(Lines lines) {
  static const Pattern error(R"(^[\w.]*(?:Error|Exception|ExceptionGroup)(?:: |$))");
  const std::size_t traceback = heading_of_traceback().last_line_in(lines);
  if (traceback == lines.size()) return exception_of_python().last_line_in(lines);
  const std::optional<RaisedInPython> raised = raised_in_python(lines.subspan(traceback));
  const std::size_t later = error.last_line_in(lines);
  const bool is_own = raised && later < lines.size() && later > traceback + raised->line;
  return is_own ? later : traceback;
}

/// Returns the index of the sentence that links the exception after `lines` to its cause, or `lines.size()`
/// if there is none.
std::size_t link_of_python(Lines lines) {
  static const Pattern link(
      R"(^(?:The above exception was the direct|During handling of the above exception))");
  const std::size_t traceback = heading_of_traceback().last_line_in(lines);
  const Lines since = traceback < lines.size() ? lines.subspan(traceback) : lines;
  return lines.size() - since.size() + link.last_line_in(since);
}

}  // namespace

/// The frames of a traceback begin where the exception was caught. So an exception is uncaught if its frames
/// begin at the top level of the program, or of a `multiprocessing` process. For `python -m`, the top level
/// is in runpy.
MaybeTrace trace_of_python(Lines lines) {
  static const Pattern top(R"(, in (?:<module>|_run_module_as_main|_bootstrap)$)");
  std::size_t first = heading_of_traceback().last_line_in(lines);
  if (first == lines.size()) return {};
  std::vector<std::string_view> bare(lines.size());
  std::ranges::transform(lines, bare.begin(), without_box);
  lines = bare;
  std::optional<RaisedInPython> raised = raised_in_python(lines.subspan(first));
  if (!raised) return {};
  const bool is_of_thread = raised->first.ends_with(", in _bootstrap_inner");
  Trace trace = {first, "", "", 1, !is_of_thread && !top.is_in(raised->first), is_of_thread};
  bool is_in_group = false;
  while (raised) {
    trace.chain.push_back(raised->name);
    if (!is_in_group) trace.first_line = first;
    if (std::vector<std::string_view> member = first_member_of_group(lines.subspan(first)); !member.empty()) {
      bare = std::move(member);
      lines = bare;
      is_in_group = true;
    } else if (const std::size_t link = link_of_python(lines.first(first)); link < first) {
      lines = lines.first(link);
    } else {
      break;
    }
    first = last_exception_of_python(lines);
    if (first == lines.size()) break;
    raised = raised_in_python(lines.subspan(first));
  }
  return named_by_chain(std::move(trace));
}

}  // namespace hearsay::checks
