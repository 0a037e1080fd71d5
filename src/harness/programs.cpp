// Chooses the time mode of a run: virtual time if possible, and real time otherwise.

#include "harness/programs.hpp"

#include <fmt/format.h>
#include <csignal>
#include <mutex>
#include <shared_mutex>

#include <string_view>

#include "base/errors.hpp"
#include "harness/seed_runner.hpp"
#include "harness/time_modes.hpp"
#include "harness/transport.hpp"
#include "host/errors.hpp"
#include "host/guard.hpp"

namespace hearsay::harness {

/// Runs in virtual time may execute in parallel, since each depends only on its seed, so they share the lock
/// `machine`. A run in real time holds it exclusively. So does the first run of a program that may need real
/// time, since it finds out whether virtual time works.
metrics::Outcome run(const scenario::Scenario& scenario, engine::Observer& observer) {
  if (!scenario.missing_secrets.empty()) throw InputError(scenario.missing_secrets);
  const std::string_view needs_virtual_time = transport_of(scenario).needs_virtual_time;
  static std::shared_mutex machine;
  std::shared_lock beside_others(machine, std::defer_lock);
  std::unique_lock alone(machine, std::defer_lock);
  if (!needs_virtual_time.empty() || time_modes().is_virtual(scenario.programs))
    beside_others.lock();
  else
    alone.lock();
  std::signal(SIGPIPE, SIG_IGN);
  if (!needs_virtual_time.empty() || time_modes().may_be_virtual(scenario)) try {
      metrics::Outcome outcome = run_seed(scenario, observer, true);
      time_modes().had_virtual(scenario);
      return outcome;
    } catch (const host::NotVirtual& why) {
      if (!needs_virtual_time.empty())
        throw CannotRun(fmt::format("{}; but {}", needs_virtual_time, why.what()));
      time_modes().needs_real(scenario, why.what());
    }
  if (beside_others) {
    beside_others.unlock();
    alone.lock();
  }
  const host::CleanupGuard nothing_left;
  return run_seed(scenario, observer, false);
}

}  // namespace hearsay::harness
