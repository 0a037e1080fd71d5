#include "harness/one_seed.hpp"

#include <fmt/format.h>

#include <fmt/chrono.h>
#include <algorithm>
#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/judging/judge.hpp"
#include "checks/judging/signature.hpp"
#include "checks/kinds.hpp"
#include "harness/phases.hpp"
#include "harness/second_runs.hpp"
#include "harness/time_modes.hpp"
#include "harness/transport.hpp"
#include "metrics/loss.hpp"

namespace hearsay::harness {
namespace {

constexpr NodeId kMaxSideBySide = 50;  // each node needs some open files

std::string told(const Transcript& run, Transcript::const_iterator written) {
  if (written == run.end()) return "nothing";
  return fmt::format("node {} wrote {} at {}", written->node, quoted_output(written->line),
                     format_duration(written->at));
}

/// Says whether a second run of the same seed was the same. The text is a part of a sentence.
std::string how_it_repeats(const Transcript& first, const Transcript& second) {
  const auto [one, other] = std::ranges::mismatch(first, second);
  if (one == first.end() && other == second.end()) return "repeats exactly under this seed";
  return fmt::format("does not repeat exactly: first {}, then, in a second run, {}", told(first, one),
                     told(second, other));
}

/// One run that may or may not be reported. It keeps what the observer would get, except for progress.
class BufferedRun final : private engine::Observer, private metrics::EventSink {
 public:
  /// `sink` is that of the observer.
  BufferedRun(scenario::Scenario scenario, engine::Observer& observer, metrics::EventSink* sink,
              Tick open_until)
      : scenario_(std::move(scenario)), observer_(&observer), sink_(sink), open_until_(open_until) {}

  void start(bool is_virtual) {
    run_ = run_once(scenario_, *this, is_virtual ? &transcript_ : nullptr, open_until_);
  }

  metrics::Outcome& outcome() { return run_.outcome; }
  metrics::ProgramResult& found() {
    return run_.outcome.programs ? *run_.outcome.programs : run_.outcome.programs.emplace();
  }
  bool is_whole() { return !run_.outcome.interrupted && !found().cut_short; }

  /// The gravest standing of its mistakes; nothing if it has none.
  std::optional<checks::FindingStatus> standing() {
    if (checks::mistakes_in(found()).empty()) return {};
    return checks::judge(scenario_, run_.outcome).gravest();
  }

  const OneRun& shown() const { return run_; }
  bool passes() {
    return is_whole() && !has_lost_versions(run_.outcome) && run_.why_blind.empty() &&
           found().description_error.empty() && standing() != checks::FindingStatus::fails;
  }
  bool has_logs() const { return !scenario_.programs.logs.empty(); }

  /// Runs it again in virtual time, and notes whether that is the same. The logs then go to this folder.
  void repeat(engine::Observer& observer, const std::string& logs, bool notes) {
    BufferedRun second(prepare(scenario_, {Purpose::replay}), observer, nullptr, open_until_);
    second.scenario_.programs.logs = logs;
    second.scenario_.programs.keeps_run_log = false;
    second.scenario_.programs.stop.reset();
    second.start(true);
    found().effort += second.found().effort;
    if (!notes || second.run_.outcome.interrupted) return;
    found().repeats = second.run_.outcome.trace_digest != run_.outcome.trace_digest
                          ? "does not repeat exactly: a second run sent other packets, or at other times"
                      : second.transcript_ == transcript_ && standing() && !second.standing()
                          ? "does not repeat exactly: a second run did not fail"
                          : how_it_repeats(transcript_, second.transcript_);
  }

  /// Runs it again in virtual time, until the user lets it go on.
  void repeat_with_stop(engine::Observer& observer, const scenario::DebugStop& stop) {
    BufferedRun second(prepare(scenario_, {Purpose::replay}), observer, nullptr, open_until_);
    second.scenario_.programs.logs.clear();
    second.scenario_.programs.stop = stop;
    second.start(true);
  }

