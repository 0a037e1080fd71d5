#include "cli/runs/check_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <ranges>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "checks/kinds.hpp"
#include "cli/exit_code.hpp"
#include "cli/input/older_checkout.hpp"
#include "cli/input/variants.hpp"
#include "cli/output/annotate.hpp"
#include "cli/runs/hang_runner.hpp"
#include "cli/runs/older_runner.hpp"
#include "host/used_files.hpp"
#include "report/notes_text.hpp"
#include "runner/interrupt.hpp"
#include "scenario/given_secrets.hpp"

namespace hearsay::cli {
namespace {

using compare::CheckJob;

/// Prints the exception that ended a scenario, and returns it as a `Failure`.
Failure report_exception(const CheckJob& work, const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (...) {
    Failure failed = failure();
    print_error(fmt::format("{}: {}\n", work.scenario.file, failed.why));
    return failed;
  }
}

/// Adds the result of one scenario to `checks`, or lists the scenario as missing. Returns the exit code of
/// its exception, or `kPass` if there was none.
int add_to_report(const CheckJob& work, compare::CheckJobResult checked, const CheckOptions& options,
                  report::CheckResults& checks) {
  const std::string command = command_of(options) + (options.update ? " --update" : "");
  if (checked.check) {
    checked.check->result.command = command;
    checked.check->show = command_to_run(work.scenario, options.overrides, work.set) + " --repeat 1";
    // The run was cut off because the nodes flooded the network (a traffic storm). The suggested command
    // needs a traffic limit too, or its run would not end.
    if (const metrics::Outcome& outcome = checked.check->result.outcome; checks::storm_in(outcome) != nullptr)
      checked.check->show +=
          fmt::format(" --set clients.traffic_limit={}", checks::size_of_storm(outcome.programs.value()) - 1);
    checks.all.push_back(*std::move(checked.check));
    return kPass;
  }
  Failure failed = {kPass,
                    runner::interrupted() && !runner::was_signalled() ? "the time of --for ran out" : ""};
  if (!options.update && work.is_missing_baseline()) failed.why = why_not_in_baseline(work, options);
  if (checked.thrown) failed = report_exception(work, checked.thrown);
  checks.missing.push_back({work.scenario, command, failed.why});
  return failed.exit_code;
}

void say_checks(const report::CheckResults& checks, const report::Conclusion& conclusion,
                const Outputs& outputs) {
  outputs.say(annotations_of(checks, conclusion));
  outputs.say(report::to_text(checks, {conclusion, outputs.style()}));
}

}  // namespace

std::string why_not_in_baseline(const CheckJob& work, const CheckOptions& options) {
  return fmt::format("{} has no scenario called {}; --update adds it", options.baseline,
                     quote(work.scenario.name));
}

int run_check(const std::vector<CheckJob>& all, const CheckOptions& options) {
  const runner::Stopwatch stopwatch;
  host::watch_build();
  runner::LocalRunner local(options.jobs, progress_line(options.quiet), host::refuse_changed_build);
  HangRunner of_newer(local);
  OlderRunner of_older(of_newer);
  std::vector<compare::CheckJobResult> checked =
      compare::check(of_newer, all, options, progress_line(options.quiet), &of_older);
  of_older.save();
  report::CheckResults checks;
  if (std::error_code error; std::filesystem::is_directory(options.against, error))
    for (const std::string& file : deleted_scenarios(options.paths, options.is_recursive, options.against))
      checks.warnings.push_back(printable(file) +
                                " has been deleted: only the base has this scenario, so it was not checked");
  int exit_code = runner::was_signalled() ? kInterrupted : kPass;
  for (auto [job, result] : std::views::zip(all, checked))
    exit_code = worse(exit_code, add_to_report(job, std::move(result), options, checks));
  const report::Conclusion conclusion = report::conclude(checks);
  exit_code = worse(exit_code, exit_code_of(conclusion));
  if (exit_code != kFailed && std::ranges::any_of(all, &CheckJob::is_missing_baseline))
    exit_code = worse(exit_code, kBadUsage);
  if (exit_code != kInterrupted) checks.steps = next_steps(all, checks, conclusion, options);
  say_checks(checks, conclusion, options.outputs);
  options.outputs.say(report::text_of_end(conclusion, stopwatch.passed(), options.outputs.style()));
  return worse(exit_code, options.outputs.write(report::check_formats(), checks, conclusion));
}

int run_update(const std::vector<CheckJob>& all, const CheckOptions& options) {
  const bool exists = std::filesystem::exists(options.baseline);
  host::watch_build();
  runner::LocalRunner local(options.jobs, progress_line(options.quiet), host::refuse_changed_build);
  std::vector<compare::NewBaseline> made =
      compare::measure_baseline(local, all, exists ? baseline::read(options.baseline) : baseline::Baseline(),
                                options, progress_line(options.quiet));
  const bool is_cut_short = runner::interrupted();
  if (is_cut_short) std::ranges::fill(made, compare::NewBaseline());
  report::CheckResults checks = {.all = {}, .is_update = true};
  baseline::Baseline blocks;
  int exit_code = runner::was_signalled() ? kInterrupted : is_cut_short ? kInconclusive : kPass;
  for (auto [job, fresh] : std::views::zip(all, made)) {
    exit_code = worse(exit_code, add_to_report(job, {std::move(fresh.check), fresh.thrown}, options, checks));
    blocks[job.scenario.name] = std::move(fresh.entry);
  }
  for (const report::CheckResult& check : checks.all)
    for (const std::string& why : check.reasons) {
      print_error(fmt::format("{}: this result cannot be a baseline: {}\n", check.result.scenario.file, why));
      exit_code = worse(exit_code, kInconclusive);
    }
  const report::Conclusion conclusion = report::conclude(checks);
  if (exit_code == kPass) {
    const std::size_t count = baseline::update(options.baseline, blocks);
    say_checks(checks, conclusion, options.outputs);
    options.outputs.say_line(
        fmt::format("Wrote {} to {}{}.", format_count(all.size(), "scenario"), options.baseline,
                    count > all.size() ? "; it keeps " + format_count(count - all.size(), "other") : ""));
    print_notice(scenario::new_notes_on_given_secrets());
  } else {
    print_error(fmt::format("{} was not {}{}\n", options.baseline, exists ? "changed" : "written",
                            is_cut_short && !runner::was_signalled() ? ": the time of --for ran out" : ""));
  }
  return worse(exit_code, options.outputs.write(report::check_formats(), checks, conclusion));
}

}  // namespace hearsay::cli
