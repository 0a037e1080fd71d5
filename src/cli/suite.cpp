#include "cli/suite.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <optional>
#include <string>
#include <utility>

#include "base/units.hpp"
#include "cli/annotate.hpp"
#include "cli/determinism.hpp"
#include "cli/exit_code.hpp"
#include "cli/interrupt.hpp"
#include "cli/measure.hpp"
#include "cli/print.hpp"
#include "cli/progress.hpp"
#include "cli/recorded.hpp"
#include "cli/spreading.hpp"
#include "cli/tracing.hpp"
#include "cli/worlds.hpp"
#include "report/report.hpp"
#include "report/test_suite.hpp"
#include "runner/repeat.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::cli {
namespace {

/// How many messages a command may send in all while it adds runs: 10 to 40 s of one processor. The limit is
/// on work, not on time, so that every machine gives the same result.
constexpr std::uint64_t kMostMessagesOfAll = 100'000'000;
constexpr std::uint32_t kMostRunsOfOne = 1'000'000;
constexpr std::uint32_t kMostRunsOfAuto = 10'000;  // --repeat auto has no limit on messages

std::string command_to_repeat(const scenario::Scenario& scenario, const RunOptions& options) {
  Overrides alone = options.overrides;
  if (scenario.programs.command.empty()) alone.world = scenario.world;
  alone.seed = scenario.seed;
  std::string command = program_name() + " run " + shell_file(scenario.file) + alone.options();
  if (options.repeat) command += fmt::format(" --repeat {}", *options.repeat);
  if (options.until_sure) command += " --repeat auto";
  if (options.old.max_runs) command += fmt::format(" --max-runs {}", *options.old.max_runs);
  if (options.check_determinism) command += " --check-determinism";
  if (options.timeout) command += " --timeout " + format_duration(*options.timeout);
  return command;
}

/// Whether an expectation on single runs, such as `converged`, passed in the only simulated run.
bool may_be_luck(const report::Result& result) {
  return result.judgement.verdict == verdict::Verdict::pass && result.outcome.runs == 1 &&
         world_named(result.scenario.world).deterministic &&
         verdict::count_rates(result.scenario) < result.scenario.expectations.size();
}

class Suite {
 public:
  Suite(const std::vector<scenario::Scenario>& scenarios, const RunOptions& options)
      : scenarios_(scenarios), options_(options) {
    for (const scenario::Scenario& scenario : scenarios) rates_ += verdict::count_rates(scenario);
    all_.several = scenarios.size() > 1;
  }

  int run() {
    bool ended = false;
    for (const scenario::Scenario& scenario : scenarios_) {
      ended ? leave_out(scenario, "") : run_guarded(scenario);
      ended |= interrupted() || (options_.fail_fast && exit_code_ != kPass);
    }
    if (interrupted()) exit_code_ = kInterrupted;
    if ((all_.several || options_.quiet) && !all_.results.empty())
      options_.outputs.say("\n" + report::summary_table(all_.results, options_.outputs.style()));
    const auto text = [&](std::size_t format) {
      return format < report::formats().size() ? report::formats()[format].write(all_) : page();
    };
    exit_code_ = worse(exit_code_, options_.outputs.write(text));
    options_.outputs.say(annotations_of(report::test_suites(all_)));
    for (const std::string& command : to_repeat_) options_.outputs.say("to repeat: " + command + "\n");
    return exit_code_;
  }

 private:
  void run_guarded(const scenario::Scenario& scenario) {
    try {
      run_one(scenario);
    } catch (...) {
      const Failure thrown = failure();
      complain(fmt::format("{}: {}\n", scenario.file, thrown.why));
      leave_out(scenario, thrown.why);
      end(scenario, thrown.exit_code);
    }
  }

  void run_one(const scenario::Scenario& scenario) {
    options_.outputs.say_line(options_in_force(scenario, options_));
    const std::uint32_t jobs = jobs_in_force(scenario, options_);
    std::optional<Progress> progress(std::in_place, !options_.quiet, options_.timeout,
                                     options_.repeat.value_or(1));
    runner::Runs merged = measure_all(scenario, jobs, *progress);
    progress.reset();
    if (merged.outcome) {
      all_.results.push_back(
          {scenario, *std::move(merged.outcome), {}, command_to_repeat(scenario, options_)});
      conclude(all_.results.back());
    }
    if (merged.thrown) std::rethrow_exception(merged.thrown);
  }

  /// Empty if the run threw.
  std::string page() const {
    return recorded_.outcome && !all_.results.empty() ? page_of(all_.results.front(), recorded_) : "";
  }

