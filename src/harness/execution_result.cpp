#include "harness/execution_result.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/inherited_variables.hpp"
#include "base/unicode.hpp"
#include "checks/kinds.hpp"
#include "harness/execution.hpp"
#include "harness/follow_ups.hpp"
#include "harness/reference_run.hpp"
#include "host/errors.hpp"
#include "host/file_limit.hpp"

namespace hearsay::harness {
namespace {

/// Prefixes the message `why` with the error lines that the program logged, if there are any. They are a
/// likelier cause than the description, so they come first.
std::string with_error_line(const std::string& why, const checks::Logged& logged) {
  metrics::Finding failure;
  checks::add_quote(logged, failure);
  if (failure.log.empty()) return why;
  std::string text = lower_case(failure.heading_of_log) + ':';
  for (const std::string& line : checks::shorten_log(failure.log, true)) text += quoted_line(line);
  return text + "\nIn that run, " + why;
}

/// Executes a full run or a reference run. Adds the work that it took, and the error lines of the nodes'
/// logs, to the result. If the run throws `CannotRun`, adds the likely causes to that error.
ExecutionResult execute(const scenario::Scenario& scenario, engine::Observer& observer,
                        Transcript* transcript) {
  Execution execution(scenario, observer, transcript);
  ReferenceRun reference(scenario, execution);
  ProgramWorld& world = execution.world();
  try {
    ExecutionResult made = scenario.plan.limits.reference_kind == scenario::ReferenceKind::none
                               ? execution.run()
                               : ExecutionResult{.measured = reference.measure()};
    metrics::ProgramResult& run_result = made.outcome.programs.emplace(world.run_result());
    run_result.effort.add(scenario.plan.limits.name,
                          {.runs = 1, .work = run_result.work, .calls = world.cluster().calls()});
    execution.follow_up_runs().report(run_result);
    made.logged = world.take_logged();
    if (!made.why_nothing_observed.empty())
      made.why_nothing_observed = with_error_line(made.why_nothing_observed, made.logged);
    if (!follow_ups::is_follow_up(scenario) &&
        (!checks::violations_in(run_result).empty() || !run_result.description_error.empty() ||
         has_lost_versions(made.outcome)))
      made.later_date = world.transport().later_date();
    return made;
  } catch (const CannotRun& error) {
    std::string explained = world.transport().explained(error.what());
    if (!world.history().has_formed() && world.history().is_any_down() &&
        !scenario::has_containers(scenario.programs))
      explained += fmt::format("{}{}", !explained.contains('\n') ? ". " : "\n", kHowToPassVariables);
    if (!world.history().has_formed() && !world.cluster().is_virtual())
      explained +=
          "\nIf it must change files outside of {dir}, name their folder in [nodes]: shared = [\"PATH\"]";
    if (explained == error.what()) throw;
    if (dynamic_cast<const ClusterDoesNotStart*>(&error) != nullptr) throw ClusterDoesNotStart(explained);
    throw CannotRun(explained);
  }
}

/// Forwards only progress and the check for an interruption to another observer.
class ProgressOnlyObserver final : public engine::Observer {
 public:
  explicit ProgressOnlyObserver(engine::Observer& of_run) : outer_(&of_run) {}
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

ExecutionResult run_once(const scenario::Scenario& scenario, engine::Observer& observer,
                         bool is_virtual) try {
  Transcript transcript;
  ExecutionResult made = execute(scenario, observer, is_virtual ? &transcript : nullptr);
  made.transcript = std::move(transcript);
  host::check_open_files();
  return made;
} catch (...) {
  host::check_open_files();  // If Hearsay has run out of file descriptors, report that as the cause.
  throw;
}

RunOnce unobserved_runs(engine::Observer& observer, bool is_virtual) {
  return [&observer, is_virtual](const scenario::Scenario& scenario) {
    ProgressOnlyObserver progress_only(observer);
    return run_once(scenario, progress_only, is_virtual);
  };
}

}  // namespace hearsay::harness
