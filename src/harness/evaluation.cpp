// The part of `ProgramWorld` that turns the findings of a run into its result, in three stages:
//
//  1. During the run, the checks add safety violations as they happen. `evaluate_so_far` says whether one of
//     them fails the run.
//  2. After the final read, `conclude` lets the checks add liveness violations, and computes the metrics.
//  3. After the new writes (new_writes_phase.hpp), `finish` makes the findings final: it applies the
//     tolerances, identifies deadlocks, and counts the findings of each metric.
//
// Follow-up runs may then add stack traces and causes (seed_runner.cpp). Finally, `verdict::evaluate`
// compares the counts with the expectations, which gives the verdict.

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/gaps.hpp"
#include "checks/unobserved.hpp"
#include "harness/checker.hpp"
#include "harness/deliveries.hpp"
#include "harness/program_world.hpp"
#include "harness/stale_links.hpp"

namespace hearsay::harness {

using history::Phase;
using history::PhaseChange;

checks::EvaluatedFindings ProgramWorld::evaluate_so_far() const {
  return checks::evaluate(scenario_, run_result_.findings, history_.tolerances().all());
}

void ProgramWorld::run_checker(bool& interrupted) try {
  if (const auto objection = harness::run_checker(scenario_.programs, lines_.value(),
                                                  [this] { return observer_.interrupted(); }))
    history_.add(*objection);
} catch (const host::Abandoned&) {
  interrupted = true;
}

metrics::Outcome ProgramWorld::conclude(bool interrupted, bool is_complete, Tick fault_free_since) {
  const Tick end = history_.has_begun() ? now() : 0;
  count_exposed_traffic();
  has_waited_ = history_.phase().phase >= Phase::read;
  cluster_.flush_logs(*this);
  history_.add(PhaseChange{
      .at = end, .phase = Phase::end, .fault_free_since = std::max(fault_free_since, last_acted_)});
  if (is_complete && scenario_.programs.checks.has("check")) run_checker(interrupted);
  run_result_.too_many_nodes_crashed = too_many_nodes_crashed();
  run_result_.has_changed_files = !cluster_.changed_files().empty();
  if (is_complete) checks_.conclude();
  run_result_.unevaluated_steps =
      static_cast<std::size_t>(std::ranges::count_if(remaining_faults_, [&](const scenario::Fault& each) {
        return each.effect != scenario::Effect::settles &&
               (too_many_crashed_at_ ? each.window.at > *too_many_crashed_at_ : control_.is_settling());
      }));
  VersionHistory spread = timeline_.spread(run_result_.findings);
  metrics::Outcome outcome = outcome_of(scenario_, spread, {network_, commit_counter_, observer_, events_},
                                        end, interrupted, run_result_);
  is_unobserved_ = std::move(spread.is_unobserved);
  is_complete_ = is_complete;
  outcome.world =
      std::string(transport_of(scenario_).world) + (cluster_.is_virtual() ? " in virtual time" : "");
  run_result_.precision = outcome.programs.value().precision;
  transport_->complete(outcome);
  return outcome;
}

/// Adds the running members that have become unresponsive to `suspects_`, since they may be deadlocked.
void ProgramWorld::note_silent_nodes() {
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (const std::optional<Unresponsiveness> unresponsiveness = transport_->unresponsiveness_of(node);
        unresponsiveness && cluster_.runs(node) && history_.node_requirements(node).is_member)
      suspects_.try_emplace(node, checks::SilentNode{node, history_.lifecycles().of(node).started,
                                                     std::max<Tick>(unresponsiveness->since, 0),
                                                     unresponsiveness->ignores_input});
}

/// Captures the thread stacks of a node in `suspects_`, if it is still unresponsive. The program cannot
/// continue after that, so it is killed.
void ProgramWorld::take_stacks(NodeId node) {
  constexpr std::size_t kMaxInReport = 3;
  auto suspect = suspects_.extract(node);
  if (!suspect || !cluster_.runs(node) || scenario_.plan.stop) return;
  const std::optional<Unresponsiveness> unresponsiveness = transport_->unresponsiveness_of(node);
  if (!unresponsiveness) return;
  suspect.mapped().stacks = cluster_.dump_stacks(node);
  const bool is_stuck = unresponsiveness->has_timed_out || !checks::blocked_in(suspect.mapped()).empty();
  if (inspector_.is_on() && is_stuck && stacks_in_report_++ < kMaxInReport)
    inspector_.add_stacks(node, suspect.mapped().stacks.lines);
  silent_.push_back(std::move(suspect.mapped()));
  cluster_.kill(node, false);
}

/// Corrects the version records of `outcome` by the final findings, and reports how many acknowledged writes
/// the metrics leave out.
void ProgramWorld::count_writes(metrics::Outcome& outcome) {
  apply_findings(run_result_.findings, is_unobserved_, outcome.versions);
  // If the check for missing writes is inconclusive, do not count a write as committed while some node may
  // have lost it since.
  if (run_result_.unevaluated.contains(checks::kMissing))
    std::erase_if(outcome.versions,
                  [&, readable_nodes = history_.readable_nodes()](const metrics::VersionRecord& each) {
                    const auto index = static_cast<VersionIndex>(each.version - 1);
                    return each.committed != kNever &&
                           !history_.required_writes().of(index, readable_nodes).unshown.empty();
                  });
  checks::GapCount uncounted(checks::kCommits, checks::GapCount::Kind::unchecked);
  if (is_complete_)
    uncounted.add([] { return ""; }, history_.observed_versions().acknowledged() - outcome.versions.size());
  uncounted.report(run_result_);
}

/// Makes the check `forbid`, which searches the logs for a forbidden pattern, inconclusive if the node's log
/// ends in the middle of a line. The forbidden text may then still be in the program's output buffer.
void ProgramWorld::note_cut_log(NodeId node) {
  if (scenario_.programs.checks.has("forbid") && cluster_.ends_within_a_line(node))
    checks::note_unobserved(
        run_result_, scenario_, checks::kForbidden,
        fmt::format("the log of node {} ends in the middle of a line, so a forbidden one may "
                    "wait in a buffer. Let the server flush each line",
                    node));
}

void ProgramWorld::finish(metrics::Outcome& outcome, const std::optional<std::string>& why_broken_off,
                          const checks::RunWithout& run_without) {
  cluster_.flush_logs(*this);
  for (NodeId node = 0; !why_broken_off && node < cluster_.nodes(); ++node) note_cut_log(node);
  if (const auto why = log_visibility_.why_unobserved())
    run_result_.cannot_evaluate(checks::kForbidden, *why);
  checks_.finish(why_broken_off);
  checks::apply_tolerances(scenario_, history_.tolerances().all(), run_without, run_result_);
  verify_tolerated_exits(run_without);
  checks::note_power_failure_damage(scenario_, run_result_);
  count_writes(outcome);
  if (!checks::violations_in(run_result_).empty()) {
    const auto links = scenario_.programs.server ? stale_links_in(cluster_) : std::vector<StaleLink>();
    if (!why_broken_off || has_waited_) note_silent_nodes();
    for (NodeId node = 0; node < cluster_.nodes(); ++node) take_stacks(node);
    checks::name_deadlocks(scenario_, silent_, run_result_);
    name_stale_links(links, run_result_.findings);
  }
  checks_.count();
  transport_->conclude(run_result_);
  if (checks::violations_in(run_result_).empty() && history_.observed_versions().versions() > 0)
    if (const std::optional<std::string> why = cluster_.why_data_survived_faults())
      checks::note_unobserved(run_result_, *why);
  for (NodeId node = 0; inspector_.is_on() && node < cluster_.nodes(); node = cluster_.end_of_machine(node))
    if (const host::Disk* const disk = cluster_.disk(node)) inspector_.add_files(node, disk->list());
  run_result_.run_log = inspector_.finish(lines_ ? &*lines_ : nullptr);
  if (!checks::violations_in(run_result_).empty()) cluster_.check_space();
  if (!why_broken_off) transport_->stop_programs(run_result_);
  cluster_.collect_coverage();
  cluster_.check_logs();
}

}  // namespace hearsay::harness
