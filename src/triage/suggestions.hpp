#pragma once

// Finds what would have saved the versions that a run lost. For that, repeats the run with one thing changed,
// or without several faults.
// Each random number depends only on its key, so nothing else differs.

#include <optional>
#include <vector>

#include "metrics/outcome.hpp"
#include "report/page/recording.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::triage {

/// The scenario with a protocol parameter, "fanout" or "rounds", increased by one. Nothing if the protocol
/// has no such parameter, or the cluster is too small.
std::optional<scenario::Scenario> with_one_more(const char* parameter, const scenario::Scenario& scenario);

/// How `suggestions` names a change of protocol.
inline constexpr std::string_view kPushPull = "protocol push-pull";

std::vector<Version> lost_in(const metrics::Outcome& outcome);

/// Runs the scenario once: programs in their own world, all others in the simulation. An interruption ends
/// the run early.
metrics::Outcome run_again(runner::Runner& runner, const scenario::Scenario& scenario,
                           metrics::EventSink* events = nullptr);

/// Sorts the remedies by their commit rate with other seeds, then by the versions that they save, then by
/// their messages. `before` is the outcome of `run_again` without a change. With `max_faults`, it leaves out
/// only so many faults, and tries no other seeds.
std::vector<page::Suggestion> suggestions(runner::Runner& runner, const scenario::Scenario& scenario,
                                          const metrics::Outcome& before,
                                          runner::Listener& listener = runner::nobody(),
                                          std::optional<std::size_t> max_faults = {});

/// The share of versions that commit under other seeds. Nothing for a user's program, as that would take too
/// long.
std::optional<double> usual_rate(runner::Runner& runner, scenario::Scenario scenario);

}  // namespace hearsay::triage