  /// Completes the signatures of its findings, and tests their blame.
  void explain(engine::Observer& observer) {
    SecondRuns controls(scenario_, unobserved_runs(observer, true, open_until_));
    controls.add_stacks(found().findings);
    if (!scenario_.programs.shortcuts.trusts_causes) controls.verify_causes(observer, found());
    controls.report(found());
  }

  /// Tells the observer what happened.
  metrics::Outcome report(engine::Observer& observer) {
    found().measure(metrics::kSentMessages).add(static_cast<std::int64_t>(run_.outcome.messages.sent));
    checks::hide_secrets_in_signatures(scenario_, found().findings);
    observer.ready({});
    for (const Version version : published_) observer.published(version);
    for (const Learned& each : learned_) observer.learned(each.version, each.at, each.holders, each.commits);
    for (const metrics::Event& event : events_) {
      sink_->reached(event.at);
      sink_->happened(event);
    }
    return std::move(run_.outcome);
  }

 private:
  struct Learned {
    Version version;
    Tick at;
    NodeId holders;
    bool commits;
  };

  void published(Version version) override { published_.push_back(version); }
  void learned(Version version, Tick at, NodeId holders, bool commits) override {
    learned_.push_back({version, at, holders, commits});
  }
  void progress(const engine::Progress& progress) override { observer_->progress(progress); }
  bool interrupted() override { return observer_->interrupted(); }
  std::optional<Duration> recall(const metrics::SearchHint& hint) override { return observer_->recall(hint); }
  metrics::EventSink* events() override { return sink_ == nullptr ? nullptr : this; }
  void happened(const metrics::Event& event) override { events_.push_back(event); }

  scenario::Scenario scenario_;
  engine::Observer* observer_;
  metrics::EventSink* sink_;
  Tick open_until_;
  Transcript transcript_;
  OneRun run_;
  std::vector<Version> published_;
  std::vector<Learned> learned_;
  std::vector<metrics::Event> events_;
};

/// Adds the warnings of kinds that `to` lacks.
void add_warnings(const metrics::ProgramResult& from, metrics::ProgramResult& to) {
  for (const metrics::Finding& warning : from.findings_of(checks::kWarning))
    if (std::ranges::none_of(
            to.findings, [&](const metrics::Finding& each) { return each.kind.name == warning.kind.name; }))
      to.findings.push_back(warning);
}

/// Observes a run on another thread, where the real observer must not be called.
class Stoppable final : public engine::Observer {
 public:
  explicit Stoppable(metrics::HintSource& memory) : memory_(memory) {}
  bool interrupted() override { return is_stopped_; }
  std::optional<Duration> recall(const metrics::SearchHint& hint) override { return memory_.recall(hint); }
  void stop() { is_stopped_ = true; }

 private:
  metrics::HintSource& memory_;
  std::atomic<bool> is_stopped_ = false;
};

class OneSeed {
 public:
  OneSeed(const scenario::Scenario& scenario, engine::Observer& observer, RunMode setting)
      : scenario_(scenario),
        pace_(transport_of(scenario).pace(scenario)),
        stop_(has_one_run() ? std::nullopt : std::exchange(scenario_.programs.stop, {})),
        observer_(observer),
        sink_(observer.events()),
        is_virtual_(setting.is_virtual),
        has_second_processor_(setting.is_alone && scenario.cluster.nodes <= kMaxSideBySide &&
                              std::thread::hardware_concurrency() > 1) {}

