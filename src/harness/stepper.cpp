#include "harness/stepper.hpp"

#include <numeric>
#include <optional>
#include <utility>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/wait.hpp"
#include "gossip/engine/finish.hpp"
#include "harness/certain_failure.hpp"

namespace hearsay::harness {
namespace {

engine::Progress::Stage stage_of(history::Phase phase) {
  using history::Phase;
  using Stage = engine::Progress::Stage;
  if (phase < Phase::load) return Stage::start;
  if (phase < Phase::wait) return Stage::load;
  return phase == Phase::wait ? Stage::recovery : Stage::last_checks;
}

}  // namespace

/// Call this after each step.
void Stepper::watch() {
  world_.found().cut_short = has_spent_budget();
  if (limit_) end_at(*limit_);
  if (std::optional<metrics::Finding> flood = world_.transport().flood()) {
    note(flood->text + " at " + format_time(now()), flood->kind, flood->node, {metrics::Symptom::crash});
    has_failed_ = true;
  }
  if (const std::size_t count = world_.found().findings.size();
      std::exchange(findings_seen_, count) != count) {
    const checks::JudgedFindings judged_findings =
        checks::judge(scenario_, world_.found().findings, world_.history().excuses().all());
    has_failed_ |= has_what_it_wants(judged_findings);
    announce_failure(judged_findings, false);
  }
  stepped();
  interrupted_ = observer_.interrupted();
  const auto real = std::chrono::steady_clock::now();
  if (real < next_progress_) return;
  next_progress_ = real + std::chrono::milliseconds(100);
  engine::Progress progress =
      engine::progress_of(world_.commit_counter(), world_.history().has_begun() ? now() : 0, expected_end_);
  progress.stage = stage_of(world_.history().phase().phase);
  observer_.progress(progress);
}

/// A further run may still show that the description is wrong, or that a Maelstrom program is only slow.
void Stepper::announce_failure(const checks::JudgedFindings& judged_findings, bool has_waited) {
  const auto failure = std::ranges::find_if(judged_findings.all, [&](const checks::JudgedFinding& each) {
    if (each.status != checks::FindingStatus::fails) return false;
    const bool may_be_in_memory = may_need_a_disk(*each.spec) && scenario_.programs.is_durable_by_default &&
                                  world_.history().has_any_gone_down();
    return !each.spec->may_mend || (has_waited && scenario_.programs.server && !may_be_in_memory);
  });
  if (limits_.asks == scenario::Asks::all && failure != judged_findings.all.end() &&
      world_.history().has_begun() && !world_.transport().later_date())
    announce(failure->finding, scenario_, observer_);
}

std::optional<scenario::TrafficLimit> Stepper::traffic_limit() const {
  if (const std::optional<std::uint64_t>& max = scenario_.clients.traffic_limit)
    return scenario::TrafficLimit{*max, kNever, max};
  return scenario_.plan.traffic_limit;
}

std::uint64_t Stepper::sent_since_start() {
  const std::vector<std::uint64_t>& by_node = world_.transport().sent_by();
  return std::accumulate(by_node.begin(), by_node.end(), std::uint64_t{0});
}

void Stepper::idle_until(Tick end) {
  sent_before_idle_ = sent_since_start();
  step_until(end);
  if (scenario_.plan.is_checked)
    world_.found()
        .measure(checks::kIdlePackets)
        .add(static_cast<std::int64_t>(sent_since_start() - sent_before_idle_));
}

/// The start and the phases after the end have a load of their own, so the limit does not fit them.
void Stepper::end_at(const scenario::TrafficLimit& limit) {
  const history::PhaseChange& phase = world_.history().phase();
  const bool is_idle = phase.phase == history::Phase::idle;
  const std::uint64_t sent =
      is_idle ? sent_since_start() - sent_before_idle_ : world_.commit_counter().messages().sent;
  if (is_idle ? sent <= limit.while_idle.value_or(sent)
              : !limit.is_exceeded(sent, now()) || phase.phase >= history::Phase::end)
    return;
  world_.found().cut_short = true;
  world_.found().measure(checks::kStormPackets).add(static_cast<std::int64_t>(sent));
  world_.found().add(
      checks::kWarning,
      {.text = "the nodes sent " + format_count(sent, scenario_.programs.server ? "packet" : "message") +
               " in " +
               (is_idle ? format_time(now() - phase.at) + " before any write or fault" : format_time(now())) +
               ", so Hearsay ended the run",
       .kind = checks::kTrafficStorm,
       .at = is_idle ? 0 : now()});
}

bool Stepper::has_what_it_wants(const checks::JudgedFindings& judged_findings) const {
  if (!scenario_.plan.traced.empty())
    return std::ranges::count_if(judged_findings.all,
                                 [](const checks::JudgedFinding& each) {
                                   return each.finding.exit.has_value();
                                 }) >= std::ssize(scenario_.plan.traced) &&
           std::ranges::all_of(scenario_.plan.traced, [this](const auto& each) { return each.at <= now(); });
  return checks::has_what_it_wants(limits_, judged_findings);
}

void Stepper::note(const std::string& text, const metrics::FindingKind& kind, NodeId node,
                   std::vector<metrics::Symptom> symptoms) {
  world_.history().add(
      metrics::Finding{.text = text,
                       .kind = kind,
                       .node = node,
                       .at = now(),
                       .metric = std::string(checks::kCrashes),
                       .scope = {std::move(symptoms)},
                       .takes_out = node == kInitiator ? std::nullopt : std::optional(node)});
}

}  // namespace hearsay::harness
