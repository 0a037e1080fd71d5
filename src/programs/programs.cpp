// Chooses the time of a run: virtual if possible, else real. The first run that fails in virtual time is
// repeated.

#include <csignal>
#include <mutex>
#include <shared_mutex>

#include "host/errors.hpp"
#include "host/guard.hpp"
#include "programs/one_run.hpp"
#include "programs/programs.hpp"
#include "programs/time_modes.hpp"

namespace hearsay::programs {
namespace {

/// The observer of a repeated run: it reports nothing, but can interrupt the run.
class Quiet final : public run::Observer {
 public:
  explicit Quiet(run::Observer& observer) : observer_(observer) {}
  bool interrupted() override { return observer_.interrupted(); }

 private:
  run::Observer& observer_;
};

measure::Outcome run_in_virtual_time(const scenario::Scenario& scenario, run::Observer& observer) {
  Transcript first;
  measure::Outcome outcome = run_once(scenario, observer, &first);
  const measure::Programs& found = *outcome.programs;
  const bool fails = !found.crashes.empty() || !found.gone.empty() || !found.missing.empty();
  if (!fails || outcome.interrupted || !time_modes().is_first_failure(scenario)) return outcome;
  Quiet quiet(observer);
  Transcript second;
  const bool ended = !run_once(scenario, quiet, &second).interrupted;
  if (ended) outcome.programs->repeats = how_it_repeats(first, second);
  return outcome;
}

}  // namespace

/// Runs in virtual time go in parallel, since each depends only on its seed. A run in real time has the
/// machine for itself. So has the first run of a program, which shows whether virtual time is possible.
measure::Outcome run(const scenario::Scenario& scenario, run::Observer& observer) {
  static std::shared_mutex machine;
  std::shared_lock beside_others(machine, std::defer_lock);
  std::unique_lock alone(machine, std::defer_lock);
  if (time_modes().is_virtual(scenario.programs))
    beside_others.lock();
  else
    alone.lock();
  std::signal(SIGPIPE, SIG_IGN);
  if (time_modes().may_be_virtual(scenario)) try {
      measure::Outcome outcome = run_in_virtual_time(scenario, observer);
      time_modes().had_virtual(scenario);
      return outcome;
    } catch (const host::NotVirtual& why) {
      time_modes().needs_real(scenario, why.what());
    }
  if (beside_others) {
    beside_others.unlock();
    alone.lock();
  }
  const host::NothingLeft nothing_left;
  return run_once(scenario, observer, nullptr);
}

}  // namespace hearsay::programs
