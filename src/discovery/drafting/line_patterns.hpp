#pragma once

// Makes patterns and filters from lines of logs.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

/// Returns a pattern that fits the text. A word with a digit differs between lines, so any word fits there.
std::string pattern_for(std::string_view text);

/// Returns the group that finds `word`, which is a view into the line.
std::string group_for(std::string_view line, std::string_view word);

/// Returns the patterns with `group` in the place of `word`, and up to four words of the line on each side.
std::vector<std::string> patterns_around(std::string_view line, std::string_view word,
                                         const std::string& group);

/// Whether a pattern has a plain word, and so fits only lines of one kind.
bool has_plain_word(std::string_view pattern);

/// The logs as a filter of jq shows them. Without a filter, they are the lines that are no JSON.
struct LogProjection {
  std::string jq;
  std::vector<NodeOutput> lines = {};
};

/// Returns the plain lines, and then projections of the lines of JSON. Each shows the message of a line, and
/// a field for which `is_informative` is true. Later ones also show one other field, such as a state.
std::vector<LogProjection> projections_of(const std::vector<NodeOutput>& lines,
                                          const std::function<bool(std::string_view)>& is_informative);

}  // namespace hearsay::drafting
