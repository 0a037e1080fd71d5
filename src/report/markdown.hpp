#pragma once

// Helpers that write Markdown for GitHub and GitLab.

#include <string>
#include <string_view>
#include <vector>

#include "report/table.hpp"

namespace hearsay::report {

/// Escapes `text`, so that Markdown shows it unchanged. Invalid UTF-8 becomes U+FFFD.
std::string markdown_text(std::string_view text);

/// Returns `text` as a one-line fenced code block, preceded by an empty line.
std::string markdown_code(std::string_view text);

/// Returns `lines` as a fenced code block, preceded by an empty line. `lines` must be printable and end with
/// a newline.
std::string markdown_block(std::string_view lines);

/// Returns one row of a table, with its cells escaped.
std::string markdown_line(const std::vector<std::string>& cells);

/// Returns the separator row below a table's headings.
std::string markdown_rule(const std::vector<Align>& aligns);

}  // namespace hearsay::report
