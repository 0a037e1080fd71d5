#include "checks/judging/old_signature.hpp"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "checks/judging/signature.hpp"
#include "checks/traces/crash_report.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

/// Release 0.5 named a crash by the first line that looks like an error. This is empty if there is none.
std::string old_mark_of_crash(std::span<const std::string_view> lines) {
  static const std::array patterns = {
      scenario::Pattern(
          R"(is not true|Guru Meditation|[Aa]ssertion\b.*\S.*fail|[Aa]ssertion failed:|^panic: |^fatal error: |panicked at)"),
      scenario::Pattern(R"(^(?:\S.*)?\b\w*(?:Error|Exception)\b)")};
  for (const scenario::Pattern& pattern : patterns)
    for (const std::string_view line : lines)
      if (pattern.is_in(line)) return old_mark_of_line(line);
  static const scenario::Pattern giving_up(R"((?i)\b(?:fatal|unrecoverable)\b)");
  for (const std::string_view line : lines)
    if (const std::string_view own = line.substr(0, line.find('"')); giving_up.is_in(own))
      return old_mark_of_line(own);  // without the data that it quotes
  return "";
}

/// Release 0.6 took any trace for the cause, also one that was caught. It saw none behind a prefix.
std::string signature_in_06(const metrics::Finding& crash, const ProcessExit& exit, Lines lines) {
  const auto named = [&](const std::string& mark, const std::optional<std::string>& frame) {
    return signature_of({.kind = crash.kind, .mark = mark, .frame = frame});
  };
  if (may_have_trace(exit))
    for (const Trace& trace : plain_traces_in(lines))
      if (trace.old_frame) return named(trace.reason, trace.old_frame);
  std::vector<std::string_view> seen(lines.begin(), lines.end());
  std::erase_if(seen, [](std::string_view line) {
    return !line.starts_with("terminate") && line.find("terminate called after") != std::string_view::npos;
  });
  const std::optional<CrashReport> report = report_without_trace(exit, seen);
  return named(report ? report->reason : exit.words, {});
}

}  // namespace

std::string old_signature_of(const metrics::Finding& finding) {
  return stem_of(
      {.kind = finding.kind, .metric = finding.metric, .mark = finding.old_mark.value_or(finding.mark)});
}

std::string old_mark_of_line(std::string_view line) {
  constexpr std::size_t kMaxRead = 1'000;
  constexpr std::size_t kMaxKept = 120;
  static const scenario::Pattern folders(R"((?:/[^\s/"':]+)+/)");
  static const scenario::Pattern numbers(R"(0x[[:xdigit:]]+|\b[[:xdigit:]]{8,}(?:-[[:xdigit:]]{4,})*\b|\d+)");
  static const scenario::Pattern lists(R"(#(?:[-+.,:@/ ]*#)+)");
  static const scenario::Pattern blanks(R"([^\x21-\x7e]+)");
  static const scenario::Pattern stamp(
      R"(^(?:(?:\S*#\S*|[^\w\s]+|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun) )+)");
  std::string text(line.substr(0, kMaxRead));
  for (const auto& [pattern, by] : {std::pair(&folders, ""), {&numbers, "#"}, {&blanks, " "}, {&lists, "#"}})
    text = pattern->replaced(text, by);
  const std::string_view whole = trimmed(text);
  std::size_t begin = 0;
  for (const std::string_view words : stamp.all_in(whole)) begin = words.size();
  // A word with a number may also be the place of an assertion, such as "cluster.c:#".
  static const scenario::Pattern place(R"(\S*[A-Za-z]{3}\S*#)");
  for (const std::string_view first : place.all_in(whole.substr(0, begin)))
    begin = std::min(begin, static_cast<std::size_t>(first.data() - whole.data()));
  return std::string(trimmed(whole.substr(begin, kMaxKept)));
}

/// An older release may have seen only the end of a script, and may have missed a trace that a stall cut.
void add_old_signatures(metrics::Finding& crash, Lines log, Lines burst) {
  const ProcessExit& exit = crash.exit.value();
  const std::string mark = exit.by == ProcessExit::Cause::hang ? exit.words : old_mark_of_crash(burst);
  crash.old_mark = mark.empty() ? exit.words : mark;
  crash.old_signatures = {signature_in_06(crash, exit, log)};
  if (exit.output) crash.old_signatures.insert(signature_in_06(crash, exit, exit.output->lines()));
  if (!exit.is_panic || !exit.status_of_script || !plain_traces_in(log).empty()) return;
  const ProcessExit script = ProcessExit::of_wait(W_EXITCODE(*exit.status_of_script, 0));
  crash.old_signatures.insert(signature_in_06(crash, script, log));
}

bool may_have_had(const metrics::Finding& crash, const std::string& signature) {
  return crash.exit && crash.exit->by == ProcessExit::Cause::signal && crash.exit->stack.empty() &&
         std::ranges::any_of(crash.old_signatures,
                             [&](const std::string& stem) { return signature.starts_with(stem + " in "); });
}

void add_old_frame(metrics::Finding& crash, const std::string& frame) {
  for (const std::string& stem : std::set(crash.old_signatures))
    if (!frame.empty()) crash.old_signatures.insert(fmt::format("{} in {}", stem, frame));
}

}  // namespace hearsay::checks
