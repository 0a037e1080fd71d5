#pragma once

#include <string_view>

namespace hearsay {

/// Whether a log line contains a word that usually reports an error, such as "failed" or "cannot". Case is
/// ignored. This heuristic only selects the lines that a report quotes.
bool has_error_word(std::string_view line);

}  // namespace hearsay
