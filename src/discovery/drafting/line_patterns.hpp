#pragma once

// Derives regular expressions and jq filters from sample log lines.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

/// Returns a pattern that matches `text`. A word with a digit usually varies between lines, so the pattern
/// accepts any word in its place.
std::string pattern_for(std::string_view text);

/// Returns a capture group that matches `word`, which must be a view into `line`.
std::string group_for(std::string_view line, std::string_view word);

/// Returns candidate patterns that have `group` in place of `word`, with up to four words of `line` on each
/// side as context. `word` must be a view into `line`.
std::vector<std::string> patterns_around(std::string_view line, std::string_view word,
                                         const std::string& group);

/// Whether a pattern contains a literal word, and so matches only one kind of line.
bool has_plain_word(std::string_view pattern);

/// The logs as plain text: what the filter `jq` prints for each JSON log line. If `jq` is empty, `lines`
/// instead has the log lines that are not JSON.
struct LogProjection {
  std::string jq;
  std::vector<NodeOutput> lines = {};
};

/// Returns the ways to view the logs as plain text. The first projection has the lines that are not JSON.
/// Each of the others shows the message of a JSON line, and one field for which `is_informative` is true.
/// Later projections also show one more field, such as a state.
std::vector<LogProjection> projections_of(const std::vector<NodeOutput>& lines,
                                          const std::function<bool(std::string_view)>& is_informative);

}  // namespace hearsay::drafting
