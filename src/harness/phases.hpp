#pragma once

// The phases of a run: the cluster forms, clients work under faults, the faults end, a quiet time passes, and
// a last read decides. Then the traffic must come to rest, and clients write again. If nodes are watched, a
// phase ends early once all is well and no fault is to come.

#include <cstdint>
#include <initializer_list>
#include <string>

#include "checks/wait.hpp"
#include "harness/after_the_read.hpp"

namespace hearsay::harness {

class Phases : protected AfterTheRead {
 protected:
  /// See ProgramRun.
  Phases(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript);

  OneRun run_all();

  /// Runs the first phases, up to the end of the faults.
  void run_under_faults() { run_phases({&Phases::start, &Phases::load, &Phases::heal}); }

  void start();
  void wait();
  void read();

  Duration idle_ = workload::idle_time(scenario_);

 private:
  void run_phases(std::initializer_list<void (Phases::*)()> phases);
  bool has_lasting_failure();
  std::string why_broken_off();
  void load();
  void follow_own_messages();
  void keep_to_schedule(std::size_t round);
  bool settle();
  void look(checks::RecoveryWait& wait, Tick began);
  void recheck(std::uint64_t looks);
  void end_early();
  void wait_and_watch();
  void watch_until_right(Duration quiet);
  bool shortens_wait(Duration waited);
  void look_again();
  void await_earlier_writes();
  void heal();
  void end_read();
  void complete_stretch();
  void watch();

  PhaseTiming pace_;
  Tick writes_end_ = static_cast<Tick>(scenario_.publish.versions) * scenario_.publish.interval;
  Tick lasts_until_ = 0;  // the load does not end before this
  Tick fault_free_since_ = 0;
  Duration between_looks_ = std::min(scenario_.clients.recheck.value_or(kSecond), kSecond);  // of a wait
  Tick round_began_ = 0;
  Tick wait_began_ = 0;
  bool has_time_left_ = false;  // The last wait has ended early, since the cluster was right.
  Tick watched_until_ = 0;
  std::uint64_t work_before_round_ = 0;
};

}  // namespace hearsay::harness
