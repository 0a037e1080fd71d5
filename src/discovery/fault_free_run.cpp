#include "discovery/fault_free_run.hpp"

#include <string_view>

#include "base/errors.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "checks/kinds.hpp"
#include "runner/interrupt.hpp"
#include "runner/load.hpp"
#include "verdict/failure.hpp"

namespace hearsay::discovery {

namespace {

/// Runs the scenario once, with a limit on its packets. Without the limit, nodes that flood the network (a
/// traffic storm) would stall the command before its first result. Ending the run at the limit is safe, since
/// it has observed the containers' ports and peers by then.
metrics::Outcome outcome_of_one_run(runner::Runner& runner, scenario::Scenario scenario) {
  constexpr std::uint64_t kPacketsOfNode = 10'000;
  scenario.plan.traffic_limit = {kPacketsOfNode * scenario.cluster.nodes, 10 * kSecond};
  metrics::Outcome outcome = runner::run_once(runner, scenario);
  if (const metrics::Finding* const storm = checks::storm_in(outcome))
    runner.listener().notice("a traffic storm in a preparatory run without faults: " + storm->text);
  if (outcome.interrupted) throw runner::Interrupted();
  return outcome;
}

}  // namespace

/// This run may have fewer requests than the description, so a placeholder in `nodes.values` may be unused.
/// The scenario reader rejects that, unless a setting overrides some key of [nodes]. So `nodes.hangs_after`
/// is overridden, with the value that it already has.
Services services_after(runner::Runner& runner, const scenario::Table& tree, const scenario::Scenario& read,
                        const std::string& length) {
  const std::vector<std::string> settings = {
      "clients.quiet=1s", "run.length=" + length,
      "nodes.hangs_after=" + format_duration(read.programs.hangs_after)};
  return outcome_of_one_run(runner, runner::load_text(without_faults(tree), read.file, settings))
      .programs.value()
      .traffic.services;
}

TrialResult try_description(runner::Runner& runner, const std::string& description,
                            std::vector<std::string> settings) try {
  settings.insert(settings.begin(), {"publish.deadline=10s", "clients.quiet=2m"});
  const scenario::Scenario scenario = runner::load_text(description, "the draft", settings);
  const metrics::Outcome outcome = outcome_of_one_run(runner, scenario);
  const std::vector<verdict::Failure> bugs = verdict::bugs_of(scenario, outcome);
  const metrics::ProgramResult& run_result = outcome.programs.value();
  if (bugs.empty())
    return {.why_cut_short = run_result.cut_short ? checks::why_cut_short(run_result) : "",
            .has_changed_files = run_result.has_changed_files,
            .seems_in_memory = run_result.seems_in_memory};
  TrialResult trouble = {printable(bugs.front().text()), bugs.front().finding.kind};
  for (const verdict::Failure& each : bugs) trouble.requests.insert(each.finding.request);
  return trouble;
} catch (const CannotRun& error) {
  std::string_view why = error.what();
  why = why.substr(0, why.find('\n'));
  // Drop a last clause that ends with a colon, since it introduces the lines that were cut off.
  return {printable(why.ends_with(':') ? why.substr(0, why.rfind(';')) : why),
          {},
          dynamic_cast<const WritesFail*>(&error) != nullptr};
}

}  // namespace hearsay::discovery