  /// The runs of one scenario, merged.
  runner::Runs measure_all(const scenario::Scenario& scenario, std::uint32_t jobs, runner::Watch& watch) {
    const World& world = world_named(scenario.world);
    const std::uint32_t asked = options_.repeat.value_or(1);
    runner::Run run = noting_facts(options_.page ? run_on_a_page : world.run, scenario, asked);
    spreading_.clear();
    if (options_.outputs.on_terminal()) run = noting_spread(run, scenario.seed, spreading_);
    if (options_.wants_page()) run = recording(run, scenario.seed, recorded_);
    File trace(nullptr, &std::fclose);
    if (options_.outputs.has_trace()) {
      trace = options_.outputs.open_trace();
      const auto first_seed = asked > 1 || options_.until_sure ? std::optional(scenario.seed) : std::nullopt;
      run = traced(run, {trace.get(), options_.outputs.trace_name()}, first_seed);
    }
    if (options_.check_determinism) run = checked(run, world.run);
    const bool is_cheap = world.deterministic && trace == nullptr && !options_.check_determinism;
    const bool adds =
        !options_.repeat && (is_cheap || options_.until_sure) && verdict::count_rates(scenario) > 0;
    if (!adds) return runner::run_all(scenario, asked, jobs, run, watch);
    const std::uint64_t most = kMostMessagesOfAll / scenarios_.size();
    const runner::Enough enough = [&](const measure::Outcome& merged) {
      return (!options_.until_sure && merged.messages.sent >= most) ||
             verdict::rates_decided(scenario, merged, rates_);
    };
    const std::uint32_t runs =
        options_.old.max_runs.value_or(options_.until_sure ? kMostRunsOfAuto : kMostRunsOfOne);
    return runner::run_all(scenario, runs, jobs, run, watch, enough);
  }

  void conclude(report::Result& result) {
    result.judgement = verdict::judge(result.scenario, result.outcome, std::max<std::size_t>(rates_, 1));
    if (result.outcome.runs == 1) result.spread = median_spread(result.outcome, spreading_);
    if (!options_.quiet) options_.outputs.say(report::to_text(result, options_.outputs.style()));
    if (!options_.quiet && !options_.repeat && may_be_luck(result))
      options_.outputs.say_line("This was one run, and other seeds may fail. To try them, add --repeat 50.");
    const bool stopped = interrupted() && result.outcome.interrupted;
    end(result.scenario, stopped ? kInterrupted : exit_code_of(result.judgement));
  }

  void leave_out(const scenario::Scenario& scenario, const std::string& why) {
    all_.missing.push_back({scenario, command_to_repeat(scenario, options_), why});
  }

  void end(const scenario::Scenario& scenario, int exit_code) {
    exit_code_ = worse(exit_code_, exit_code);
    if (exit_code != kPass && exit_code != kInterrupted)
      to_repeat_.push_back(command_to_repeat(scenario, options_));
  }

  const std::vector<scenario::Scenario>& scenarios_;
  const RunOptions& options_;
  std::size_t rates_ = 0;  // expectations on rates in all scenarios
  report::Results all_;
  std::vector<std::string> to_repeat_;
  Recorded recorded_;
  Spreading spreading_;  // of the current scenario
  int exit_code_ = kPass;
};

}  // namespace

std::string options_in_force(const scenario::Scenario& scenario, const RunOptions& options) {
  std::string line = fmt::format("{}: seed {}, world {}, {} nodes, {} versions", scenario.file, scenario.seed,
                                 scenario.world, scenario.cluster.nodes, scenario.publish.versions);
  if (options.repeat && *options.repeat > 1) line += fmt::format(", {} runs", *options.repeat);
  if (options.check_determinism) line += ", checked for determinism";
  if (options.timeout) line += ", timeout " + format_duration(*options.timeout);
  if (options.overrides.loss) line += ", loss " + *options.overrides.loss;
  for (const std::string& setting : options.overrides.set) line += fmt::format(", {}", setting);
  return line;
}

std::uint32_t jobs_in_force(const scenario::Scenario& scenario, const RunOptions& options) {
  const bool has_trace = options.outputs.has_trace();
  return jobs_for(scenario, has_trace ? 1 : options.jobs,
                  {.runs = options.repeat.value_or(1),
                   .with_events = has_trace || options.check_determinism,
                   .quiet = options.quiet});
}

int run_suite(const std::vector<scenario::Scenario>& scenarios, const RunOptions& options) {
  return Suite(scenarios, options).run();
}

}  // namespace hearsay::cli
