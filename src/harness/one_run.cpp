#include "harness/one_run.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/inherited_variables.hpp"
#include "base/unicode.hpp"
#include "checks/kinds.hpp"
#include "harness/phases.hpp"
#include "host/errors.hpp"
#include "host/file_limit.hpp"

namespace hearsay::harness {
namespace {

class OneStart : private Phases {
 public:
  OneStart(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript)
      : Phases(scenario, observer, transcript) {}

  OneRun run() try {
    OneRun made = limits_.yardstick == scenario::Yardstick::none ? run_all() : OneRun{.measured = measure()};
    metrics::ProgramResult& found = made.outcome.programs.emplace(world_.found());
    found.effort.add(limits_.name, {.runs = 1, .work = found.work, .calls = world_.cluster().calls()});
    answers_.report(found);
    made.logged = world_.take_logged();
    if (!made.why_blind.empty()) made.why_blind = with_complaint(made.why_blind, made.logged);
    if (!is_answer() && (!checks::mistakes_in(found).empty() || !found.description_error.empty() ||
                         has_lost_versions(made.outcome)))
      made.later_date = world_.transport().later_date();
    return made;
  } catch (const CannotRun& error) {
    std::string explained = world_.transport().explained(error.what());
    if (!world_.history().has_formed() && world_.history().is_any_down() &&
        !scenario::has_containers(scenario_.programs))
      explained += fmt::format("{}{}", !explained.contains('\n') ? ". " : "\n", kHowToPassVariables);
    if (!world_.history().has_formed() && !world_.cluster().is_virtual())
      explained +=
          "\nIf it must change files outside of {dir}, name their folder in [nodes]: shared = [\"PATH\"]";
    if (explained == error.what()) throw;
    throw CannotRun(explained);
  }

 private:
  /// The program's own error is a likelier cause than the description, so it comes first.
  std::string with_complaint(const std::string& why, const checks::Logged& logged) const {
    metrics::Finding failure;
    checks::add_quote(logged, failure);
    if (failure.log.empty()) return why;
    std::string text = lower_case(failure.heading_of_log) + ':';
    for (const std::string& line : checks::gist_of(failure.log, true)) text += quoted_line(line);
    return text + "\nIn that run, " + why;
  }

  Measurements measure() try {
    switch (limits_.yardstick) {
      case scenario::Yardstick::traffic:
        return {.traffic = measure_traffic()};
      case scenario::Yardstick::writers:
        return {.writers = count_writers()};
      case scenario::Yardstick::writes:
        return {.writes = measure_writes()};
      case scenario::Yardstick::own_numbers:
        return {.own_numbers = read_own_numbers()};
      default:
        return {.disks = watch_disks()};
    }
  } catch (const host::Abandoned&) {
    return {};
  }

  /// How many nodes take a write. It returns nothing if the run is interrupted.
  std::optional<NodeId> count_writers() {
    constexpr std::uint32_t kTries = 3;
    start();
    if (!goes_on()) return interrupted_ ? std::nullopt : std::optional<NodeId>(0);
    world_.heal();
    world_.history().add(history::PhaseChange{now(), history::Phase::after});
    step_until(kNever, [this] { return world_.last_writes().tries() >= kTries ? 0 : kNever; });
    return interrupted_ ? std::nullopt : std::optional(world_.last_writes().takers());
  }

  /// How well the last writes arrive.
  std::optional<history::FaultFreeWrites> measure_writes() {
    run_under_faults();
    if (goes_on()) write_once();
    await_arrivals(scenario_.clients.quiet.value(), history::Arrivals::kSample, true);
    if (!goes_on()) return {};
    const history::Arrivals& arrivals = world_.history().arrivals();
    return history::FaultFreeWrites{arrivals.shares(), !arrivals.misses().empty(),
                                    arrivals.longest_delay().length()};
  }

  std::optional<history::Ambiguity> read_own_numbers() {
    start();
    step_until(scenario_.run.length);
    if (goes_on()) read();
    return interrupted_ ? std::nullopt : std::optional(history::Ambiguity{world_.history().ambiguity()});
  }

