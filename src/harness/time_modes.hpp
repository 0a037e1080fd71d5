#pragma once

// Remembers which programs and scenarios run in virtual time, and which in real time. Runs that are merged or
// compared must all use the same time mode.

#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>

#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// Thread-safe.
class TimeModes {
 public:
  /// Whether a run of the scenario should try virtual time.
  bool may_be_virtual(const scenario::Scenario& scenario);

  /// Whether the program will probably run in virtual time, because an earlier run of it did.
  bool is_virtual(const scenario::ProgramConfig& program);

  /// Records that a run of the scenario has completed in virtual time.
  void had_virtual(const scenario::Scenario& scenario);

  /// Records that the scenario needs real time, and prints `why` once per program. Throws `CannotRun` if the
  /// scenario requires virtual time, or if other runs of it have already used virtual time.
  void needs_real(const scenario::Scenario& scenario, const std::string& why);

  /// Records that the program `command` needs real time in all scenarios, and prints `why` once.
  void needs_real(const std::string& command, const std::string& why);

  /// Records a failed run. Returns true if no run of the scenario with the same or a lower seed has failed
  /// before. So the failure with the lowest seed always gets true, even if runs execute in parallel.
  bool is_first_failure(const scenario::Scenario& scenario);

 private:
  std::mutex mutex_;
  std::set<std::string> real_;                   // Commands that need real time.
  std::set<std::string> virtual_;                // Commands that have run in virtual time.
  std::map<std::string, bool> is_virtual_;       // The mode of each scenario, once it is decided.
  std::map<std::string, std::uint64_t> failed_;  // The lowest failing seed of each scenario.
};

/// Returns the process-wide instance.
TimeModes& time_modes();

}  // namespace hearsay::harness
