// Checks that no race detector or sanitizer reports a bug. The node may survive a report, so a run can have
// several.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/traces/detector_report.hpp"
#include "checks/traces/prefix.hpp"
#include "checks/traces/printed.hpp"

namespace hearsay::checks {
namespace {

constexpr std::size_t kQuotedOfReport = 200;  // The most lines of a report that a finding quotes.

std::string words_of(const DetectorReport::Place& place) {
  if (place.function.empty()) return "a place that the report does not name";
  return printable(place.function + (place.source.empty() ? "" : " at " + place.source));
}

class Detectors final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    if (const std::optional<history::PrintedLine> line = printed_in(record, scenario_)) take(*line);
    if (const auto* step = std::get_if<history::InstantEnd>(&record))
      for (auto each = open_.begin(); each != open_.end();)
        if (const auto& [writer, open] = *each++; std::abs(step->at - open.last_at) >= kSecond) close(writer);
    if (const auto* change = history::going_down(record)) note_end(change->node, change->at);
    if (const auto* finding = std::get_if<metrics::Finding>(&record); finding != nullptr && finding->exit)
      note_end(finding->node, finding->at);
  }

  void finish(metrics::ProgramResult& found) const override {
    for (const auto& [writer, open] : open_) add(writer.first, open);
    if (!found.builds.contains(SanitizerBuild::with_detector))
      found.cannot_evaluate(kReports, "no node is known to be built with a sanitizer or race detector");
  }

 private:
  /// The source of printed lines: a node and one of its threads.
  using Writer = std::pair<NodeId, int>;

  /// A report that is still being printed.
  struct Pending {
    Tick at;
    Tick last_at;
    bool is_early;  // Whether it began before the load.
    std::string prefix;
    bool is_copy;
    std::vector<std::string> lines = {};
  };

  /// The latest report of a node, kept for as long as it may still be the reason for the node's exit.
  struct Last {
    std::string signature;
    Tick at;
    bool is_fatal;
    int thread;
  };

  void take(const history::PrintedLine& line) {
    constexpr std::size_t kMaxLineBytes = 1'000;
    const Writer writer = {line.node, line.thread};
    const std::optional<std::string_view> prefix = prefix_of_report(line.text);
    const std::string_view text = prefix ? line.text : line.text.substr(0, kMaxLineBytes);
    if (prefix) {
      close(writer);
      open_[writer] = {line.at, line.at, !history_.has_begun(), std::string(*prefix),
                       is_copy(line, text.substr(prefix->size()))};
    }
    const auto open = open_.find(writer);
    if (open == open_.end()) {
      if (const auto last = last_.find(line.node); last != last_.end() &&
                                                   last->second.thread == line.thread &&
                                                   !last->second.is_fatal && !is_trailer(text))
        last_.erase(last);
      return;
    }
    open->second.last_at = line.at;
    open->second.lines.emplace_back(after_prefix(text, open->second.prefix).value_or(text));
    const bool has_continued =
        open->second.lines.size() >= kQuotedOfReport && std::abs(line.at - open->second.at) >= kSecond;
    if (has_continued || is_complete_report(open->second.lines)) close(writer);
  }

  /// Whether `line`, which begins a report, may be only a copy: a wrapper process, such as a script that
  /// reads the server's output, may print a report again, and may alter its text.
  bool is_copy(const history::PrintedLine& line, std::string_view heading) {
    constexpr std::size_t kMaxRelayed = 100;
    std::vector<std::pair<int, std::string>>& relayed = relayed_[line.node];
    const auto original = std::ranges::find_if(relayed, [&](const auto& each) {
      return each.first != line.thread && line.text.contains(each.second);
    });
    const bool is_found = original != relayed.end();
    if (is_found) relayed.erase(original);
    if (line.is_relayed && relayed.size() < kMaxRelayed) relayed.emplace_back(line.thread, heading);
    return is_found;
  }

  static bool has_all_places(const DetectorReport& report) {
    return std::ranges::all_of(report.places, [&](const DetectorReport::Place& place) {
      return !place.function.empty() && (report.kind == &kDataRace || !place.source.empty());
    });
  }

  static bool is_trailer(std::string_view line) {
    return line.empty() || line.contains("==") || line.contains("Sanitizer");
  }

  void close(Writer writer) {
    const auto open = open_.extract(writer);
    if (!open) return;
    if (const std::optional<metrics::Finding> finding = add(writer.first, open.mapped()))
      last_[writer.first] = {finding->counts_as, open.mapped().last_at,
                             finding->kind.name == kMemoryError.name, writer.second};
  }