  std::optional<UseOfDisk> watch_disks() {
    start();
    step_until(scenario_.run.length);
    if (!goes_on()) return {};
    UseOfDisk use = {world_.cluster().changed_files(), false};
    std::erase_if(use.synced_files,
                  [&](const std::string& file) { return !world_.cluster().is_synced(file); });
    const history::ObservedVersions& observed = world_.history().observed_versions();
    if (observed.versions() == 0) return use;
    world_.restart_all();
    step_until(now() + kMinute);
    if (goes_on()) read();
    for (VersionIndex index = 0; index < observed.versions(); ++index)
      for (NodeId node = 0; node < observed.nodes(); ++node)
        use.serves_again |= observed.is_shown_since_kill(index, node);
    return goes_on() ? std::optional(use) : std::nullopt;
  }

  /// What the cluster does at rest.
  std::optional<history::FaultFreeReference> measure_traffic() {
    idle_ = history::FaultFreeReference::kWindow;  // a write among the first greetings is a fault of its own
    world_.history().tell(usages_);
    run_under_faults();
    if (goes_on()) wait();

    history::FaultFreeReference fault_free = {
        .has_writes = scenario_.plan.meters_usage, .spread = 0, .loses_writes = world_.settles() == kNever};
    const history::ObservedVersions& observed = world_.history().observed_versions();
    bool has_spread = false;
    for (VersionIndex index = 0; index < observed.versions(); ++index)
      for (NodeId node = 0; node < observed.nodes(); ++node)
        if (const Tick seen = observed.trail(index, node).seen; seen != kNever) {
          fault_free.spread = std::max(fault_free.spread, seen - observed.write(index).asked);
          has_spread |= node != observed.write(index).node;
        }
    if (fault_free.loses_writes && !has_spread) fault_free.spread = kNever;
    fault_free.is_connected = true;
    for (const Tick end = now() + kMinute; goes_on() && now() < end;) {
      const std::uint64_t before = world_.commit_counter().messages().sent;
      step_until(now() + history::FaultFreeReference::kWindow);
      fault_free.packets = std::max(fault_free.packets, world_.commit_counter().messages().sent - before);
      if (now() == end || now() == end - kMinute / 2)
        fault_free.is_connected &= world_.history().islands_since(now() - kMinute / 2).empty();
    }
    fault_free.usage = std::move(usages_.all);
    return goes_on() ? std::optional(fault_free) : std::nullopt;
  }

  struct Usages final : history::Observer {
    void observe(const history::HistoryEvent& record) override {
      if (const auto* usage = std::get_if<metrics::ResourceUsage>(&record)) all.push_back(*usage);
    }
    std::vector<metrics::ResourceUsage> all;
  };

  Usages usages_;
};

/// Passes on nothing but an interruption and the progress.
class Unseen final : public engine::Observer {
 public:
  explicit Unseen(engine::Observer& of_run) : outer_(&of_run) {}
  void progress(const engine::Progress& progress) override {
    engine::Progress of_control = progress;
    of_control.stage = engine::Progress::Stage::control_run;
    outer_->progress(of_control);
  }
  bool interrupted() override { return outer_->interrupted(); }

 private:
  engine::Observer* outer_;
};

}  // namespace

OneRun run_once(const scenario::Scenario& scenario, engine::Observer& observer, bool is_virtual) try {
  Transcript transcript;
  OneRun made = OneStart(scenario, observer, is_virtual ? &transcript : nullptr).run();
  made.transcript = std::move(transcript);
  host::check_open_files();
  return made;
} catch (...) {
  host::check_open_files();  // It may be the cause.
  throw;
}

RunOnce unobserved_runs(engine::Observer& observer, bool is_virtual) {
  return [&observer, is_virtual](const scenario::Scenario& scenario) {
    Unseen unseen(observer);
    return run_once(scenario, unseen, is_virtual);
  };
}

}  // namespace hearsay::harness
