#pragma once

// Formats a `Conclusion` and its notes for the terminal, Markdown and HTML.

#include <string>
#include <string_view>

#include "report/report.hpp"

namespace hearsay::report {

/// Returns "✗", "?", "!" or "–".
std::string_view mark_of(Level level);

/// Returns one line for each note, starting with the mark of its level.
std::string text_of_notes(const Notes& notes, const TextStyle& style);

/// Returns a line with a label and the command, such as "Reproduce   hearsay run ...", for each note that has
/// a reproducing command.
std::string steps_for_notes(const Notes& notes, const TextStyle& style);

/// Returns the last lines of a command's terminal output: the counts, and the verdict if there is one.
std::string text_of_end(const Conclusion& conclusion, std::optional<Duration> spent, const TextStyle& style);

/// Returns the verdict, the counts and the notes, each with its command.
std::string markdown_of(const Conclusion& conclusion);

std::string markdown_of_notes(const Notes& notes);

/// Returns the notes as an HTML list for a static page (plain_page.hpp), or "" if there are none.
std::string html_of(const Notes& notes);

}  // namespace hearsay::report
