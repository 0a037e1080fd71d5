#pragma once

// Reads the user-defined placeholders in [nodes.values] and [nodes.knobs], and validates the use of all
// placeholders. A knob is a value with several choices, which `try` varies.

#include <vector>

#include "scenario/fields.hpp"

namespace hearsay::scenario {

/// Converts a string, a number or a boolean to the text that the program gets.
ParsedValue<std::string> text_of_value(const Node& node);

/// Reads [nodes.values] and [nodes.knobs].
Values read_values(Fields& nodes, std::vector<InputProblem>& problems);

/// Like `read_values`, but silently skips invalid entries.
Values valid_values(const Fields& nodes);

/// Reports placeholders that are misspelled or not allowed where they appear, and values or knobs whose
/// placeholder is never used. An unused one that comes from an extended file is not an error. It is removed
/// from `programs` and from the TOML tree, so a saved scenario omits it.
void check_placeholders(ProgramConfig& programs, Fields& nodes, Fields& top,
                        std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