  metrics::Outcome run() {
    if (stop_ && !is_virtual_)
      throw CannotRun("--stop-at needs virtual time, and this program runs in real time");
    BufferedRun reported = judged_run();
    if (const auto date = reported.shown().later_date; date && is_virtual_ && !reported.passes())
      check_date(reported, *date);
    if (metrics::Finding* const loss = loss_by_restart(reported)) {
      if (const StoresWrites stores = stores_writes(reported); stores == StoresWrites::yes) {
        loss->text += ". If the nodes keep their data only in memory, set durable = false in [nodes]";
      } else {
        reported = run_as_in_memory(reported);
        reported.found().seems_in_memory = stores == StoresWrites::no;
      }
    }
    if (!reported.shown().why_blind.empty()) check_description(reported);
    if (!is_virtual_ || reported.outcome().interrupted || scenario_.programs.is_second_run ||
        checks::storm_in(reported.outcome()) != nullptr)
      return reported.report(observer_);
    const bool is_first =
        reported.standing() && is_cheap(reported) && time_modes().is_first_failure(scenario_);
    const std::string logs = reported.has_logs() ? "" : scenario_.programs.logs;
    if (is_first || !logs.empty()) reported.repeat(observer_, logs, is_first);
    if (stop_) reported.repeat_with_stop(observer_, *stop_);
    reported.explain(observer_);
    return reported.report(observer_);
  }

 private:
  bool has_one_run() const { return pace_.is_watched && !pace_.reads_may_help; }

  BufferedRun judged_run() {
    return pace_.reads_may_help ? timed_and_quiet() : quiet(scenario_, observer_, kNever);
  }

  /// Throws CannotRun if the seed passes once its certificates are valid.
  void check_date(BufferedRun& failed, std::int64_t date) {
    scenario::Scenario later = scenario_;
    later.programs.date = date;
    later.programs.logs.clear();
    later.programs.stop.reset();
    BufferedRun second = attempt(std::move(later), observer_, kNever);
    failed.found().effort += second.found().effort;
    if (second.passes())
      throw CannotRun(
          fmt::format("a certificate of the nodes is not yet valid when their clocks start. The same run "
                      "passes at a later date. Set "
                      "date = {:%FT%TZ} in [nodes]",
                      fmt::gmtime(date)));
  }

  /// Returns a failure that may come only from the lack of durable = false, if the run has one.
  metrics::Finding* loss_by_restart(BufferedRun& run) const {
    if (!scenario_.programs.is_durable_by_default || scenario_.programs.is_second_run || !run.is_whole() ||
        !run.shown().has_ends)
      return nullptr;
    for (const checks::JudgedFinding& each : checks::judge(scenario_, run.outcome()).all)
      if (each.status == checks::FindingStatus::fails && each.spec->may_mend)
        for (metrics::Finding& finding : run.found().findings)
          if (finding.metric == each.spec->name) return &finding;
    return nullptr;
  }

  /// In real time, Hearsay sees no syncs.
  StoresWrites stores_writes(BufferedRun& failed) {
    if (!failed.found().has_changed_files) return StoresWrites::no;
    if (!is_virtual_) return StoresWrites::yes;
    SecondRuns controls(scenario_, unobserved_runs(observer_, true, kNever));
    const StoresWrites stores = controls.stores_writes();
    controls.report(failed.found());
    return stores;
  }

  /// Runs the seed with durable = false. What still fails needs no disk. If nothing does, only the user knows
  /// what the program promises.
  BufferedRun run_as_in_memory(BufferedRun& failed) {
    const std::string loss = checks::judge(scenario_, failed.outcome()).failures().front().text;
    scenario_.programs.durable = false;
    BufferedRun second = judged_run();
    second.found().effort += failed.found().effort;
    if (!checks::judge(scenario_, second.outcome()).has_new_failure())
      second.found().description_error = fmt::format(
          "{}. Nothing shows that the nodes store their writes, so they may keep them in memory. If they do, "
          "set "
          "durable = false in [nodes], and this run passes. With durable = true, it fails",
          loss);
    return second;
  }

  /// Whether the seed repeats a failure is not worth a long wait, or more work than a budget allows. A search
  /// does not show it.
  bool is_cheap(BufferedRun& failed) const {
    constexpr std::uint64_t kMaxWork = 50'000;
    const auto is_hang = [](const metrics::Finding& each) { return each.kind.name == checks::kHang.name; };
    return failed.found().work <= kMaxWork && !scenario_.clients.budget &&
           !scenario_.programs.shortcuts.is_in_search && scenario_.programs.purpose != Purpose::row &&
           (!scenario_.programs.server || std::ranges::none_of(failed.found().findings, is_hang));
  }

