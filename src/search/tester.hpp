#pragma once

// What the steps of `hearsay try` share: what they know of the program, and how they tell it.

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
  std::uint64_t fault_free_work = 0;              ///< of the run without faults
  std::uint64_t work_of_second = 0;               ///< in that run
  testgen::FaultFreeTraffic traffic = {};         ///< in that run
  MessagePace pace = {};                          ///< in that run
  std::set<std::string> fault_free_phrases = {};  ///< of its logs
  testgen::RareLines rare_lines = {};
  std::optional<Duration> detection = {};  ///< The nodes have needed about so long to detect a kill.
  std::uint64_t work_of_shrinking = 0;
  std::uint64_t runs_noted = 0;
  std::vector<checks::FaultKinds> left_out = {};  ///< No later run has all kinds of one of these.
  bool is_of_no_use = false;  ///< Further runs would only fail alike, or take too long beside a failure.

  bool has_its_warning() const {
    return !plan.warning.empty() && recorder.has({record::CoverageItem::Category::warning, plan.warning});
  }
  bool must_stop() const {
    return plan.warning.empty() ? !plan.keeps_going && is_of_no_use : has_its_warning();
  }

  /// Whether a run of this process is the reason to stop, and not one of an earlier start.
  bool has_stopped_here() { return must_stop() && (has_its_warning() || trial.first_new() != nullptr); }

  /// Whether a test has the kinds of fault that a failure needs.
  bool leaves_out(const Test& test) const;

  /// For programs that never rest. Only a storm takes ten times the work of the run without faults.
  std::uint64_t budget_by_time(const Test& test) const;

  /// Notes a warning of the present run. Its row shows it only the first time, unless it `is_headline`.
  void warn(const std::string& signature, const Confirmation& run, const std::string& text,
            bool is_headline = false, const std::string& brief = "");

  /// Notes the warnings of a run.
  void warn(const Confirmation& run);

  /// Notes the lines that a row with one fault has logged, and the run without faults has not.
  void note_rare_lines(const Test& test, const TestResult& result);

  /// Notes the bugs of a run. A fixed row shows at least one, even if all have come before. Those
  /// that time may mend count only if they are known, have come before, or have outlasted the wait. Returns
  /// whether one that counts is new.
  bool note_bugs(const Confirmation& run);

  /// Notes a failure of the present run. The first or the simplest run with a signature explains it.
  void note_failure(Counterexample failure, record::Reproducer reproducer, bool is_headline,
                    const std::string& brief = "");

  Counterexample counterexample_of(const verdict::Failure& bug, const Confirmation& run) const;
};

}  // namespace hearsay::search
