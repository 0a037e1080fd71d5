#include "cli/runs/suite.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "base/units.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "cli/exit_code.hpp"
#include "cli/output/annotate.hpp"
#include "cli/output/output_directory.hpp"
#include "cli/output/program_version.hpp"
#include "cli/output/recorded.hpp"
#include "cli/output/spreading.hpp"
#include "cli/print.hpp"
#include "cli/runs/added_runs.hpp"
#include "cli/runs/suite_evidence.hpp"
#include "report/layout.hpp"
#include "report/notes_text.hpp"
#include "report/report.hpp"
#include "runner/determinism.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "runner/progress.hpp"
#include "runner/repeat.hpp"
#include "runner/runner.hpp"
#include "runner/tracing.hpp"
#include "runner/worlds.hpp"
#include "scenario/given_secrets.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::cli {
namespace {

std::string command_to_repeat(const scenario::Scenario& scenario, const RunOptions& options) {
  Overrides alone = options.overrides;
  if (scenario.programs.command.empty()) alone.world = scenario.world;
  alone.seed = scenario.seed;
  std::string command =
      program_name() + " run " + shell_file(scenario.file) + scenario::concealed_options(alone.options());
  if (options.repeat) command += fmt::format(" --repeat {}", *options.repeat);
  if (options.is_repeat_auto) command += " --repeat auto";
  if (options.check_determinism) command += " --check-determinism";
  if (options.timeout) command += " --timeout " + format_duration(*options.timeout);
  return command;
}

/// Whether a simulation passed in a single run, and has an expectation that is not on a rate, such as
/// `converged`. No runs are added for such an expectation, so another seed might fail it.
bool may_be_luck(const report::Result& result) {
  return result.evaluation.verdict == verdict::Verdict::pass && result.outcome.runs == 1 &&
         runner::world_named(result.scenario.world).deterministic &&
         verdict::count_rates(result.scenario) < result.scenario.expectations.size();
}

/// Implements `run_suite`. For each scenario, `measure_all` builds a `runner::Job`, the runner calls
/// `run_seed` for each seed, and `evaluate_and_print` computes the verdict from the merged outcome.
class Suite {
 public:
  Suite(const std::vector<scenario::Scenario>& scenarios, const RunOptions& options)
      : scenarios_(scenarios), options_(options) {
    for (const scenario::Scenario& scenario : scenarios)
      plan_.expect(index_of(scenario), options.repeat_of(scenario).value_or(1));
    all_.several = scenarios.size() > 1;
  }

  int run() {
    bool ended = false;
    for (const scenario::Scenario& scenario : scenarios_) {
      ended ? leave_out(scenario, "") : run_guarded(scenario);
      ended |= runner::interrupted() || (options_.fail_fast && !to_repeat_.empty());
    }
    const report::Conclusion conclusion = report::conclude(all_);
    exit_code_ = runner::interrupted() ? kInterrupted : worse(exit_code_, exit_code_of(conclusion));
    if (all_.several || (options_.quiet && !all_.results.empty()))
      options_.outputs.say("\n" +
                           report::summary_table(all_.results, options_.outputs.style(), all_.missing));
    if (options_.quiet && !all_.results.empty())
      options_.outputs.say(report::text_of_notes(conclusion.notes, options_.outputs.style()));
    if (const std::string note = options_.note_on_subdirectories(); !note.empty())
      options_.outputs.say_line(note);
    const std::string page = evidence_.finish(all_, conclusion);
    const auto text = [&](std::size_t format) {
      return format < report::formats().size()
                 ? options_.outputs.text_of(format, report::formats(), all_, conclusion)
                 : page;
    };
    exit_code_ = worse(exit_code_, options_.outputs.write(text));
    options_.outputs.say(annotations_of(all_, conclusion));
    print_end(conclusion);
    return exit_code_;
  }

 private:
  std::size_t index_of(const scenario::Scenario& scenario) const {
    return static_cast<std::size_t>(&scenario - scenarios_.data());
  }

  /// Returns whether the first estimate of the remaining time is shown as "at least", "at most" or "about".
  /// It is a lower bound if runs may be added. For a single run of built-in nodes, it is an upper bound,
  /// since the run may end long before its deadline.
  runner::EstimateKind first_estimate(const scenario::Scenario& scenario) const {
    if (added_.may_add(scenario)) return runner::EstimateKind::at_least;
    const bool is_only_run = !all_.several && options_.repeat_of(scenario).value_or(1) == 1;
    return is_only_run && scenario.programs.command.empty() ? runner::EstimateKind::at_most
                                                            : runner::EstimateKind::about;
  }

