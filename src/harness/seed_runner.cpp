#include "harness/seed_runner.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <ranges>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "base/units.hpp"
#include "checks/crashes.hpp"
#include "checks/error_lines.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/evaluation/verify.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "harness/buffered_execution.hpp"
#include "harness/certain_failure.hpp"
#include "harness/follow_up_runs.hpp"
#include "harness/follow_ups.hpp"
#include "harness/time_modes.hpp"
#include "harness/transport.hpp"
#include "host/filter.hpp"
#include "metrics/loss.hpp"

namespace hearsay::harness {
namespace {

using checks::FindingStatus;
using metrics::Finding;
using scenario::FollowUpLevel;
using scenario::Scenario;

bool is_complete(BufferedExecution& run) { return !run.outcome.interrupted && !run.run_result().cut_short; }

/// Returns the most severe status among the run's violations, or nothing if it has none.
std::optional<FindingStatus> worst_status_of(BufferedExecution& run) {
  if (checks::violations_in(run.run_result()).empty()) return {};
  return run.evaluate().most_severe();
}

bool passes(BufferedExecution& run) {
  return is_complete(run) && !has_lost_versions(run.outcome) && run.why_nothing_observed.empty() &&
         run.run_result().description_error.empty() && worst_status_of(run) != FindingStatus::fails;
}

std::string describe_transcript(const Transcript& run, Transcript::const_iterator written) {
  if (written == run.end()) return "nothing";
  return fmt::format("node {} wrote {} at {}", written->node, quoted_output(written->line),
                     format_duration(written->at));
}

/// Describes how a second run of the same seed differed from the first. Empty if it did not.
std::string difference_of_repeat(BufferedExecution& first, BufferedExecution& second) {
  if (second.outcome.trace_digest != first.outcome.trace_digest)
    return "a second run sent other packets, or at other times";
  const auto [one, other] = std::ranges::mismatch(first.transcript, second.transcript);
  if (one != first.transcript.end() || other != second.transcript.end())
    return fmt::format("first {}, then, in a second run, {}", describe_transcript(first.transcript, one),
                       describe_transcript(second.transcript, other));
  return worst_status_of(second) ? "" : "a second run did not fail";
}

/// Returns a phrase for the report that says whether a second run of the same seed was identical.
std::string how_it_repeats(BufferedExecution& first, BufferedExecution& second) {
  const std::string difference = difference_of_repeat(first, second);
  if (difference.empty()) return "repeats exactly under this seed";
  return fmt::format("does not repeat exactly: {}{}", difference,
                     host::can_disable_address_randomization()
                         ? ""
                         : " (this machine forbids turning off address randomization; in Docker, add "
                           "--security-opt seccomp=unconfined)");
}

/// Whether a failed run is worth replaying only to see if it reproduces. It is not if the run did much work,
/// has a work budget, or would wait for a hung server again.
bool is_cheap_to_repeat(BufferedExecution& failed) {
  constexpr std::uint64_t kMaxWork = 50'000;
  const auto is_hang = [](const Finding& each) { return each.kind.name == checks::kHang.name; };
  return failed.run_result().work <= kMaxWork && !failed.scenario.clients.budget &&
         (!failed.scenario.programs.server || std::ranges::none_of(failed.run_result().findings, is_hang));
}

/// Returns a failure that may be explained by the description omitting `durable = false`, or null.
Finding* loss_by_restart(BufferedExecution& run) {
  if (!run.scenario.programs.is_durable_by_default || !is_complete(run) ||
      run.forgetting == checks::Forgetting::none)
    return nullptr;
  for (const checks::EvaluatedFinding& each : run.evaluate().all)
    if (each.status == FindingStatus::fails && may_depend_on_durability(*each.spec))
      for (Finding& finding : run.run_result().findings)
        if (finding.metric == each.spec->name) return &finding;
  return nullptr;
}

/// Executes the main run of a seed, and then passes its result through a table of follow-up handlers (`kRows`
/// in `run`). Each handler may start follow-up runs.
class SeedRunner {
 public:
  /// For a program that speaks Maelstrom's protocol, the user's request to stop for a debugger (`--stop-at`)
  /// is moved from the scenario to `stop_`. A follow-up run may replace the main run, so only a final replay
  /// of the reported run stops.
  SeedRunner(const Scenario& scenario, engine::Observer& observer, bool is_virtual)
      : scenario_(scenario),
        stop_(scenario.programs.server ? std::nullopt : std::exchange(scenario_.plan.stop, {})),
        observer_(observer),
        is_virtual_(is_virtual) {}

