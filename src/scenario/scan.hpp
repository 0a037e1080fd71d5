#pragma once

// Scans a TOML text before it is parsed: for limits that the parser does not have, for places that it
// does not tell, and for what pasting from a document does to a text.

#include <map>
#include <string>
#include <string_view>

namespace hearsay::scenario {

/// Line and column from 1; columns count characters, not bytes.
struct Position {
  unsigned line = 1;
  unsigned column = 1;

  friend auto operator<=>(const Position&, const Position&) = default;
};

/// Where the text of each """…""" and '''…''' begins, by the place of its opening quotes.
using LongTexts = std::map<Position, Position>;

struct ScanResult {
  /// For the parser. It has no byte order mark. Outside strings, every space is an ASCII space, and comments
  /// are blank. All places are the same as in the original.
  std::string text;
  LongTexts long_texts;
};

/// Throws InputError for curly quotes, or for bytes outside comments that are not UTF-8. Also throws if
/// `text` nests brackets deeper than 16 or joins more than 8 keys by dots. The tree of such a text would be
/// too deep for recursive functions, even to destroy it.
ScanResult scan(std::string_view text, const std::string& file);

}  // namespace hearsay::scenario