  void print_end(const report::Conclusion& conclusion) const {
    const report::TextStyle style = options_.outputs.style();
    std::string text = '\n' + evidence_.next_steps();
    for (const std::string& command : to_repeat_) text += report::next_step("Reproduce", command, style);
    if (!all_.results.empty()) text += report::text_of_end(conclusion, stopwatch_.passed(), style);
    options_.outputs.say(text);
  }

  void run_guarded(const scenario::Scenario& scenario) {
    try {
      run_one(scenario);
    } catch (...) {
      const Failure thrown = failure();
      print_error(fmt::format("{}: {}\n", scenario.file, thrown.why));
      leave_out(scenario, thrown.why);
      evidence_.add_error(scenario, thrown.why);
      exit_code_ = worse(exit_code_, thrown.exit_code);
      if (thrown.exit_code != kInterrupted) to_repeat_.push_back(all_.missing.back().command);
    }
  }

  void run_one(const scenario::Scenario& scenario) {
    if (&scenario != &scenarios_.front() && !options_.quiet) options_.outputs.say("\n");
    options_.outputs.say_line(heading_of_run(scenario, options_));
    const runner::Stopwatch stopwatch;
    const runner::ProcessorClock processor;
    plan_.set_estimate(first_estimate(scenario));
    std::optional<runner::Progress> progress(std::in_place, plan_, index_of(scenario),
                                             options_.repeat_of(scenario).value_or(1),
                                             all_.several ? scenario.name : "", options_.timeout);
    if (!options_.quiet) progress->announce_failure();
    runner::Runs merged = measure_all(scenario, *progress);
    progress.reset();
    plan_.finish(index_of(scenario));
    const Duration computed = processor.passed();
    if (merged.outcome) {
      all_.results.push_back(
          {scenario, *std::move(merged.outcome), {}, command_to_repeat(scenario, options_)});
      all_.results.back().spent = stopwatch.passed();
      if (const auto& found = all_.results.back().outcome.programs;
          found && scenario.programs.server && !checks::violations_in(*found).empty())
        all_.results.back().program = programs_in_words(scenario);
      evaluate_and_print(all_.results.back());
      if (const std::string cost = cost_of_decision(all_.results.back(), computed); !cost.empty())
        progress_line().notice(cost);
      evidence_.add(all_.results.size() - 1, all_.results.back());
    }
    if (merged.thrown) std::rethrow_exception(merged.thrown);
  }

  /// Runs `scenario`, which is `base` with one seed, under the observers that the options request. Runs that
  /// were added to decide a rate get no live page, and no trace unless --repeat was given.
  metrics::Outcome run_seed(const scenario::Scenario& base, scenario::Scenario scenario,
                            engine::Observer& watcher) {
    const auto number = static_cast<std::uint32_t>(scenario.seed - base.seed);
    const std::uint32_t asked = options_.repeat_of(base).value_or(1);
    const bool traces_all = asked > 1 || options_.is_repeat_auto;
    engine::Observer* observer = &watcher;  // Each observer below forwards to the previous one.

    std::optional<report::TraceWriter> trace;
    std::optional<runner::Tracing> tracing;
    if (trace_ && (traces_all || number == 0)) {
      trace.emplace(trace_.get(), options_.outputs.trace_name(), scenario,
                    traces_all ? std::optional(number) : std::nullopt);
      observer = &tracing.emplace(*observer, *trace);
    }
    std::unique_ptr<page::Recorder> recorder;
    if (evidence_.wants_recording(scenario, number == 0)) {
      recorder = std::make_unique<page::Recorder>(*observer, scenario);
      observer = recorder.get();
      scenario.plan.keeps_run_log = true;
    }
    std::optional<SpreadObserver> spread;
    if (options_.outputs.style().is_terminal && number == 0)
      observer = &spread.emplace(*observer, scenario.cluster.nodes, spreading_);
    scenario.plan.stop = options_.stop;

    metrics::Outcome outcome;
    try {
      outcome =
          (options_.page && number < asked ? run_on_a_page : runner::run_in_its_world)(scenario, *observer);
    } catch (const CannotRun&) {
      if (trace) trace->flush();
      evidence_.collect_logs_of_error(scenario);
      throw;
    } catch (...) {
      if (trace) trace->flush();
      throw;
    }
    if (recorder) {
      evidence_.add_recording(scenario, {std::move(recorder), outcome});
      if (outcome.programs && !options_.check_determinism) outcome.programs->run_log.reset();
    }
    if (trace) trace->finish();
    return outcome;
  }

