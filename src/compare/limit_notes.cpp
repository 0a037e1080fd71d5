#include "compare/limit_notes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"

namespace hearsay::compare {
namespace {

/// Returns the notes for a batch of runs. The search's condition replaces the scenario's expectations, but
/// the user must still learn of a crash or a similar failure.
report::Notes notes_of_batch(const scenario::Scenario& scenario, const metrics::Outcome& batch) {
  report::Result result = {scenario, batch, {}};
  result.scenario.expectations.clear();
  result.evaluation = verdict::evaluate(result.scenario, batch);
  report::Notes notes = report::notes_of(result);
  for (const checks::EvaluatedFinding& each : checks::evaluate(scenario, batch).all)
    if (each.status <= checks::FindingStatus::known && !each.spec->is_loss)
      notes.push_back({.text = fmt::format("{} does not hold with seed {}: {}", each.spec->expectation(),
                                           batch.seed + each.finding.run, each.finding.text),
                       .topic = checks::signature_of(each.finding),
                       .priority = each.spec->priority});
  std::erase_if(notes, [](const report::Note& note) { return note.topic == report::kTopicOfModel; });
  return notes;
}

}  // namespace

void add_batch(const scenario::Scenario& scenario, const metrics::Outcome& batch, report::LimitRow& row) {
  row.runs += batch.runs;
  row.clock_wait += batch.waited();
  metrics::add(row.losses, report::losses_without_cuts(scenario, batch));
  metrics::add(row.total_losses, metrics::losses_of(batch, scenario.programs.server.has_value()));
  for (const metrics::FaultHits& fault : batch.faults)
    if (fault.hit > 0) row.faults_that_hit.insert(fault.name);
  std::ranges::move(notes_of_batch(scenario, batch), std::back_inserter(row.notes));

  // A rare fault may miss in one batch and hit in another, so drop the notes that it never hit.
  for (const std::string& fault : row.faults_that_hit)
    std::erase_if(row.notes,
                  [&](const report::Note& note) { return note.topic == report::topic_of_missed(fault); });
}

}  // namespace hearsay::compare
