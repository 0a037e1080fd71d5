// Chooses the time of a run: virtual if possible, else real.

#include <csignal>
#include <mutex>
#include <shared_mutex>

#include "host/errors.hpp"
#include "host/guard.hpp"
#include "programs/one_seed.hpp"
#include "programs/programs.hpp"
#include "programs/servers/servers.hpp"
#include "programs/time_modes.hpp"

namespace hearsay::programs {

/// Runs in virtual time go in parallel, since each depends only on its seed. A run in real time has the
/// machine for itself. So has the first run of a program, which shows whether virtual time is possible.
measure::Outcome run(const scenario::Scenario& scenario, run::Observer& observer) {
  static std::shared_mutex machine;
  std::shared_lock beside_others(machine, std::defer_lock);
  std::unique_lock alone(machine, std::defer_lock);
  if (scenario.programs.server || time_modes().is_virtual(scenario.programs))
    beside_others.lock();
  else
    alone.lock();
  std::signal(SIGPIPE, SIG_IGN);
  if (scenario.programs.server) return run_servers(scenario, observer);
  if (time_modes().may_be_virtual(scenario)) try {
      measure::Outcome outcome =
          run_seed(scenario, observer, {.is_virtual = true, .is_alone = alone.owns_lock()});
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
  return run_seed(scenario, observer, {.is_virtual = false});
}

}  // namespace hearsay::programs