  metrics::Outcome run() {
    // clang-format off
    static constexpr auto kRows = std::to_array<Row>({
        // Lowest level            explains  Follow-up step
        {FollowUpLevel::least,      false,   &SeedRunner::wait_longer},
        {FollowUpLevel::least,      false,   &SeedRunner::run_untimed},
        {FollowUpLevel::signatures, false,   &SeedRunner::check_date},
        {FollowUpLevel::signatures, false,   &SeedRunner::check_durability},
        {FollowUpLevel::least,      false,   &SeedRunner::check_description},
        {FollowUpLevel::all,        false,   &SeedRunner::announce_failure},
        {FollowUpLevel::signatures, true,    &SeedRunner::repeat},
        {FollowUpLevel::signatures, true,    &SeedRunner::stop_for_debugger},
        {FollowUpLevel::signatures, true,    &SeedRunner::add_stacks},
        {FollowUpLevel::signatures, true,    &SeedRunner::verify_causes},
        {FollowUpLevel::causes,     true,    &SeedRunner::contrast_logs},
    });
    // clang-format on
    if (stop_ && !is_virtual_)
      throw CannotRun("--stop-at needs virtual time, and this program runs in real time");
    BufferedExecution reported = run_with_follow_ups(scenario_, kRows);
    metrics::ProgramResult& run_result = reported.run_result();
    run_result.effort = effort_;
    follow_up_runs_.report(run_result);
    run_result.measure(metrics::kSentMessages).add(static_cast<std::int64_t>(reported.outcome.messages.sent));
    checks::add_quotes(reported.scenario, reported.logged, follow_up_runs_.controls(), run_result.findings);
    checks::hide_secrets_in_signatures(reported.scenario, run_result.findings);
    reported.release();
    return std::move(reported.outcome);
  }

 private:
  struct Row;
  using Rows = std::span<const Row>;

  /// One follow-up handler, which applies if the scenario's `FollowUpLevel` is at least `level`. `decide`
  /// does nothing unless the result of `run` calls for it. If it starts a run that may replace `run`, it
  /// first applies `earlier`, the handlers before it in the table, to that run.
  struct Row {
    FollowUpLevel level;
    // Whether the handler only explains a failure. Such handlers need a reproducible run, so they are skipped
    // in real time, after an interruption, and if the run was stopped for exceeding its traffic limit.
    bool explains;
    void (SeedRunner::*decide)(BufferedExecution& run, Rows earlier);
  };

  // Executes `scenario` (the constructor of `BufferedExecution` does that), and applies the follow-up
  // handlers `rows` to the result in order.
  BufferedExecution run_with_follow_ups(Scenario scenario, Rows rows = {}) {
    BufferedExecution run(std::move(scenario), observer_, sink_, is_virtual_);
    effort_ += run.run_result().effort;
    for (std::size_t i = 0; i < rows.size(); ++i)
      if (run.scenario.plan.limits.follow_up_level >= rows[i].level &&
          (!rows[i].explains ||
           (is_virtual_ && !run.outcome.interrupted && checks::storm_in(run.outcome) == nullptr)))
        (this->*rows[i].decide)(run, rows.first(i));
    return run;
  }

  /// If a Maelstrom program is missing writes, replaces the run with one that has a longer recovery period.
  /// Slow convergence is only a warning, unless the scenario sets `quiet` itself.
  void wait_longer(BufferedExecution& run, Rows earlier) {
    if (transport_of(run.scenario).pace(run.scenario).is_watched || run.run_result().missing == 0 ||
        run.run_result().count_of(checks::kCrashes) > 0 || run.scenario.clients.recovery_period)
      return;
    Scenario follow_up = follow_ups::longer_recovery_period(run.scenario);
    const Duration longer = follow_up.clients.recovery_period.value();
    if (longer <= workload::kMaelstromWaits) return;
    const metrics::MaelstromMetrics maelstrom = run.run_result().maelstrom;
    run = run_with_follow_ups(std::move(follow_up), earlier);
    run.run_result().maelstrom = maelstrom;
    if (is_complete(run) && run.run_result().missing == 0)
      run.run_result().add(
          checks::kWarning,
          {.text = fmt::format(
               "nodes agree after {} without faults and clients, but not after the {} that Maelstrom waits",
               format_duration(longer), format_duration(workload::kMaelstromWaits)),
           .kind = checks::kSlow});
  }

