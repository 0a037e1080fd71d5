#include "questions/try/waiting.hpp"

#include <optional>
#include <utility>

#include "programs/checks/patience.hpp"

namespace hearsay::questions {

std::optional<TestResult> run_row(runner::Runner& runner, const Subject& subject, const Row& row,
                                  const scenario::Haste& haste, runner::Watch& watch) {
  runner::Job job = {scenario_of(row, subject)};
  job.scenario.programs.haste = haste;
  const runner::Runs run = runner.run(job, watch);
  const measure::Outcome* const outcome = runner::outcome_unless_refused(run);
  return outcome == nullptr ? std::nullopt : std::optional(TestResult(row, subject, *outcome));
}

Waited Waited::in(TestResult result) {
  const measure::Waits waits = result.found().waits;
  if (result.lacking() == 0)
    return {waits.needed ? End::agrees : End::unknown, std::move(result), waits.needed};
  return {waits.outlasted && !waits.outlasted->is_progressing ? End::fails : End::unknown, std::move(result),
          waits.outlasted};
}

Waited wait_longer(runner::Runner& runner, const Subject& subject, Row row, TestResult failed,
                   std::uint64_t budget, const scenario::Haste& haste, runner::Watch& watch) {
  Waited waited = Waited::in(std::move(failed));
  if (waited.overtime || waited.result.lacking() == 0) return waited;
  checks::Patience patience(row.busy_until(),
                            {row.quiet(), waited.result.found().work, waited.result.lacking()}, budget,
                            checks::longest_wait_in(watch));
  if (!subject.server()) row.test.is_timed = false;
  row.test.budget = patience.budget();
  const auto run_with = [&](Duration quiet) {
    row.test.quiet = quiet;
    const std::optional<TestResult> result = run_row(runner, subject, row, haste, watch);
    return result && !result->found().cut_short ? result : std::nullopt;
  };

  while (const std::optional<Duration> quiet = patience.next()) {
    std::optional<TestResult> result = run_with(*quiet);
    if (!result) break;
    patience.note({*quiet, result->found().work, result->lacking()});
    waited.result = *std::move(result);
    waited.overtime = patience.overtime();
  }
  if (!waited.overtime) return waited;
  measure::Overtime& overtime = *waited.overtime;
  if (waited.result.lacking() > 0) {
    waited.end = overtime.is_progressing || runner.interrupted() ? Waited::End::unknown : Waited::End::fails;
    return waited;
  }

  waited.end = Waited::End::agrees;
  while (!waited.result.fails() &&
         2 * overtime.too_short < overtime.quiet) {  // finds the time within a factor of two
    const Duration quiet = 2 * overtime.too_short;
    const std::optional<TestResult> result = run_with(quiet);
    if (!result) break;
    (result->lacking() > 0 ? overtime.too_short : overtime.quiet) = quiet;
  }
  return waited;
}

}  // namespace hearsay::questions
