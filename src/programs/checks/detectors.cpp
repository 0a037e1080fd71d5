// A detector of races or of memory errors must report nothing. The node may live on, so a run can have
// several reports.

#include <fmt/format.h>

#include <map>
#include <set>

#include "base/shown.hpp"
#include "programs/checks/check.hpp"
#include "programs/checks/detector_report.hpp"
#include "programs/checks/flaws.hpp"
#include "programs/checks/old_signature.hpp"
#include "programs/checks/signature.hpp"

namespace hearsay::checks {
namespace {

std::string words_of(const DetectorReport::Place& place) {
  if (place.function.empty()) return "a place that the report does not name";
  return printable(place.function + (place.source.empty() ? "" : " at " + place.source));
}

class Detectors final : public Check {
 public:
  explicit Detectors(const Context& context) : history_(context.history), found_(context.found) {}

  void observe(const history::Record& record) override {
    if (const auto* line = std::get_if<history::LogLine>(&record)) take(*line);
    if (const auto* step = std::get_if<history::Step>(&record))
      for (auto each = open_.begin(); each != open_.end();)
        if (const auto& [node, open] = *each++; std::abs(step->at - open.last_at) >= kSecond) close(node);
    if (const auto* change = history::going_down(record)) note_end(change->node, change->at);
    if (const auto* finding = std::get_if<measure::Finding>(&record); finding != nullptr && finding->ending)
      note_end(finding->node, finding->at);
  }

  void finish(measure::Programs& found) const override {
    for (const auto& [node, open] : open_) add(node, open);
    if (!found.builds.contains(Build::with_detector))
      found.cannot_judge(kReports, "no node is known to be built with a detector");
  }

 private:
  /// The lines of a report so far.
  struct Pending {
    Tick at;
    Tick last_at;
    bool is_early;  // clients had not begun
    std::vector<std::string> lines = {};
  };

  /// The report that a node has made last, as long as it may still end the node.
  struct Last {
    std::string signature;
    Tick at;
    bool is_fatal;
  };

  void take(const history::LogLine& line) {
    constexpr std::size_t kMostLines = 200;
    constexpr std::size_t kMostBytes = 1'000;
    if (begins_report(line.text.substr(0, kMostBytes))) {
      close(line.node);
      open_[line.node] = {line.at, line.at, !history_.has_begun()};
    }
    const auto open = open_.find(line.node);
    if (open == open_.end()) {
      const auto last = last_.find(line.node);
      if (last != last_.end() && !last->second.is_fatal && !is_trailer(line.text)) last_.erase(last);
      return;
    }
    open->second.last_at = line.at;
    open->second.lines.emplace_back(line.text.substr(0, kMostBytes));
    if (open->second.lines.size() == kMostLines || is_whole_report(open->second.lines)) close(line.node);
  }

  static bool is_trailer(std::string_view line) {
    return line.empty() || line.starts_with("==") || line.find("Sanitizer") != std::string_view::npos;
  }

  void close(NodeId node) {
    const auto open = open_.extract(node);
    if (!open) return;
    if (const std::optional<measure::Finding> finding = add(node, open.mapped()))
      last_[node] = {finding->counts_as, open.mapped().last_at, finding->flaw.kind == kMemoryError.kind};
  }

  /// Adds the report unless this node has made one with its signature. Its forbidden lines become a part of
  /// it.
  std::optional<measure::Finding> add(NodeId node, const Pending& open) const {
    constexpr std::size_t kMostReports = 1'000;
    const std::optional<DetectorReport> report = read_report(open.lines);
    if (!report) return {};
    measure::Finding finding = finding_of(*report, node, open);
    std::set<std::string> marks;
    for (measure::Finding& other : found_.findings) {
      if (other.figure != kForbidden || other.node != node) continue;
      if (marks.empty())
        for (const std::string& line : finding.log) marks.insert(masked(line));
      if (marks.contains(other.mark)) adopt(finding, other);
    }
    finding.counts_as = signature_of(finding);
    if (report_with(finding.counts_as, node) == nullptr && found_.count_of(kReports) < kMostReports)
      found_.add(kReports, finding);
    return finding;
  }

  static measure::Finding finding_of(const DetectorReport& report, NodeId node, const Pending& open) {
    const std::string when = open.is_early ? "while it started" : "at " + shown_time(open.at);
    const DetectorReport::Place& first = report.places.front();
    const DetectorReport::Place& second = report.places.back();
    measure::Finding finding = {
        .flaw = *report.flaw,
        .node = node,
        .at = open.is_early ? 0 : open.at,
        .log = {open.lines.begin(), open.lines.begin() + static_cast<std::ptrdiff_t>(report.lines)},
        .figure = std::string(kReports),
        .scope = {{measure::Symptom::crash}}};
    if (report.flaw == &kDataRace) {
      finding.text = fmt::format("node {} had a data race {}, between {} and {}", node, when,
                                 words_of(second), words_of(first));
      finding.mark =
          printable(first.function.empty() ? second.function : first.function + " and " + second.function);
    } else {
      finding.text = fmt::format("node {} reported {} by {} {}, in {}", node, shown(report.what),
                                 report.detector, when, words_of(first));
      finding.mark = report.what;
      finding.frame = printable(first.function);
    }
    return finding;
  }

  measure::Finding* report_with(const std::string& signature, NodeId node) const {
    const auto found = std::ranges::find_if(found_.findings, [&](const measure::Finding& each) {
      return each.figure == kReports && each.node == node && each.counts_as == signature;
    });
    return found == found_.findings.end() ? nullptr : &*found;
  }

  /// Release 0.5 saw only the part, so an entry for that accepts the report.
  static void adopt(measure::Finding& report, measure::Finding& part) {
    part.part_of = kReports;
    report.old_signatures.insert(old_signature_of(part));
  }

  /// A detector ends its program by a status or by SIGABRT, right after its report. That end is a part of the
  /// report.
  void note_end(NodeId node, Tick at) {
    close(node);
    const auto last = last_.extract(node);
    measure::Finding* const report = last && std::abs(at - last.mapped().at) < kSecond
                                         ? report_with(last.mapped().signature, node)
                                         : nullptr;
    if (report == nullptr) return;
    for (measure::Finding& end : found_.findings)
      if (end.ending && end.node == node && (end.at == at || !history_.has_begun()) &&
          !end.ending->is_panic &&
          (end.ending->by == Ending::By::status || end.ending->has_signal(SIGABRT))) {
        adopt(*report, end);
        end.frame = "";  // the report has the stack
      }
  }

  const history::History& history_;
  measure::Programs& found_;
  std::map<NodeId, Pending> open_;
  std::map<NodeId, Last> last_;
};

}  // namespace

Kind detectors() {
  return {.name = "detectors",
          .figures = {{.name = kReports,
                       .meaning = "different reports of Go's race detector, or of a sanitizer",
                       .gravity = 11,
                       .title = "A detector reports a bug of node {node}",
                       .is_optional = true}},
          .applies = [](const scenario::Scenario&) { return true; },
          .make = make<Detectors>,
          .subject = "reports of detectors"};
}

}  // namespace hearsay::checks