  /// Checks that a Maelstrom program also passes without the frequent reads that measure latency, since those
  /// may help it to converge. `timed`, the run with these reads, is reported unless the run without them is
  /// worse. In real time a recovery period is expensive, so the check is then made only if the scenario sets
  /// `quiet`.
  void run_untimed(BufferedExecution& timed, Rows earlier) {
    if (!transport_of(timed.scenario).pace(timed.scenario).reads_may_help || !is_complete(timed) ||
        worst_status_of(timed) == FindingStatus::fails ||
        (!is_virtual_ && !timed.scenario.clients.recovery_period))
      return;
    Scenario follow_up = follow_ups::untimed(timed.scenario);
    if (is_virtual_) follow_up.programs.logs.clear();
    BufferedExecution second = run_with_follow_ups(std::move(follow_up), earlier);
    if (const std::optional<FindingStatus> worst_status = worst_status_of(second);
        !is_complete(second) ||
        (worst_status && (!worst_status_of(timed) || worst_status < worst_status_of(timed)))) {
      timed = std::move(second);
      return;
    }
    std::vector<Finding>& findings = timed.run_result().findings;
    for (const Finding& warning : second.run_result().findings_of(checks::kWarning))
      if (std::ranges::none_of(findings,
                               [&](const Finding& each) { return each.kind.name == warning.kind.name; }))
        findings.push_back(warning);
    timed.run_result().maelstrom = second.run_result().maelstrom;
  }

  /// Throws `CannotRun` if the seed passes at a later date, when its certificates are valid.
  void check_date(BufferedExecution& run, Rows /*earlier*/) {
    if (!run.later_date || !is_virtual_ || passes(run)) return;
    if (BufferedExecution later = run_with_follow_ups(follow_ups::later_date(run.scenario, *run.later_date));
        passes(later))
      throw CannotRun(
          fmt::format("a certificate of the nodes is not yet valid when their clocks start. The same run "
                      "passes at a later date. Set date = {:%FT%TZ} in [nodes]",
                      fmt::gmtime(*run.later_date)));
  }

  /// Uses reference runs to decide whether the nodes persist their writes. They do if a write survives a
  /// restart of all nodes. They also do if they sync a file that changes only when there are writes, even if
  /// they never load it. Returns nothing (unknown) if all synced files change without writes, too.
  ///
  /// Any changed file counts as persistence where these runs are impossible: in real time, where syncs are
  /// not visible, and for a program that generates its own writes.
  std::optional<bool> stores_writes(BufferedExecution& failed) {
    if (!failed.run_result().has_changed_files) return false;
    if (!is_virtual_ || scenario::generates_own_writes(scenario_)) return true;
    const std::optional<PersistenceEvidence> with =
        follow_up_runs_.to(follow_ups::fault_free_files(scenario_, true)).measured.disks;
    if (!with || with->survives_restart) return true;
    if (with->synced_files.empty()) return false;
    const std::optional<PersistenceEvidence> without =
        follow_up_runs_.to(follow_ups::fault_free_files(scenario_, false)).measured.disks;
    if (without && std::ranges::includes(without->synced_files, with->synced_files)) return {};
    return true;
  }

  /// Handles writes lost in a restart when the description does not set `durable`, the key that says whether
  /// nodes must keep their writes across a restart. Nodes that persist nothing forget their data in a
  /// restart, even if peers restore it later. For them, the run is replaced by one with `durable = false`,
  /// and what still fails there is a real failure. If nothing fails, the result is an error in the
  /// description, since only the user knows whether the program promises durability.
  void check_durability(BufferedExecution& run, Rows earlier) {
    Finding* const loss = loss_by_restart(run);
    if (loss == nullptr) return;
    const std::optional<bool> stores = stores_writes(run);
    if (stores == true) {
      if (run.forgetting == checks::Forgetting::seen)
        loss->text += ". If the nodes keep their data only in memory, set durable = false in [nodes]";
      return;
    }
    const std::string text = run.evaluate().failures().front().text;
    run = run_with_follow_ups(follow_ups::in_memory(scenario_), earlier);
    run.run_result().seems_in_memory = stores == false;
    if (!run.evaluate().has_new_failure())
      run.run_result().description_error = fmt::format(
          "{}. Nothing shows that the nodes store their writes, so they may keep them in memory. If they do, "
          "set durable = false in [nodes], and this run passes. With durable = true, it fails",
          text);
  }

  /// Throws `CannotRun` if clients observe no write even without faults, since the description is then wrong.
  void check_description(BufferedExecution& run, Rows /*earlier*/) {
    if (run.why_nothing_observed.empty()) return;
    if (scenario_.faults.empty() && run.do_writes_fail) throw WritesFail(run.why_nothing_observed);
    if (scenario_.faults.empty()) throw CannotRun(run.why_nothing_observed);
    const ExecutionResult reference = follow_up_runs_.to(follow_ups::fault_free_reads(scenario_));
    if (const std::string why = reference.refusal + reference.why_nothing_observed; !why.empty())
      throw CannotRun(why);
  }

  /// Announces a failure to the observer early, since the remaining handlers cannot change the verdict.
  void announce_failure(BufferedExecution& run, Rows /*earlier*/) {
    if (const std::vector<Finding> failures = run.evaluate().failures();
        is_complete(run) && worst_status_of(run) == FindingStatus::fails && !failures.empty())
      announce(failures.front(), run.scenario, observer_);
  }

