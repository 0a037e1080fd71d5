#include "checks/complaints.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/formatting.hpp"
#include "checks/judging/judge.hpp"
#include "checks/judging/signature.hpp"
#include "checks/traces/printed.hpp"
#include "scenario/pattern.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

bool begins_traceback(std::string_view line) { return line.find("Traceback (most recent") != line.npos; }

/// Frames are indented, and the reason may follow them. Later lines are about something else.
std::vector<std::string> until_end_of_trace(std::vector<std::string> lines) {
  const auto is_frame = [](const std::string& line) { return line.starts_with(' ') || line.starts_with('\t'); };
  const auto frame = std::ranges::find_if(lines.rbegin(), lines.rend(), is_frame);
  if (frame != lines.rend() && frame != lines.rbegin()) lines.erase(std::next(frame.base()), lines.end());
  return lines;
}

}  // namespace

void Complaints::observe(const history::HistoryEvent& record) {
  constexpr std::size_t kMaxLines = 100;
  constexpr std::size_t kMaxBytes = 1'000;
  const auto* const line = std::get_if<history::LogLine>(&record);
  if (line == nullptr) return;
  const std::string_view text = line->text.substr(0, kMaxBytes);
  if (!uncaught_ && begins_panic(text)) uncaught_ = {line->at, !history_.has_begun(), line->node};
  if (!caught_ && begins_traceback(text)) caught_ = {line->at, !history_.has_begun(), line->node};
  for (std::optional<Printed>* const each : {&uncaught_, &caught_}) {
    if (!*each || !(*each)->is_open || (*each)->node != line->node) continue;
    Printed& trace = **each;
    trace.is_open = std::abs(line->at - trace.at) < 100 * kMillisecond && trace.lines.size() < kMaxLines;
    if (trace.is_open) trace.lines.emplace_back(text);
  }
}

std::optional<Complaints::Quote> Complaints::until(Tick end, NodeId node) const {
  for (const std::optional<Printed>* const each : {&uncaught_, &caught_}) {
    if (!*each) continue;
    const Printed& trace = **each;
    // A line that only has the word "panic" is no trace.
    if (trace.lines.size() > 1 && (trace.is_early || trace.at <= end))
      return Quote{fmt::format("Node {} logged this {}", trace.node,
                               trace.is_early ? "while it started" : "at " + format_time(trace.at)),
                   until_end_of_trace(trace.lines)};
  }
  return most_repeated(end, node);
}

std::optional<Complaints::Quote> Complaints::most_repeated(Tick end, NodeId node) const {
  static const scenario::Pattern error(R"((?i)err(or)?\b|exception|fatal|fail|invalid|cannot|can't|could not)");
  std::uint64_t most = 2;
  std::optional<Quote> quote;
  for (NodeId each = 0; each < history_.nodes(); ++each) {
    if (node != kInitiator && node != each) continue;
    std::map<std::string, std::uint64_t> counts;
    for (const history::QuotedLines::Line& line : history_.quotes().of(each))
      if (line.at <= end && error.is_in(line.text) && ++counts[masked(line.text)] > most)
        quote = {fmt::format("Node {} logged {} lines such as this", each, ++most), {line.text}};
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

std::vector<std::string> gist_of(std::vector<std::string> lines) {
  constexpr std::ptrdiff_t kFirst = 4;
  constexpr std::ptrdiff_t kLast = 6;
  if (std::ssize(lines) <= kFirst + kLast + 1) return lines;
  const auto trace = std::ranges::find_if(
      lines, [](const std::string& line) { return begins_trace(line) || begins_traceback(line); });
  lines.erase(lines.begin(), trace == lines.end() ? lines.end() - kFirst - kLast : trace);
  if (std::ssize(lines) > kFirst + kLast + 1)
    lines.insert(lines.erase(lines.begin() + kFirst, lines.end() - kLast), "…");
  return lines;
}

}  // namespace hearsay::checks