  /// Throws CannotRun if clients see nothing even without faults.
  void check_description(BufferedRun& blind) {
    SecondRuns controls(scenario_, unobserved_runs(observer_, is_virtual_, kNever));
    const std::string why = scenario_.faults.empty() ? blind.shown().why_blind : controls.why_blind();
    controls.report(blind.found());
    if (scenario_.faults.empty() && blind.shown().do_writes_fail) throw WritesFail(why);
    if (!why.empty()) throw CannotRun(why);
  }

  BufferedRun attempt(scenario::Scenario scenario, engine::Observer& observer, Tick open_until) const {
    BufferedRun made(std::move(scenario), observer, sink_, open_until);
    made.start(is_virtual_);
    return made;
  }

  /// In real time a quiet time is dear, so the scenario must ask for it.
  BufferedRun timed_and_quiet() {
    scenario::Scenario plain = prepare(scenario_, {Purpose::untimed});
    plain.clients.timed = false;
    if (is_virtual_) plain.programs.logs.clear();
    // The timed run has judged what faults without an end do in the long run.
    const Tick open_until = scenario::last_deadline(plain) - plain.publish.deadline + kSecond;
    Stoppable beside(observer_);
    std::future<BufferedRun> later =
        std::async(has_second_processor_ ? std::launch::async : std::launch::deferred,
                   [&] { return quiet(plain, has_second_processor_ ? beside : observer_, open_until); });
    const std::unique_ptr<Stoppable, void (*)(Stoppable*)> stops(&beside, [](Stoppable* it) { it->stop(); });

    BufferedRun timed = attempt(scenario_, observer_, kNever);
    if (!timed.is_whole() || timed.standing() == checks::FindingStatus::fails ||
        (!is_virtual_ && !scenario_.clients.quiet))
      return timed;
    while (later.wait_for(std::chrono::milliseconds(20)) == std::future_status::timeout)
      if (observer_.interrupted()) beside.stop();
    BufferedRun second = later.get();
    timed.found().effort += second.found().effort;
    second.found().effort = timed.found().effort;
    if (!second.is_whole() ||
        (second.standing() && (!timed.standing() || second.standing() < timed.standing())))
      return second;
    add_warnings(second.found(), timed.found());
    timed.found().maelstrom = second.found().maelstrom;
    return timed;
  }

  /// Slow is not wrong: unless the scenario sets the quiet time, nodes get as long as in a timed run.
  BufferedRun quiet(scenario::Scenario scenario, engine::Observer& observer, Tick open_until) const {
    BufferedRun first = attempt(scenario, observer, open_until);
    const Duration longer = 2 * scenario.publish.deadline;
    if (has_one_run() || first.found().lacking == 0 || first.found().count_of(checks::kCrashes) > 0 ||
        scenario.clients.quiet || longer <= workload::kMaelstromWaits)
      return first;
    scenario.clients.quiet = longer;
    BufferedRun second = attempt(prepare(std::move(scenario), {Purpose::longer_quiet}), observer, open_until);
    second.found().effort += first.found().effort;
    second.found().maelstrom = first.found().maelstrom;
    if (second.is_whole() && second.found().lacking == 0)
      second.found().add(
          checks::kWarning,
          {.text = fmt::format(
               "nodes agree after {} without faults and clients, but not after the {} that Maelstrom waits",
               format_duration(longer), format_duration(workload::kMaelstromWaits)),
           .kind = checks::kSlow});
    return second;
  }

  scenario::Scenario scenario_;
  PhaseTiming pace_;
  std::optional<scenario::DebugStop> stop_;  // for a repeat, once it is known which run is reported
  engine::Observer& observer_;
  metrics::EventSink* sink_;
  bool is_virtual_;
  bool has_second_processor_;
};

}  // namespace

metrics::Outcome run_seed(const scenario::Scenario& scenario, engine::Observer& observer, RunMode setting) {
  return OneSeed(scenario, observer, setting).run();
}

}  // namespace hearsay::harness
