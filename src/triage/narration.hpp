#pragma once

// Selects the events of a failure's timeline, and groups them into passages (events that share a sentence).

#include <string>
#include <vector>

#include "metrics/event.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::triage {

/// Whether the event can appear in a timeline, and so is worth recording.
bool is_for_timelines(const metrics::Event& event);

/// Implements `FailureTimeline::lines`. All `events` must satisfy `is_for_timelines`.
std::vector<std::string> narrate(const scenario::Scenario& scenario,
                                 const std::vector<metrics::Event>& events, const metrics::Finding& kind);

}  // namespace hearsay::triage
