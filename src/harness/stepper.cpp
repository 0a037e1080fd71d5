#include "harness/stepper.hpp"

#include <numeric>
#include <optional>
#include <utility>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/wait.hpp"
#include "gossip/engine/finish.hpp"
#include "harness/certain_failure.hpp"
#include "harness/follow_ups.hpp"

namespace hearsay::harness {
namespace {

engine::Progress::Stage stage_of(history::Phase phase) {
  using history::Phase;
  using Stage = engine::Progress::Stage;
  if (phase < Phase::load) return Stage::start;
  if (phase < Phase::wait) return Stage::load;
  return phase == Phase::wait ? Stage::recovery : Stage::last_checks;
}

std::optional<scenario::TrafficLimit> traffic_limit_of(const scenario::Scenario& scenario) {
  if (const std::optional<std::uint64_t>& max = scenario.clients.traffic_limit)
    return scenario::TrafficLimit{*max, kNever, max};
  return scenario.plan.traffic_limit;
}

}  // namespace

Stepper::Stepper(const scenario::Scenario& scenario, engine::Observer& observer, ProgramWorld& world,
                 FollowUpRuns& follow_up_runs)
    : scenario_(scenario),
      observer_(observer),
      world_(world),
      follow_up_runs_(follow_up_runs),
      flood_meter_(world.history(), world.commit_counter().messages()),
      traffic_limit_(traffic_limit_of(scenario)) {
  // A flood is traffic far above that of a fault-free run, so a run without faults needs no flood meter.
  if (scenario.programs.server && !scenario.faults.empty() && !follow_ups::is_follow_up(scenario))
    world.history().add_observer(flood_meter_);
}

void Stepper::after_step() {
  world_.run_result().cut_short = has_spent_budget();
  if (traffic_limit_) check_traffic_limit(*traffic_limit_);
  if (std::optional<metrics::Finding> flood = world_.transport().flood()) {
    world_.add_crash(flood->text + " at " + format_time(now()), flood->kind, flood->node,
                     {metrics::Symptom::crash});
    has_failed_ = true;
  }
  if (const std::size_t count = world_.run_result().findings.size();
      std::exchange(findings_seen_, count) != count) {
    const checks::EvaluatedFindings findings = world_.evaluate_so_far();
    has_failed_ |= has_what_it_wants(findings);
    announce_failure(findings, false);
  }
  if (!has_failed_) check_flood();
  is_interrupted_ = observer_.interrupted();
  report_progress();
}

bool Stepper::has_spent_budget() const {
  return scenario_.clients.budget && world_.run_result().work > *scenario_.clients.budget + extra_budget_;
}

/// Fails the run if its traffic is far above that of a fault-free reference run. The reference run gets the
/// same work budget. If it exhausts the budget too, the traffic is not a flood.
void Stepper::check_flood() {
  if (!(has_spent_budget() ? flood_meter_.is_high(now()) : flood_meter_.is_obvious_flood(now()))) return;
  const std::optional<history::FaultFreeReference> fault_free =
      follow_up_runs_
          .to(follow_ups::fault_free_traffic(scenario_, scenario_.cluster.nodes, true, now(),
                                             scenario_.clients.budget))
          .measured.traffic;
  std::optional<metrics::Finding> flood =
      fault_free ? flood_meter_.flood_compared_with(*fault_free, now()) : std::nullopt;
  if (!flood) return flood_meter_.accept(now());
  world_.run_result().add(checks::kCrashes, *std::move(flood));
  world_.run_result().cut_short = false;  // A larger budget would not change the verdict.
  has_failed_ = true;
}

void Stepper::report_progress() {
  const auto real = std::chrono::steady_clock::now();
  if (real < next_progress_) return;
  next_progress_ = real + std::chrono::milliseconds(100);
  engine::Progress progress =
      engine::progress_of(world_.commit_counter(), world_.history().has_begun() ? now() : 0, expected_end_);
  progress.stage = stage_of(world_.history().phase().phase);
  observer_.progress(progress);
}

/// Tells the user of a failure early, but only if no follow-up run can retract it. A follow-up run could
/// still show that the description needs `durable = false` (the nodes keep data only in memory) or a later
/// `date` (a certificate is not yet valid), or that a Maelstrom program is only slow.
void Stepper::announce_failure(const checks::EvaluatedFindings& findings, bool has_waited) {
  const auto failure = std::ranges::find_if(findings.all, [&](const checks::EvaluatedFinding& each) {
    if (each.status != checks::FindingStatus::fails) return false;
    const bool may_be_in_memory = may_depend_on_durability(*each.spec) &&
                                  scenario_.programs.is_durable_by_default &&
                                  world_.history().has_any_gone_down();
    return !each.spec->may_recover || (has_waited && scenario_.programs.server && !may_be_in_memory);
  });
  if (scenario_.plan.limits.follow_up_level == scenario::FollowUpLevel::all &&
      failure != findings.all.end() && world_.history().has_begun() && !world_.transport().later_date())
    announce(failure->finding, scenario_, observer_);
}

std::uint64_t Stepper::sent_since_start() {
  const std::vector<std::uint64_t>& by_node = world_.transport().sent_by();
  return std::accumulate(by_node.begin(), by_node.end(), std::uint64_t{0});
}

void Stepper::idle_until(Tick end) {
  sent_before_idle_ = sent_since_start();
  step_until(end);
  if (scenario_.plan.is_checked)
    world_.run_result()
        .measure(checks::kIdlePackets)
        .add(static_cast<std::int64_t>(sent_since_start() - sent_before_idle_));
}

/// Ends the run with a warning if the nodes have sent more than `limit` allows. The limit does not apply
/// while the cluster forms, or after the checks have concluded, since those phases have a different load.
void Stepper::check_traffic_limit(const scenario::TrafficLimit& limit) {
  const history::PhaseChange& phase = world_.history().phase();
  const bool is_idle = phase.phase == history::Phase::idle;
  const std::uint64_t sent =
      is_idle ? sent_since_start() - sent_before_idle_ : world_.commit_counter().messages().sent;
  if (is_idle ? sent <= limit.while_idle.value_or(sent)
              : !limit.is_exceeded(sent, now()) || phase.phase >= history::Phase::end)
    return;
  world_.run_result().cut_short = true;
  world_.run_result().measure(checks::kStormPackets).add(static_cast<std::int64_t>(sent));
  world_.run_result().add(
      checks::kWarning,
      {.text = "the nodes sent " + format_count(sent, scenario_.programs.server ? "packet" : "message") +
               " in " +
               (is_idle ? format_time(now() - phase.at) + " before any write or fault" : format_time(now())) +
               ", so Hearsay ended the run",
       .kind = checks::kTrafficStorm,
       .at = is_idle ? 0 : now()});
}

bool Stepper::has_what_it_wants(const checks::EvaluatedFindings& findings) const {
  if (!scenario_.plan.traced.empty())
    return std::ranges::count_if(findings.all,
                                 [](const checks::EvaluatedFinding& each) {
                                   return each.finding.exit.has_value();
                                 }) >= std::ssize(scenario_.plan.traced) &&
           std::ranges::all_of(scenario_.plan.traced, [this](const auto& each) { return each.at <= now(); });
  return checks::has_what_it_wants(scenario_.plan.limits, findings);
}

}  // namespace hearsay::harness