  /// Adds a finding for a report, unless the node already has one with the same signature. Findings for
  /// forbidden log lines inside the report become parts of it.
  std::optional<metrics::Finding> add(NodeId node, const Pending& open) const {
    const std::optional<DetectorReport> report = read_report(open.lines);
    if (!report) return {};
    metrics::Finding finding = finding_of(*report, node, open);
    // A suspected copy is dropped only if it is incomplete or has already been reported, since two threads
    // may also print different reports with the same first line.
    if (open.is_copy && (!has_all_places(*report) || report_with(signature_of(finding), node) != nullptr))
      return {};
    std::set<std::string> marks;
    for (metrics::Finding& other : run_result_.findings) {
      if (other.metric != kForbidden || other.node != node) continue;
      if (marks.empty())
        for (const std::string& line : finding.log) marks.insert(masked(line));
      if (std::ranges::any_of(
              marks, [&](const std::string& mark) { return !mark.empty() && other.mark.ends_with(mark); }))
        other.part_of.emplace(kReports, node);
    }
    finding.counts_as = signature_of(finding);
    if (metrics::Finding* const earlier = report_with(finding.counts_as, node))
      earlier->places.insert_range(finding.places);
    else
      run_result_.add(kReports, finding);
    return finding;
  }

  static metrics::Finding finding_of(const DetectorReport& report, NodeId node, const Pending& open) {
    const std::string when = open.is_early ? "while it started" : "at " + format_time(open.at);
    const DetectorReport::Place& first = report.places.front();
    const DetectorReport::Place& second = report.places.back();
    metrics::Finding finding = {
        .kind = *report.kind,
        .node = node,
        .at = open.is_early ? 0 : open.at,
        .log = {open.lines.begin(),
                open.lines.begin() + static_cast<std::ptrdiff_t>(std::min(report.lines, kQuotedOfReport))},
        .metric = std::string(kReports),
        .scope = {{metrics::Symptom::crash}}};
    if (report.kind == &kDataRace) {
      finding.text = fmt::format("node {} had a data race {}, between {} and {}", node, when,
                                 words_of(second), words_of(first));
      finding.places = {fmt::format("{} and {}", std::min(words_of(first), words_of(second)),
                                    std::max(words_of(first), words_of(second)))};
      finding.mark =
          printable(first.function.empty() ? second.function : first.function + " and " + second.function);
    } else {
      finding.text = fmt::format("{} reported {} on node {} {}, in {}", report.detector,
                                 quoted_output(report.what), node, when, words_of(first));
      finding.mark = report.what;
      finding.frame = printable(first.function);
    }
    return finding;
  }

  metrics::Finding* report_with(const std::string& signature, NodeId node) const {
    const auto found = std::ranges::find_if(run_result_.findings, [&](const metrics::Finding& each) {
      return each.metric == kReports && each.node == node && each.counts_as == signature;
    });
    return found == run_result_.findings.end() ? nullptr : &*found;
  }

  /// Makes the exit of `node` a part of its latest report. A detector ends its program with an exit status or
  /// SIGABRT right after a report, and that is not a separate crash.
  void note_end(NodeId node, Tick at) {
    for (auto each = open_.lower_bound({node, 0}); each != open_.end() && each->first.first == node;)
      close(each++->first);
    const auto last = last_.extract(node);
    if (!last || std::abs(at - last.mapped().at) >= kSecond ||
        report_with(last.mapped().signature, node) == nullptr)
      return;
    for (metrics::Finding& end : run_result_.findings)
      if (end.exit && end.node == node && (end.at == at || !history_.has_begun()) && !end.exit->is_panic &&
          (end.exit->by == ProcessExit::Cause::status || end.exit->has_signal(SIGABRT))) {
        end.part_of.emplace(kReports, node);
        end.frame = "";  // The report already has the stack.
      }
  }

  std::map<Writer, Pending> open_;
  // By node: the thread and the first line of each report that a wrapper process may still print again.
  std::map<NodeId, std::vector<std::pair<int, std::string>>> relayed_;
  std::map<NodeId, Last> last_;
};

}  // namespace

Kind detectors() {
  return {.name = "detectors",
          .metrics = {{.name = kReports,
                       .meaning = "distinct reports of a sanitizer, or of Go's race detector",
                       .plain = "no sanitizer reports a bug",
                       .priority = 11,
                       .title = "A sanitizer reports a bug in node {node}",
                       .is_optional = true}},
          .applies = [](const scenario::Scenario&) { return true; },
          .make = make<Detectors>,
          .subject = "reports of detectors"};
}

}  // namespace hearsay::checks
