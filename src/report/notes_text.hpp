#pragma once

// Shows a conclusion. Each format has one function for that.

#include <string>
#include <string_view>

#include "report/report.hpp"

namespace hearsay::report {

/// Returns "✗", "?", "!" or "–".
std::string_view mark_of(Level level);

/// Returns a marked line for each note.
std::string text_of_notes(const Notes& notes, const TextStyle& style);

/// Returns a line for each command that reproduces a note.
std::string steps_for_notes(const Notes& notes, const TextStyle& style);

/// Returns the last lines of the terminal: the counts, and the verdict if there is one.
std::string text_of_end(const Conclusion& conclusion, std::optional<Duration> spent, const TextStyle& style);

/// Returns the verdict, the counts and the notes, each with its command.
std::string markdown_of(const Conclusion& conclusion);

std::string markdown_of_notes(const Notes& notes);

/// Returns a list for a plain page. It is empty if there is no note.
std::string html_of(const Notes& notes);

}  // namespace hearsay::report
