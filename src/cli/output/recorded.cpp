#include "cli/output/recorded.hpp"

#include <fmt/format.h>

#include "cli/output/program_version.hpp"
#include "cli/print.hpp"
#include "http_nodes/cluster.hpp"
#include "http_nodes/control/guard.hpp"
#include "report/page/file.hpp"
#include "report/page/recording.hpp"
#include "runner/load.hpp"
#include "runner/local.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::cli {

/// The page's server also has a control API, which requires a token. That token is never printed, so nobody
/// can interfere with a run that will be evaluated.
metrics::Outcome run_on_a_page(const scenario::Scenario& scenario, engine::Observer& observer) {
  page::Recorder recorder(observer, scenario);
  http_nodes::Cluster cluster(scenario, recorder);
  const std::uint16_t port = cluster.open_to_control(
      {.token = control::make_token(), .known = runner::known(), .recorder = &recorder, .watch_only = true});
  print_notice(fmt::format("Watch it on http://127.0.0.1:{}/\n", port));
  metrics::Outcome outcome = cluster.run();
  outcome.run_values = verdict::run_values_of(scenario, outcome);
  return outcome;
}

std::string page_of(const report::Result& result, const triage::RecordedRun& recorded) {
  runner::LocalRunner local;
  const page::SuggestionSet suggestions = triage::suggestions_for(local, result.scenario, *recorded.outcome);
  report::Result named = result;
  if (!result.scenario.programs.command.empty()) named.program = programs_in_words(result.scenario);
  return page::file_with(page::recording_of(named, *recorded.outcome, *recorded.recorder, suggestions));
}

}  // namespace hearsay::cli
