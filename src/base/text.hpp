#pragma once

// Helpers for errors about input: they quote the user's text, and suggest corrections.

#include <string>
#include <string_view>
#include <vector>

#include "base/errors.hpp"

namespace hearsay {

/// Whether a byte of UTF-8 is the first of its character.
bool starts_character(char letter);

/// `text` without space at its ends.
std::string_view trimmed(std::string_view text);

/// `text`, printable, and cut after 64 characters with "…".
std::string shortened(std::string_view text);

/// The same within quotes. Quotes in `text` are escaped, and so are spaces that only look like a space.
std::string quote(std::string_view text);

/// Whether `text` has quotes such as “ and ’, which word processors put in place of straight ones.
bool has_curly_quotes(std::string_view text);

/// "wipe", "keep" or "lose": quoted, joined by commas and a last `conjunction`.
std::string listed(const std::vector<std::string_view>& words, std::string_view conjunction);

/// The candidate that `written` most likely meant; empty: none is near. A candidate is near if at most two
/// edits lead to it, or a third as many as `written` has letters. A swap of neighbours is one edit. Case is
/// ignored.
std::string_view nearest(std::string_view written, const std::vector<std::string_view>& candidates);

/// `; did you mean "drop"?`, or, if nothing is near, `; known names: "delay", "drop" and "kill"`.
std::string suggestion(std::string_view word, const std::vector<std::string_view>& candidates);

/// `text`, quoted so that a shell takes it for one word.
std::string shell_word(const std::string& text);

/// Throws an InputError of one problem.
[[noreturn]] void fail(Location where, std::string what);

/// Whether a line of a log continues an earlier one, as in a stack trace. Some programs indent all their
/// lines, but begin each with a date.
bool continues_log_line(std::string_view line);

}  // namespace hearsay
