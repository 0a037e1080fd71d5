#pragma once

// Shows a conclusion. Each format has one function for that.

#include <string>
#include <string_view>

#include "results/report/report.hpp"

namespace hearsay::report {

/// Returns "✗", "?", "!" or "–".
std::string_view mark_of(Note::Level level);

/// Returns a marked line for each note.
std::string text_of_notes(const Notes& notes, const TextStyle& style);

/// Returns the last lines of the terminal: the counts, and the verdict if there is one.
std::string text_of_end(const Conclusion& conclusion, std::optional<Duration> spent, const TextStyle& style);

}  // namespace hearsay::report
