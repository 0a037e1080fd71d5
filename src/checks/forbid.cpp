// No line of a log may fit the pattern `forbid`.

#include <fmt/format.h>

#include <map>
#include <set>
#include <string>
#include <variant>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/judging/signature.hpp"
#include "checks/unseen.hpp"
#include "history/json_log.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

class Forbid final : public Check {
 public:
  explicit Forbid(const Context& context)
      : Check(context), pattern_(context.scenario.programs.checks.get<std::string>("forbid")) {}

  void observe(const history::HistoryEvent& record) override {
    const auto* line = std::get_if<history::LogLine>(&record);
    if (std::holds_alternative<history::ClusterRecovered>(record) && !history_.excuses().may_end())
      have_logged_.clear();  // the earlier lines may be excused
    if (line == nullptr || is_of_backtrace(*line) ||
        !pattern_.is_in(windows_[line->node].add(pattern_, line->text)))
      return;
    constexpr std::size_t kMaxMessages = 100;  // of one node
    std::set<std::string>& marks = have_logged_[line->node];
    const std::string mark = masked(line->text);
    if (marks.contains(mark)) return;
    if (marks.size() == kMaxMessages)
      return note_unseen(
          found_, scenario_, kForbidden,
          fmt::format("node {} logged more than {} different forbidden lines, and Hearsay has kept "
                      "no later ones. Narrow \"forbid\"",
                      line->node, kMaxMessages));
    marks.insert(mark);
    const std::string when = history_.has_begun() ? "at " + format_time(line->at) : "while it started";
    found_.add(kForbidden, {.text = fmt::format("node {} logged a forbidden line {}: {}", line->node, when,
                                                quoted_output(history::readable_line(line->text))),
                            .kind = {"forbidden-line", "no log line should match \"forbid\""},
                            .node = line->node,
                            .at = history_.has_begun() ? line->at : 0,
                            .counts_as = std::to_string(line->node),
                            .mark = mark});
  }

 private:
  /// Hearsay asks Rust for backtraces, so their lines are not the program's own.
  bool is_of_backtrace(const history::LogLine& line) {
    static const scenario::Pattern goes_on(R"((?:^\s|\s\s)\d+: \S|\s\sat \S+:\d+)");
    if (line.text.ends_with("stack backtrace:")) return in_backtrace_.insert(line.node), true;
    if (line.text.contains("note: Some details are omitted")) return in_backtrace_.erase(line.node) > 0;
    if (in_backtrace_.contains(line.node) && goes_on.is_in(line.text)) return true;
    in_backtrace_.erase(line.node);
    return false;
  }

  std::set<NodeId> in_backtrace_;
  scenario::Pattern pattern_;
  std::map<NodeId, std::set<std::string>> have_logged_;  // the marks of the lines
  std::map<NodeId, scenario::LineWindow> windows_;
};

}  // namespace

Kind forbid() {
  return {
      .name = "forbid",
      .metrics = {{.name = kForbidden,
                   .meaning = "nodes that logged a line which matches \"forbid\"",
                   .plain = "no forbidden line is logged",
                   .gravity = 5,
                   .title = "Node {node} logs a forbidden line"}},
      .keys = {{"forbid", ParameterType::pattern, "none", "a pattern that no log line may match"}},
      .applies = [](const scenario::Scenario& scenario) { return scenario.programs.checks.has("forbid"); },
      .needs = "no line is forbidden; this needs \"forbid\" in [nodes]",
      .make = make<Forbid>,
      .subject = "forbidden lines"};
}

}  // namespace hearsay::checks
