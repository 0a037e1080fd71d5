#pragma once

// The state that the phases of `hearsay try` share: what is known about the program, and the functions that
// record bugs and warnings.

#include <set>
#include <string>

#include "runner/counting.hpp"
#include "search/confirm.hpp"
#include "search/message_pace.hpp"
#include "search/recorder.hpp"
#include "search/try.hpp"
#include "testgen/fault_catalog.hpp"

namespace hearsay::search {

struct Tester {
  runner::CountingRunner& runner;
  const TryPlan& plan;
  TryListener& listener;
  Recorder& recorder;
  LocalSearchState& trial;
  const ProgramUnderTest& program = plan.program;

  Confirmer confirmer{runner, program, listener, plan.keeps_going};
  /// The cost of the fault-free test's run, in units of work (`metrics::ProgramResult::work`). The work
  /// limits of later runs are scaled from it.
  std::uint64_t fault_free_work = 0;
  std::uint64_t work_per_second = 0;  ///< `fault_free_work` divided by the virtual seconds of that run.
  /// What the fault-free run has shown about the network, such as the ports that the nodes use.
  testgen::FaultFreeTraffic traffic = {};
  /// For a program that generates writes itself, without clients: how often it did so in the fault-free run.
  /// Tests are adapted to that rate.
  MessagePace pace = {};
  /// The phrases (the longest sequence of plain words in each log line) that the nodes logged in the
  /// fault-free run.
  std::set<std::string> fault_free_phrases = {};
  testgen::RareLines rare_lines = {};
  std::optional<Duration> detection = {};  ///< The measured time that the nodes need to detect a killed node.
  std::uint64_t work_of_shrinking = 0;
  std::uint64_t runs_noted = 0;
  /// For each failure so far, the set of fault kinds that it needs. A later test is skipped if it has every
  /// kind in one of these sets, since it would probably find the same bug again.
  std::vector<checks::FaultKinds> failing_kinds = {};
  /// Whether further runs are pointless: they would fail in the same way, or take too long given that a
  /// failure is known.
  bool is_pointless_to_continue = false;

  bool has_its_warning() const {
    return !plan.warning.empty() && recorder.has({record::CoverageItem::Category::warning, plan.warning});
  }
  bool must_stop() const {
    return plan.warning.empty() ? !plan.keeps_going && is_pointless_to_continue : has_its_warning();
  }

  /// Whether the search must stop because of a run of this process, not one from before the shard was
  /// resumed.
  bool has_stopped_here() { return must_stop() && (has_its_warning() || trial.first_new() != nullptr); }

  /// Whether to skip a test, because it has all kinds of fault that an earlier failure needs.
  bool leaves_out(const Test& test) const;

  /// Returns a work limit for a test of servers, in proportion to its length. It allows ten times the
  /// fault-free rate of work, which only a traffic storm exceeds.
  std::uint64_t budget_by_time(const Test& test) const;

  /// Records a warning of the current run. If `is_headline` is set, the test's result always shows the
  /// warning. Otherwise only the first run with this signature shows it.
  void warn(const std::string& signature, const Confirmation& run, const std::string& text,
            bool is_headline = false, const std::string& brief = "");

  /// Records all warnings of a run.
  void warn(const Confirmation& run);

  /// Adds to `rare_lines` the log phrases of this run that the fault-free run did not have. The search uses
  /// them to trigger faults. Only tests with `is_early` and a single step contribute.
  void note_rare_lines(const Test& test, const TestResult& result);

  /// Passes each bug of `run` to `note_failure`, and returns whether any of them is a new failure (one that
  /// no `[[known]]` entry accepts).
  ///
  /// A bug that might clear up with more time is skipped unless a `[[known]]` entry accepts it, an earlier
  /// run has shown it, or `Confirmer` has concluded that the run fails. The result of a fixed test names at
  /// least one of its bugs, even if earlier runs have shown them all.
  bool note_bugs(const Confirmation& run);

  /// Records a failure of the current run. The first run with a signature is saved as the example that
  /// reproduces it. If that was a generated run, a later fixed test with the same signature can replace it.
  void note_failure(Counterexample failure, record::Reproducer reproducer, bool is_headline,
                    const std::string& brief = "");

  Counterexample counterexample_of(const verdict::Failure& bug, const Confirmation& run) const;
};

}  // namespace hearsay::search
