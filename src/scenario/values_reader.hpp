#pragma once

// The values of [nodes], and the placeholders in its texts.

#include <vector>

#include "scenario/fields.hpp"

namespace hearsay::scenario {

/// Reads a string, a number or a boolean as the text that a node gets.
ParsedValue<std::string> text_of_value(const Node& node);

/// Reads [nodes.values].
Values read_values(Fields& nodes, std::vector<InputProblem>& problems);

/// Returns the same values, and reports nothing.
Values valid_values(const Fields& nodes);

/// Reports placeholders that are misspelled or out of place, and values that no text uses. An inherited value
/// or knob may be unused. It is then removed from `programs` and from the tree, so a saved scenario lacks it.
void check_placeholders(ProgramConfig& programs, Fields& nodes, Fields& top,
                        std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
