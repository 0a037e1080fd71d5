#pragma once

// A pass over a TOML text before it is parsed. It enforces nesting limits that toml++ does not have, records
// where multi-line strings begin, and handles artifacts of pasting from a document, such as curly quotes and
// no-break spaces.

#include <map>
#include <string>
#include <string_view>

namespace hearsay::scenario {

/// A line and a column, both from 1. Columns count characters, not bytes.
struct Position {
  unsigned line = 1;
  unsigned column = 1;

  friend auto operator<=>(const Position&, const Position&) = default;
};

/// The position of the first character of each multi-line string, by the position of its opening quotes.
using LongTexts = std::map<Position, Position>;

struct ScanResult {
  /// The text for the parser: without a byte order mark, with comments blanked, and with only ASCII spaces
  /// outside strings. All positions are the same as in the original.
  std::string text;
  LongTexts long_texts;
};

/// Scans `text`. Throws `InputError` for curly quotes, and for invalid UTF-8 outside comments. Also throws if
/// brackets nest deeper than 16 or a key has more than 8 dots, because recursing over a very deep tree, even
/// to destroy it, could overflow the stack.
ScanResult scan(std::string_view text, const std::string& file);

}  // namespace hearsay::scenario
