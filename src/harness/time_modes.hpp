#pragma once

// Remembers which runs have virtual time. Runs that are merged or compared must all have the same kind of
// time.

#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>

#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// Threads may share it.
class TimeModes {
 public:
  bool may_be_virtual(const scenario::Scenario& scenario);

  /// Whether the program will probably have virtual time, because it had it before.
  bool is_virtual(const scenario::ProgramConfig& program);

  /// A run of the scenario has had virtual time.
  void had_virtual(const scenario::Scenario& scenario);

  /// A run of the scenario cannot have virtual time. Prints why, once for each program. Throws CannotRun if
  /// the scenario demands virtual time, or if other runs of it already had it.
  void needs_real(const scenario::Scenario& scenario, const std::string& why);

  /// No run of the program can have virtual time. Prints why, once.
  void needs_real(const std::string& command, const std::string& why);

  /// Call this when a run failed. Returns true if no run with the same or a lower seed has failed before. So
  /// the failure with the lowest seed always gets true, even if runs go in parallel.
  bool is_first_failure(const scenario::Scenario& scenario);

 private:
  std::mutex mutex_;
  std::set<std::string> real_;                   // programs that cannot have virtual time
  std::set<std::string> virtual_;                // programs that have had it
  std::map<std::string, bool> is_virtual_;       // scenarios whose time is settled
  std::map<std::string, std::uint64_t> failed_;  // scenarios, with the lowest seed that failed
};

/// The one instance of this process.
TimeModes& time_modes();

}  // namespace hearsay::harness
