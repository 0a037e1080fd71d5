#pragma once

// Chooses the events that a story tells, and groups them into passages.

#include <string>
#include <vector>

#include "measure/event.hpp"
#include "measure/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::questions {

/// Whether any story may tell the event.
bool is_for_stories(const measure::Event& event);

/// The lines of Story::lines, from such events.
std::vector<std::string> narrate(const scenario::Scenario& scenario,
                                 const std::vector<measure::Event>& events, const measure::Finding& flaw);

}  // namespace hearsay::questions
