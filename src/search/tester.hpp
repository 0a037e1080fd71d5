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
  std::uint64_t fault_free_work = 0;       ///< The work of the fault-free run.
  std::uint64_t work_of_second = 0;        ///< The work per virtual second in the fault-free run.
  testgen::FaultFreeTraffic traffic = {};  ///< The traffic of the fault-free run.
  MessagePace pace = {};                   ///< The pace of the program's own writes in the fault-free run.
  /// The phrases that the nodes logged in the fault-free run.
  std::set<std::string> fault_free_phrases = {};
  testgen::RareLines rare_lines = {};
  std::optional<Duration> detection = {};  ///< The measured time that the nodes need to detect a killed node.
  std::uint64_t work_of_shrinking = 0;
  std::uint64_t runs_noted = 0;
  /// The kinds of fault that each failure needs. No later run has all kinds of any one entry.
  std::vector<checks::FaultKinds> left_out = {};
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

  /// Records a warning of the current run. The output shows it only at its first occurrence, unless
  /// `is_headline` is set.
  void warn(const std::string& signature, const Confirmation& run, const std::string& text,
            bool is_headline = false, const std::string& brief = "");

  /// Records all warnings of a run.
  void warn(const Confirmation& run);

  /// Records the log phrases that an early test with one fault has produced, and the fault-free run has not.
  void note_rare_lines(const Test& test, const TestResult& result);

  /// Records the bugs of a run. A fixed test reports at least one, even if all were seen before. A bug from
  /// which the cluster may still recover counts only if it is known, was seen before, or has outlasted the
  /// longer wait. Returns whether a bug that counts is new.
  bool note_bugs(const Confirmation& run);

  /// Records a failure of the current run. The first run with a signature becomes its reproducer, and a fixed
  /// test can replace a generated run.
  void note_failure(Counterexample failure, record::Reproducer reproducer, bool is_headline,
                    const std::string& brief = "");

  Counterexample counterexample_of(const verdict::Failure& bug, const Confirmation& run) const;
};

}  // namespace hearsay::search
