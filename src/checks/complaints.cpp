#include "checks/complaints.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/judging/judge.hpp"
#include "checks/judging/signature.hpp"
#include "checks/traces/printed.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

/// Python begins a trace with a heading. Others print the reason, and then the stack.
bool begins_traceback(std::string_view line) { return line.contains("Traceback (most recent"); }

bool is_frame(std::string_view line) {
  static const scenario::Pattern frame(R"(^\s|\.[a-z]{1,5}(:|", line )\d)");
  return frame.is_in(line);
}

/// The reason may follow the frames. Later lines are about something else.
std::vector<std::string> until_end_of_trace(std::vector<std::string> lines) {
  const auto frame = std::ranges::find_if(lines.rbegin(), lines.rend(), is_frame);
  if (frame != lines.rbegin()) lines.erase(std::next(frame.base()), lines.end());
  return lines;
}

bool is_error(std::string_view line) {
  static const scenario::Pattern error(
      R"((?i)err(or)?\b|exception|fatal|fail|invalid|cannot|can't|could not|dropp)");
  static const scenario::Pattern none(R"(\w+"?(?:=|: ?)(?:0|nil|<nil>|null|None)(?:$|[^.\w])|\b0 \w+)");
  return error.is_in(line) && error.is_in(none.replaced(line, " "));
}

}  // namespace

bool Complaints::Printed::has_frames() const { return std::ranges::any_of(lines, is_frame); }

void Complaints::observe(const history::HistoryEvent& record) {
  constexpr std::size_t kMaxLines = 100;
  constexpr std::size_t kMaxBytes = 1'000;
  static const scenario::Pattern stack(R"(^\s+at \S|^goroutine \d+ \[)");
  const auto* const line = std::get_if<history::LogLine>(&record);
  if (line == nullptr) return;
  const std::string_view text = line->text.substr(0, kMaxBytes);
  const Tick at = history_.has_begun() ? line->at : kEver;
  Said& said = said_[line->node];
  if (said.open != nullptr && (said.open->at == kEver) == (at == kEver) &&
      std::abs(line->at - said.opened) < 100 * kMillisecond) {
    if (said.open->lines.size() < kMaxLines) said.open->lines.emplace_back(text);
    return;
  }
  said.open = nullptr;
  const bool is_uncaught = begins_panic(text);
  const bool follows_reason = stack.is_in(text);
  // What a program catches while it starts is seldom the cause of a later failure.
  if (Printed& trace = is_uncaught ? said.uncaught : said.caught;
      (is_uncaught || (at != kEver && (follows_reason || begins_traceback(text)))) && !trace.has_frames()) {
    trace = {at, {std::string(text)}};
    if (follows_reason) trace.lines.insert(trace.lines.begin(), said.last_line);
    said.open = &trace;
    said.opened = line->at;
  } else if (at != kEver && is_error(text)) {
    const std::string kind = masked(std::string(text));
    if (said.errors.size() < kMaxLines || said.errors.contains(kind))
      if (Error& error = said.errors[kind]; ++error.count == kRepeats)
        error = {kRepeats, at, std::string(text)};
  }
  said.last_line = text;
}

std::optional<Complaints::Quote> Complaints::until(Tick end, NodeId node) const {
  std::optional<Quote> quote;
  std::tuple<int, Tick> best = {3, 0};
  const auto offer = [&](std::tuple<int, Tick> rank, const Quote& each) {
    if (rank >= best) return;
    best = rank;
    quote = each;
  };
  for (const auto& [each, said] : said_) {
    const bool is_failing = node == kInitiator || node == each;
    for (const Printed* const trace : {&said.uncaught, &said.caught})
      if (trace->has_frames() && trace->at <= end && (is_failing || trace == &said.uncaught))
        offer({trace == &said.caught, trace->at},
              {fmt::format("Node {} logged this {}", each,
                           trace->at == kEver ? "while it started" : "at " + format_time(trace->at)),
               until_end_of_trace(trace->lines)});
    for (const auto& [kind, error] : said.errors)
      if (is_failing && error.count >= kRepeats && error.at <= end)
        offer({2, -error.count},
              {fmt::format("Node {} logged {} lines such as this", each, error.count), {error.line}});
  }
  return quote;
}

void Complaints::add_to(std::vector<metrics::Finding>& findings) const {
  std::set<std::string> failing;
  for (const metrics::Finding& failure : judge(scenario::Scenario(), findings).failures()) {
    if (!failure.log.empty()) return;
    failing.insert(failure.metric);
  }
  for (metrics::Finding& finding : findings) {
    if (failing.erase(finding.metric) == 0) continue;
    const Tick seen = finding.scope.until == kNever ? finding.at : finding.scope.until;
    std::optional<Quote> quote = until(seen, finding.node);
    // A write that nobody has is the failure of all nodes.
    if (!quote && finding.metric == kGone) quote = until(seen, kInitiator);
    if (!quote) continue;
    finding.heading_of_log = std::move(quote->heading);
    finding.log = std::move(quote->lines);
  }
}

std::vector<std::string> gist_of(std::vector<std::string> lines, bool is_quote) {
  constexpr std::ptrdiff_t kFirst = 4;
  constexpr std::ptrdiff_t kLast = 6;
  if (std::ssize(lines) <= kFirst + kLast + 1) return lines;
  const auto trace = std::ranges::find_if(
      lines, [](const std::string& line) { return begins_trace(line) || begins_traceback(line); });
  if (!is_quote) lines.erase(lines.begin(), trace == lines.end() ? lines.end() - kFirst - kLast : trace);
  if (std::ssize(lines) > kFirst + kLast + 1)
    lines.insert(lines.erase(lines.begin() + kFirst, lines.end() - kLast), "…");
  return lines;
}

}  // namespace hearsay::checks