  /// Makes all runs of one scenario, and returns them merged.
  runner::Runs measure_all(const scenario::Scenario& scenario, runner::RunWatcher& watch) {
    const bool is_exact = is_in_output_directory(scenario.file) || scenario::is_regression_test(scenario);
    runner::Job job = {.scenario = scenario,
                       .runs = options_.repeat_of(scenario).value_or(1),
                       .with_events = options_.outputs.has_trace() || options_.check_determinism,
                       .run = std::bind_front(&Suite::run_seed, this, std::cref(scenario))};
    if (options_.check_determinism) job.run = runner::checked(job.run, runner::run_in_its_world);
    job.scenario.plan.limits.trusts_workload = !is_exact;
    added_.allow(index_of(scenario), job, plan_);
    spreading_.clear();
    evidence_.begin();
    if (options_.outputs.has_trace()) trace_ = options_.outputs.open_trace();
    runner::Runs merged = runner_.run(job, watch);
    if (merged.outcome) added_.correct_sequential_flag(scenario, *merged.outcome);
    trace_.reset();
    return merged;
  }

  void evaluate_and_print(report::Result& result) {
    result.evaluation =
        verdict::evaluate(result.scenario, result.outcome, std::max<std::size_t>(added_.rates(), 1));
    if (result.outcome.runs == 1) result.spread = median_spread(result.outcome, spreading_);
    const report::TextStyle style = options_.outputs.style();
    if (!options_.quiet) options_.outputs.say(report::to_text(result, style));
    if (!options_.quiet && !options_.repeat_of(result.scenario) && may_be_luck(result))
      options_.outputs.say_line("This was one run, and other seeds may fail. To try them, add --repeat 50.");
    if (!options_.quiet && all_.several)
      options_.outputs.say('\n' +
                           report::line_of_counts(report::counts_in_words(result), result.spent, style) +
                           report::line_of_verdict(result.evaluation.verdict, style));
    const bool stopped = runner::interrupted() && result.outcome.interrupted;
    if (!stopped && result.evaluation.verdict != verdict::Verdict::pass) to_repeat_.push_back(result.command);
  }

  void leave_out(const scenario::Scenario& scenario, const std::string& why) {
    all_.missing.push_back({scenario, command_to_repeat(scenario, options_), why});
  }

  const std::vector<scenario::Scenario>& scenarios_;
  const RunOptions& options_;
  runner::LocalRunner runner_{options_.outputs.has_trace() ? 1 : options_.jobs,
                              progress_line(options_.quiet)};
  File trace_{nullptr, &std::fclose};  // The trace file of the current scenario.
  AddedRuns added_{scenarios_, options_};
  runner::WorkPlan plan_{progress_line(options_.quiet), scenarios_.size()};
  report::Results all_;
  std::vector<std::string> to_repeat_;
  SuiteEvidence evidence_{scenarios_, options_};
  SpreadByVersion spreading_;  // How versions spread in the first run of the current scenario.
  runner::Stopwatch stopwatch_;
  int exit_code_ = kPass;
};

}  // namespace

std::string heading_of_run(const scenario::Scenario& scenario, const RunOptions& options) {
  std::string line = report::heading_of(scenario);
  if (const std::uint32_t runs = options.repeat_of(scenario).value_or(1); runs > 1)
    line += fmt::format(", {} runs", runs);
  if (options.check_determinism) line += ", checked for determinism";
  if (options.timeout) line += ", timeout " + format_duration(*options.timeout);
  if (options.overrides.loss) line += ", loss " + *options.overrides.loss;
  for (const std::string& setting : options.overrides.set)
    line += ", " + scenario::concealed_setting(setting);
  return line;
}

void check_that_it_fits(const scenario::Scenario& scenario, const RunOptions& options) {
  runner::jobs_for(scenario, 1,
                   {.runs = options.repeat_of(scenario).value_or(1),
                    .with_events = options.outputs.has_trace() || options.check_determinism,
                    .listener = &progress_line(options.quiet)});
}

int run_suite(const std::vector<scenario::Scenario>& scenarios, const RunOptions& options) {
  return Suite(scenarios, options).run();
}

}  // namespace hearsay::cli
