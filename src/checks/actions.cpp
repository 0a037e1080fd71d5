// Checks that an operator action with the key `within` succeeds, and takes effect, in that time.
// harness/servers/action_bounds.hpp takes the measurements.

#include <fmt/format.h>

#include <set>

#include "base/formatting.hpp"
#include "checks/bounds.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"
#include "scenario/groups.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kLateActions = "late_actions";
constexpr std::string_view kSlowActions = "slow_actions";

/// Returns the names of the actions that have a time limit and that some step requests. `warns` selects
/// either those that only warn or those that fail the run.
std::set<std::string> timed_actions_in(const scenario::Scenario& scenario, bool warns) {
  std::set<std::string> names;
  for (const scenario::RequestSpecs::value_type* action : scenario::requested_actions(scenario))
    if (action->second.within > 0 && action->second.only_warns == warns) names.insert(action->first);
  return names;
}

template <bool kWarns>
bool has_bounds(const scenario::Scenario& scenario) {
  return !timed_actions_in(scenario, kWarns).empty();
}

template <bool kWarns>
class Actions final : public Check {
 public:
  explicit Actions(const Context& context) : Check(context) {
    for (const std::string& name : timed_actions_in(context.scenario, kWarns))
      bounds_.miss(bound_of_action(name), "no node ran the action " + quoted_output(name));
  }

  void observe(const history::HistoryEvent& record) override {
    using Status = history::BoundAction::Status;
    const auto* const action = std::get_if<history::BoundAction>(&record);
    if (action == nullptr) return;
    const scenario::RequestSpec& request =
        scenario::server_of(context_.scenario.programs, action->node).actions.find(action->name)->second;
    if (request.only_warns != kWarns) return;
    const std::string notes = fmt::format("node {} ran {} at {}", action->node, quoted_output(action->name),
                                          format_time(action->at));
    const std::string bound = bound_of_action(action->name);
    if (action->is == Status::not_evaluated)
      bounds_.miss(bound, fmt::format("{}, but {}", notes, action->why));
    else if (action->overlaps &&
             (action->is != Status::in_time || !context_.scenario.plan.limits.checks_overlapping_actions))
      bounds_.miss(bound, notes + ", but another action overlapped it");
    else
      bounds_.mark_evaluated(bound);
    if (action->is != Status::late && action->is != Status::without_effect) return;

    const bool is_late = action->is == Status::late;
    const std::string mark = (is_late ? "" : "the effect of ") + std::string(action->name);
    if (marks_.emplace(mark, action->overlaps ? kInitiator : action->node).second)
      context_.run_result.add(
          action->overlaps ? kWarning : kMetric,
          {.text = fmt::format(
               "{}{}, and {} within {}{}: {}", notes, action->overlaps ? "" : ", while no fault acted",
               is_late ? "did not succeed" : "its effect did not show", format_duration(request.within),
               action->overlaps ? " (another action overlapped it)" : "", action->why),
           .kind = {action->overlaps ? kLateOverlap : "late-action",
                    "an action should succeed, and take effect, in the time that \"within\" allows"},
           .node = action->node,
           .at = action->at,
           .scope = {.symptoms = {metrics::Symptom::silence},
                     .since = action->at,
                     .until = action->at + request.within},
           .request = std::string(action->name),
           .mark = mark});
  }

  void finish(metrics::ProgramResult& run_result) const override { bounds_.report(kMetric, run_result); }

 private:
  static constexpr std::string_view kMetric = kWarns ? kSlowActions : kLateActions;

  std::set<std::pair<std::string, NodeId>> marks_;
  EvaluatedBounds bounds_;
};

}  // namespace

Kind actions() {
  return {.name = "actions",
          .metrics =
              {{.name = kLateActions,
                .meaning =
                    "actions that did not succeed or take effect \"within\" their time, once for each node",
                .plain = "actions finish in time",
                .priority = 1,
                .title = "An action on node {node} is late"}},
          .applies = has_bounds<false>,
          .make = make<Actions<false>>,
          .subject = "the times of actions",
          .request = "effect"};
}

Kind warning_actions() {
  return {.name = "actions that warn",
          .metrics = {advisory(kSlowActions, "the same for actions with severity = \"warn\"",
                               "no action is slow", "An action on node {node} is slow")},
          .applies = has_bounds<true>,
          .make = make<Actions<true>>};
}

}  // namespace hearsay::checks