  /// Replays the run in two cases: for the first failure of a scenario, to report whether it reproduces; and
  /// to write the logs that the user wants, if the reported run kept none.
  void repeat(BufferedExecution& run, Rows /*earlier*/) {
    const bool is_first = scenario_.plan.limits.follow_up_level == FollowUpLevel::all &&
                          worst_status_of(run) && is_cheap_to_repeat(run) &&
                          time_modes().is_first_failure(scenario_);
    Scenario follow_up = follow_ups::replay(run.scenario);
    if (run.scenario.programs.logs.empty()) follow_up.programs.logs = scenario_.programs.logs;
    if (!is_first && follow_up.programs.logs.empty()) return;
    follow_up.plan.keeps_run_log = false;
    BufferedExecution second(std::move(follow_up), observer_, nullptr, true);
    effort_ += second.run_result().effort;
    if (is_first && !second.outcome.interrupted) run.run_result().repeats = how_it_repeats(run, second);
  }

  void stop_for_debugger(BufferedExecution& run, Rows /*earlier*/) {
    if (!stop_) return;
    Scenario follow_up = follow_ups::replay(run.scenario);
    follow_up.plan.stop = stop_;
    run_with_follow_ups(std::move(follow_up));
  }

  /// Reruns the seed under a tracer to add a stack to each crash and hang. If the log named no stack frame,
  /// the signature takes one from that stack. Crashes below a wrapper script may then turn out to be
  /// duplicates, of which only the first is kept.
  void add_stacks(BufferedExecution& run, Rows /*earlier*/) {
    const auto needs_stack = [&run](const Finding& each) {
      return each.is_missing_frame() || (each.exit && run.scenario.plan.keeps_run_log);
    };
    std::vector<scenario::TracedExit> ends;
    bool has_hang = false;
    for (const Finding& finding : run.run_result().findings | std::views::filter(needs_stack)) {
      ends.push_back({finding.node, finding.at});
      has_hang |= finding.exit.value().by == ProcessExit::Cause::hang;
    }
    if (ends.empty()) return;

    ExecutionResult traced = follow_up_runs_.to(follow_ups::stacks(run.scenario, std::move(ends), has_hang));
    // An interrupted trace leaves the signatures incomplete.
    run.outcome.interrupted |= traced.outcome.interrupted;
    std::vector<Finding>& others = traced.run_result().findings;
    std::set<std::string> seen;
    for (Finding& finding : std::exchange(run.run_result().findings, {})) {
      const auto other = std::ranges::find_if(
          others, [&](const Finding& each) { return each.exit && checks::is_same_event(each, finding); });
      if (needs_stack(finding) && other != others.end()) {
        finding.exit.value().stack = std::exchange(other->exit, {}).value().stack;
        checks::name_by_stack(finding);
      }
      if (!finding.exit || finding.counts_as.empty() ||
          seen.insert(finding.counts_as + checks::signature_of(finding)).second)
        run.run_result().findings.push_back(std::move(finding));
    }
  }

  void verify_causes(BufferedExecution& run, Rows /*earlier*/) {
    checks::verify_causes(
        run.scenario,
        std::bind_front(&FollowUpRuns::without_faults, &follow_up_runs_, std::cref(run.scenario)),
        run.run_result());
  }

  /// Makes the control run without any fault, if the signature of every failure names only a symptom that
  /// different bugs may share. The report then quotes the log lines that occur only in the failing run, for
  /// which `checks::add_quotes` needs the logs of the control run. Usually that run is already cached.
  void contrast_logs(BufferedExecution& run, Rows /*earlier*/) {
    const std::vector<Finding> failures = run.evaluate().failures();
    const auto needs_quote = [](const Finding& each) {
      return each.log.empty() && checks::names_only_a_symptom(each);
    };
    if (run.scenario.faults.empty() || run.logged.messages.empty() || failures.empty() ||
        !std::ranges::all_of(failures, needs_quote))
      return;
    std::set<FaultId> all;
    for (std::size_t id = 1; id <= run.scenario.faults.size(); ++id) all.insert(static_cast<FaultId>(id));
    follow_up_runs_.without_faults(run.scenario, all);
  }

  Scenario scenario_;
  std::optional<scenario::DebugStop> stop_;
  engine::Observer& observer_;
  metrics::EventSink* sink_ = observer_.events();
  bool is_virtual_;
  FollowUpRuns follow_up_runs_{unobserved_runs(observer_, is_virtual_)};
  metrics::SearchEffort effort_;  // The work of the runs that did not go through `follow_up_runs_`.
};

}  // namespace

metrics::Outcome run_seed(const Scenario& scenario, engine::Observer& observer, bool is_virtual) {
  return SeedRunner(scenario, observer, is_virtual).run();
}

}  // namespace hearsay::harness
