#pragma once

// Chooses the events that a timeline tells, and groups them into passages.

#include <string>
#include <vector>

#include "metrics/event.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::triage {

/// Whether any timeline may tell the event.
bool is_for_timelines(const metrics::Event& event);

/// The lines of FailureTimeline::lines, from such events.
std::vector<std::string> narrate(const scenario::Scenario& scenario,
                                 const std::vector<metrics::Event>& events, const metrics::Finding& kind);

}  // namespace hearsay::triage
