// No line of a log may fit the pattern `forbid`.

#include <fmt/format.h>

#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/shown.hpp"
#include "checks/check.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kForbidden = "forbidden";

class Forbid final : public Check {
 public:
  explicit Forbid(const Context& context)
      : history_(context.history), pattern_(context.scenario.programs.checks.get<std::string>("forbid")) {}

  void observe(const history::Record& record) override {
    const auto* line = std::get_if<history::LogLine>(&record);
    if (line == nullptr || first_.contains(line->node) ||
        !pattern_.is_in(windows_[line->node].add(pattern_, line->text)))
      return;
    const std::string when = history_.has_begun() ? "at " + shown_time(line->at) : "while it started";
    first_[line->node] = {
        .text = fmt::format("node {} logged a forbidden line {}: {}", line->node, when, shown(line->text)),
        .flaw = {"forbidden-line", "no line of a log should fit \"forbid\""},
        .node = line->node,
        .at = history_.has_begun() ? line->at : 0};
    order_.push_back(line->node);
  }

  void conclude(measure::Programs& found) const override {
    found.measure(kForbidden);
    for (const NodeId node : order_) found.add(kForbidden, first_.at(node));
  }

 private:
  const history::History& history_;
  scenario::Pattern pattern_;
  std::map<NodeId, measure::Finding> first_;  // of each node
  std::vector<NodeId> order_;
  std::map<NodeId, scenario::LineWindow> windows_;
};

}  // namespace

Kind forbid() {
  return {
      .name = "forbid",
      .figures = {{.name = kForbidden,
                   .meaning = "nodes that logged a line which fits \"forbid\"",
                   .gravity = 5,
                   .title = "Node {node} logs a forbidden line"}},
      .keys = {{"forbid", ParameterType::pattern, "none", "a pattern that no line of a log may fit"}},
      .applies = [](const scenario::Scenario& scenario) { return scenario.programs.checks.has("forbid"); },
      .needs = "no line is forbidden; this needs \"forbid\" in [nodes]",
      .make = make<Forbid>};
}

}  // namespace hearsay::checks
