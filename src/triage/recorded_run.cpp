#include "triage/recorded_run.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <exception>
#include <mutex>
#include <utility>

#include "triage/suggestions.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::triage {

metrics::Outcome run_and_record(scenario::Scenario scenario, engine::Observer& observer,
                                RecordedRun& recorded) {
  recorded.recorder = std::make_unique<page::Recorder>(observer, scenario);
  scenario.plan.keeps_run_log = true;
  return recorded.outcome.emplace(runner::run_in_its_world(scenario, *recorded.recorder));
}

WorstRecording::Severity WorstRecording::severity_of(const scenario::Scenario& scenario,
                                                     const metrics::Outcome& run) {
  const verdict::Verdict verdict =
      run.interrupted ? verdict::Verdict::pass : verdict::evaluate(scenario, run).verdict;
  if (verdict != verdict::Verdict::inconclusive)
    return verdict == verdict::Verdict::fail ? Severity::failure : Severity::pass;
  return lost_in(run).empty() ? Severity::inconclusive : Severity::undecided_loss;
}

bool WorstRecording::wants(std::uint64_t seed) {
  const std::scoped_lock lock(mutex_);
  return !rank_ || Rank(Severity::failure, seed) <= rank_;
}

void WorstRecording::offer(const scenario::Scenario& scenario, RecordedRun recorded) {
  const Rank rank = {severity_of(scenario, recorded.outcome.value()), scenario.seed};
  const std::scoped_lock lock(mutex_);
  if (rank_ && rank_ <= rank) return;
  rank_ = rank;
  recorded_ = std::move(recorded);
}

RecordedRun WorstRecording::take() {
  const std::scoped_lock lock(mutex_);
  rank_.reset();
  return std::exchange(recorded_, {});
}

std::uint64_t worst_seed(const report::Result& result) {
  const std::uint64_t first = result.scenario.seed;
  if (result.evaluation.verdict == verdict::Verdict::pass) return first;
  const std::vector<scenario::Expectation>& expectations = result.scenario.expectations;
  for (std::size_t i = 0; i < expectations.size(); ++i) {
    if (expectations[i].severity == scenario::Severity::warn) continue;
    const auto held =
        verdict::runs_that_hold(result.scenario, i, result.outcome, verdict::Verdict::inconclusive);
    if (held && std::ranges::contains(*held, 0U))
      return first + static_cast<std::uint64_t>(std::ranges::find(*held, 0U) - held->begin());
  }
  const auto& versions = result.outcome.versions;
  const auto lost = std::ranges::find(versions, metrics::VersionEnd::lost, &metrics::VersionRecord::end);
  return first + (lost == versions.end() ? 0 : lost->run);
}

RecordedRun record_run(runner::Runner& runner, const scenario::Scenario& scenario) {
  RecordedRun recorded;
  runner::RunWatcher watcher;
  const auto record = [&recorded](const scenario::Scenario& each, engine::Observer& observer) {
    return run_and_record(each, observer, recorded);
  };
  const runner::Runs run = runner.run({.scenario = scenario, .run = record}, watcher);
  if (run.thrown) std::rethrow_exception(run.thrown);
  return recorded;
}

page::SuggestionSet suggestions_for(runner::Runner& runner, const scenario::Scenario& scenario,
                                    const metrics::Outcome& run) {
  constexpr std::uint64_t kMaxFaults = 10;
  // The budget of all runs that omit one fault, for built-in nodes.
  constexpr std::uint64_t kMaxMessages = 20'000'000;
  constexpr std::uint64_t kMaxWork = 200'000;  // The same budget for programs.
  const bool is_program = !scenario.programs.command.empty();
  if (lost_in(run).empty() || run.interrupted || (is_program && run.lag)) return {};
  const std::size_t max = std::min(kMaxFaults, is_program ? kMaxWork / (run.programs.value().work + 1)
                                                          : kMaxMessages / (run.messages.sent + 1));
  if (max == 0)
    return {
        .left_out =
            "this run is too long for the page to try what would have saved it. `hearsay explain` does that"};
  const metrics::Outcome before = is_program || run.world == "sim" ? run : run_again(runner, scenario);
  if (lost_in(before) != lost_in(run)) return {};
  return {
      suggestions(runner, scenario, before, runner::nobody(), max),
      max >= scenario.faults.size()
          ? ""
          : fmt::format("of {} faults, the page has tried to leave out only the {} that hit most. `hearsay "
                        "explain` tries all",
                        scenario.faults.size(), max)};
}

}  // namespace hearsay::triage
