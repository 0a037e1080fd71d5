// Checks that no log line matches the pattern in the key `forbid`.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/unobserved.hpp"
#include "history/json_log.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

class Forbid final : public Check {
 public:
  static constexpr std::size_t kMaxMebibytes = 16;  // The most log text kept for each node.
  // The most distinct forbidden messages reported for each node.
  static constexpr std::size_t kMaxMessages = 100;

  explicit Forbid(const Context& context)
      : Check(context), pattern_(context.scenario.programs.checks.get<std::string>("forbid")) {}

  void observe(const history::HistoryEvent& record) override {
    const auto* line = std::get_if<history::LogLine>(&record);
    // The cluster has recovered, and the tolerances that end with a recovery are over. They may cover the
    // findings so far, so a line that is logged again must get a new finding.
    if (std::holds_alternative<history::ClusterRecovered>(record) && !history_.tolerances().may_end())
      have_logged_.clear();
    if (line == nullptr || is_of_backtrace(*line)) return;
    Log& log = logs_[line->node];
    const std::optional<Tick> at = history_.has_begun() ? std::optional(line->at) : std::nullopt;
    if (pattern_.is_in(log.window.add(pattern_, line->text))) {
      search_all_lines(line->node, log);
      report(line->node, line->text, at);
      log.text.clear();
      log.times.clear();
    } else if (pattern_.spans_lines()) {
      keep(line->node, line->text, at);
    }
  }

  void finish(metrics::ProgramResult& /*found*/) const override {
    for (const auto& [node, log] : logs_) search_all_lines(node, log);
  }

 private:
  /// The state for a pattern that spans lines. `window` finds a short match immediately. A longer match is
  /// searched for later in `text`, which has all lines since the last match.
  struct Log {
    scenario::LineWindow window;
    std::string text;
    // The time of each line in `text`. Empty for a line from before the load.
    std::vector<std::optional<Tick>> times;
  };

  void keep(NodeId node, std::string_view line, std::optional<Tick> at) {
    Log& log = logs_[node];
    if (log.text.size() > kMaxMebibytes << 20U)
      return note_unobserved(
          run_result_, scenario_, kForbidden,
          fmt::format("node {} logged more than {} MiB, which is too much for a pattern that spans "
                      "lines. Let \"forbid\" match a single line",
                      node, kMaxMebibytes));
    log.text.append(log.times.empty() ? "" : "\n").append(line);
    log.times.push_back(at);
  }

  void search_all_lines(NodeId node, const Log& log) const {
    const std::string_view text = log.text;
    const std::size_t end = log.times.empty() ? std::string_view::npos : pattern_.end_in(text);
    if (end == std::string_view::npos) return;
    const std::string_view before = text.substr(0, end);
    const std::string_view last = text.substr(before.rfind('\n') + 1);
    report(node, last.substr(0, last.find('\n')),
           log.times.at(static_cast<std::size_t>(std::ranges::count(before, '\n'))));
  }

  /// Adds a finding for a match that ends in `line`, unless the node has logged the same message before.
  void report(NodeId node, std::string_view line, std::optional<Tick> at) const {
    std::set<std::string>& marks = have_logged_[node];
    const std::string mark = masked(line);
    if (marks.contains(mark)) return;
    if (marks.size() == kMaxMessages)
      return note_unobserved(
          run_result_, scenario_, kForbidden,
          fmt::format("node {} logged more than {} different forbidden lines, and Hearsay has kept "
                      "no later ones. Narrow \"forbid\"",
                      node, kMaxMessages));
    marks.insert(mark);
    const std::string when = at ? "at " + format_time(*at) : "while it started";
    run_result_.add(kForbidden, {.text = fmt::format("node {} logged a forbidden line {}: {}", node, when,
                                                     quoted_output(history::readable_line(line))),
                                 .kind = {"forbidden-line", "no log line should match \"forbid\""},
                                 .node = node,
                                 .at = at.value_or(0),
                                 .counts_as = std::to_string(node),
                                 .mark = mark});
  }

  /// Whether `line` belongs to a Rust backtrace. Hearsay enables these backtraces itself, so the pattern does
  /// not apply to them. Their frames are numbered from 0, and each may be followed by a source location.
  bool is_of_backtrace(const history::LogLine& line) {
    static const scenario::Pattern frame(R"((?:^\s|\s\s)(\d+): \S)");
    static const scenario::Pattern place(R"(\s\sat \S+:\d+)");
    if (line.text.ends_with("stack backtrace:")) return frames_[line.node] = 0, true;
    const auto open = frames_.find(line.node);
    if (open == frames_.end()) return false;
    if (std::ranges::contains(frame.all_in(line.text), std::to_string(open->second)))
      return ++open->second, true;
    if (open->second > 0 && place.is_in(line.text)) return true;
    frames_.erase(open);
    return line.text.contains("note: Some details are omitted");
  }

  // By node: the number of frames so far in the backtrace that it is printing.
  std::map<NodeId, std::size_t> frames_;
  scenario::Pattern pattern_;
  // By node: the lines that have been reported, normalized by `masked` so that their numbers do not matter.
  mutable std::map<NodeId, std::set<std::string>> have_logged_;
  std::map<NodeId, Log> logs_;
};

}  // namespace

Kind forbid() {
  static const std::string meaning = fmt::format(
      "a pattern that no log line may match. Hearsay keeps {} different messages of each node, and searches "
      "{} MiB of its log for a pattern that spans lines; more is no pass",
      Forbid::kMaxMessages, Forbid::kMaxMebibytes);
  return {
      .name = "forbid",
      .metrics = {{.name = kForbidden,
                   .meaning = "nodes that logged a line which matches \"forbid\"",
                   .plain = "no forbidden line is logged",
                   .priority = 5,
                   .title = "Node {node} logs a forbidden line",
                   .is_requested = true}},
      .keys = {{"forbid", ParameterType::pattern, "none", meaning}},
      .applies = [](const scenario::Scenario& scenario) { return scenario.programs.checks.has("forbid"); },
      .needs = "no line is forbidden; this needs \"forbid\" in [nodes]",
      .make = make<Forbid>,
      .subject = "forbidden lines"};
}

}  // namespace hearsay::checks
