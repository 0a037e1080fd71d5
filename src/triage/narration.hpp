#pragma once

// Chooses the events that a story tells, and groups them into passages.

#include <string>
#include <vector>

#include "metrics/event.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::triage {

/// Whether any story may tell the event.
bool is_for_stories(const metrics::Event& event);

/// The lines of Story::lines, from such events.
std::vector<std::string> narrate(const scenario::Scenario& scenario,
                                 const std::vector<metrics::Event>& events, const metrics::Finding& flaw);

}  // namespace hearsay::triage
