#pragma once

// Finds changes that would have saved the versions that a run lost. It repeats the run with one thing
// changed, or without several faults. Each random number is computed from the seed and its purpose, not from
// a shared sequence, so nothing else differs between the runs.

#include <optional>
#include <vector>

#include "metrics/outcome.hpp"
#include "report/page/recording.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::triage {

/// Returns the scenario with a protocol parameter, `fanout` or `rounds`, increased by one. Empty if the
/// protocol has no such parameter, or the cluster is too small.
std::optional<scenario::Scenario> with_one_more(const char* parameter, const scenario::Scenario& scenario);

/// The text of the suggestion to switch to the protocol `push-pull`.
inline constexpr std::string_view kPushPull = "protocol push-pull";

std::vector<Version> lost_in(const metrics::Outcome& outcome);

/// Runs the scenario once: programs as configured, and built-in nodes in the simulation. An interruption ends
/// the run early.
metrics::Outcome run_again(runner::Runner& runner, const scenario::Scenario& scenario,
                           metrics::EventSink* events = nullptr);

/// Returns the suggestions, sorted by their commit rate under other seeds, then by the versions that they
/// save, then by their message count. `before` is the outcome of `run_again` for the unchanged scenario. If
/// `max_faults` is set, it tries removing at most that many faults, and tries no other seeds.
std::vector<page::Suggestion> suggestions(runner::Runner& runner, const scenario::Scenario& scenario,
                                          const metrics::Outcome& before,
                                          runner::Listener& listener = runner::nobody(),
                                          std::optional<std::size_t> max_faults = {});

/// Returns the scenario's commit rate under other seeds. Empty for a user's program, for which that would
/// take too long.
std::optional<double> usual_rate(runner::Runner& runner, scenario::Scenario scenario);

}  // namespace hearsay::triage
