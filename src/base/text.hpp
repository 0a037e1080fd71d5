#pragma once

// Helpers for error messages about input. They quote the user's text, and suggest corrections.

#include <string>
#include <string_view>
#include <vector>

#include "base/errors.hpp"

namespace hearsay {

/// Whether `letter` is the first byte of a UTF-8 character.
bool starts_character(char letter);

/// Returns `text` without leading and trailing whitespace.
std::string_view trimmed(std::string_view text);

/// Returns `text` made printable, and truncated after 64 characters with "…".
std::string shortened(std::string_view text);

/// Like `shortened`, but in double quotes. Escapes quotes, backslashes and non-ASCII spaces.
std::string quote(std::string_view text);

/// Whether `text` has quotes such as “ and ’, which word processors put in place of straight ones.
bool has_curly_quotes(std::string_view text);

/// Quotes and joins `words`, with `conjunction` before the last one: `"wipe", "keep" or "lose"`.
std::string listed(const std::vector<std::string_view>& words, std::string_view conjunction);

/// Returns the candidate with the smallest edit distance to `written`, or an empty string if none is close.
/// The distance may be at most 2, or a third of the length of `written` if that is more. A swap of adjacent
/// letters is one edit, and case is ignored.
std::string_view nearest(std::string_view written, const std::vector<std::string_view>& candidates);

/// Returns the end of an error about the unknown `word`: `; did you mean "drop"?`, or, if no candidate is
/// close, `; known names: "delay", "drop" and "kill"`.
std::string suggestion(std::string_view word, const std::vector<std::string_view>& candidates);

/// Returns `text`, quoted if necessary so that a shell reads it as one word.
std::string shell_word(const std::string& text);

/// Throws an `InputError` with a single problem.
[[noreturn]] void fail(Location where, std::string what);

/// Whether a log line continues the previous one, as in a stack trace: it is blank or indented. An indented
/// line that begins with a date does not count, because some programs indent all their lines.
bool continues_log_line(std::string_view line);

}  // namespace hearsay
