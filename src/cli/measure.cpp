#include "cli/measure.hpp"

#include <fmt/format.h>

#include <iterator>
#include <map>
#include <mutex>
#include <utility>

#include "base/units.hpp"
#include "cli/interrupt.hpp"
#include "cli/progress.hpp"
#include "cli/worlds.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::cli {
namespace {

std::optional<measure::Outcome> measure_by(const runner::Run& run, const scenario::Scenario& scenario,
                                           std::uint32_t runs, std::uint32_t jobs, bool quiet,
                                           const std::string& what) {
  try {
    jobs = jobs_for(scenario, jobs, {.runs = runs, .quiet = quiet});
  } catch (const Interrupted&) {
    return {};
  }
  Progress progress(!quiet, std::nullopt, runs, what);
  runner::Runs all = runner::run_all(scenario, runs, jobs, run, progress);
  if (all.thrown) std::rethrow_exception(all.thrown);
  if (interrupted() || !all.outcome || all.outcome->interrupted) return {};
  return std::move(all.outcome);
}

}  // namespace

runner::Run noting_facts(runner::Run run, const scenario::Scenario& scenario, std::uint32_t asked) {
  return [run = std::move(run), first = scenario.seed, asked](const scenario::Scenario& one,
                                                              run::Observer& observer) {
    measure::Outcome outcome = run(one, observer);
    outcome.facts = verdict::facts_of(one, outcome);
    outcome.added = one.seed - first < asked ? 0 : 1;
    return outcome;
  };
}

std::optional<measure::Outcome> measure(const scenario::Scenario& scenario, std::uint32_t runs,
                                        std::uint32_t jobs, bool quiet, const std::string& what) {
  const runner::Run run = noting_facts(world_named(scenario.world).run, scenario, runs);
  return measure_by(run, scenario, runs, jobs, quiet, what);
}

std::optional<Pair> measure_both(const scenario::Scenario& older, const scenario::Scenario& newer,
                                 std::uint32_t runs, std::uint32_t jobs, bool quiet,
                                 const std::string& what) {
  const runner::Run run = noting_facts(world_named(newer.world).run, newer, runs);
  std::mutex mutex;
  std::map<std::uint64_t, measure::Outcome> before;  // by seed
  const runner::Run run_both = [&](const scenario::Scenario& one, run::Observer& observer) {
    scenario::Scenario same_seed = older;
    same_seed.seed = one.seed;
    measure::Outcome outcome = run(same_seed, observer);
    if (outcome.interrupted) return outcome;
    std::unique_lock lock(mutex);
    before.insert_or_assign(one.seed, std::move(outcome));
    lock.unlock();
    return run(one, observer);
  };
  std::optional<measure::Outcome> after = measure_by(run_both, newer, runs, jobs, quiet, what);
  if (!after) return {};
  measure::Outcome merged = std::move(before.begin()->second);
  for (auto next = std::next(before.begin()); next != before.end(); ++next)
    measure::merge(merged, std::move(next->second));
  return Pair{std::move(merged), *std::move(after)};
}

namespace {

bool may_have_virtual_time(const scenario::Scenario& scenario) {
  return !scenario.programs.command.empty() && scenario.programs.time != "real";
}

}  // namespace

std::string real_time_notice(const std::vector<const scenario::Scenario*>& scenarios, std::uint32_t runs) {
  constexpr std::uint64_t kFew = 50;
  Duration longest = 0;
  std::uint64_t of_programs = 0;
  for (const scenario::Scenario* scenario : scenarios) {
    if (world_named(scenario->world).deterministic) continue;
    if (may_have_virtual_time(*scenario))
      of_programs += runs;
    else
      longest += scenario::last_deadline(*scenario) * runs;
  }
  if (of_programs > kFew)
    return fmt::format("this runs the program up to {} times, about 100 times a minute\n", of_programs);
  if (longest == 0) return "";
  const Duration seconds = (longest + kSecond - 1) / kSecond;
  return fmt::format("in real time: this takes up to {}\n", format_duration(seconds * kSecond));
}

}  // namespace hearsay::cli
