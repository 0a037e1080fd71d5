#include "checks/traces/trace.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "checks/traces/prefix.hpp"
#include "checks/traces/readers.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

using scenario::Pattern;

constexpr std::string_view kThreadOfRuby = "terminated with exception (report_on_exception is true)";

constexpr std::array kTraceReaders = {trace_of_go,     trace_of_rust, trace_of_java, trace_of_dotnet,
                                      trace_of_python, trace_of_node, trace_of_ruby};

/// Cuts `lines` off before a second, unrelated Python traceback. Python links the tracebacks of one chain by
/// a fixed sentence, so one without that sentence belongs to another exception.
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

/// Returns the possible log prefixes: the text before a line that the parsers recognize as a part of a trace.
/// Such text counts as a prefix only if a nearby line also has it, and continues like a trace. Otherwise the
/// program has merely logged these words. The shortest prefix comes first, since a longer one may include the
/// indentation with which a wrapper quotes a panic.
std::vector<std::string_view> prefixes_of_traces(Lines lines) {
  constexpr std::size_t kNear = 3;
  static const Pattern heading(
      R"(^(.+?)(?:panic: |fatal error: |SIG[A-Z]+: |goroutine \d+ (?:\[|gp=)|thread '.*panicked at|Exception in thread "|)"
      R"(Unhandled exception\. |(?:  \+ Exception Group )?Traceback \(most|Node\.js v\d)|^(.*\s)\S+:\d+:in [`'].*\)$)");
  static const Pattern continuation(R"(^(?:\s|$|goroutine |\[signal |note: |stack backtrace:|\S+\.rb: ))");
  std::vector<std::string_view> prefixes;
  for (std::size_t i = lines.size(); i-- > 0;) {
    const std::string_view prefix = heading.first_in(lines[i]);
    const auto is_same = [&](std::string_view other) { return after_prefix(prefix, other) == ""; };
    if (prefix.empty() || std::ranges::any_of(prefixes, is_same)) continue;
    const Lines near = lines.first(std::min(i + 1 + kNear, lines.size())).subspan(i - std::min(i, kNear));
    if (std::ranges::any_of(near, [&](std::string_view line) {
          const std::optional<std::string_view> rest = after_prefix(line, prefix);
          return rest && continuation.is_in(*rest);
        }))
      prefixes.push_back(prefix);
  }
  std::ranges::stable_sort(prefixes, {}, [](std::string_view prefix) { return prefix.size(); });
  return prefixes;
}

/// Returns the traces that `read` finds in `lines`. If it finds none, it tries again with each possible
/// prefix removed.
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

/// A caught trace does not end the search, since another thread may log an exception while the program is
/// exiting.
std::vector<Trace> uncaught_traces_in(Lines lines) {
  return behind_any_prefix(lines, [](Lines bare) {
    std::vector<Trace> traces;
    for (const auto read : kTraceReaders) {
      MaybeTrace trace = read(bare);
      while (trace && trace->is_caught) trace = read(bare.first(trace->first_line));
      if (trace && !trace->is_caught) traces.push_back(*std::move(trace));
    }
    return traces;
  });
}

/// This runs on every log line, so cheap substring tests come before the pattern. A counter such as
/// "panics=0" does not match.
bool begins_panic(std::string_view line) {
  static const Pattern word(R"((?i)(?:^|[^_a-z])panic(?:ked)?(?:$|[^_=a-z]))");
  if ((line.contains("panic") || line.contains("Panic") || line.contains("PANIC")) && word.is_in(line))
    return true;
  return line.contains("xception") &&
         (line.contains("Exception in thread ") || line.contains("Task exception was never retrieved") ||
          line.contains("Exception occurred during processing of request") || line.contains(kThreadOfRuby));
}

/// Ignores the connection errors in handlers of Python's socketserver. They mean that a peer hung up, which
/// is no bug of the program.
std::vector<Trace> survived_traces_in(Lines lines) {
  return behind_any_prefix(lines, [](Lines bare) {
    static const Pattern of_stack(R"(^(?:\s|goroutine \d+ (?:\[|gp=)|\S+\(.*\)$))");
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
          const std::string& outermost = trace->chain.empty() ? trace->reason : trace->chain.front().reason;
          if (!is_of_request || !hung_up.is_in(outermost)) traces.push_back(*std::move(trace));
          break;
        }
      heading = next;
    }
    return traces;
  });
}

}  // namespace hearsay::checks
