#include "checks/traces/prefix.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace hearsay::checks {
namespace {

/// Returns the length of the number at the start of `text`, including the spaces that pad it. Returns 0 if
/// there is no number.
std::size_t length_of_padded_number(std::string_view text) {
  const std::size_t first = std::min(text.find_first_not_of(' '), text.size());
  const std::size_t end = std::min(text.find_first_not_of("0123456789", first), text.size());
  return end == first ? 0 : end;
}

}  // namespace

/// An empty line matches even without the trailing spaces of the prefix, since a wrapper may omit them.
std::optional<std::string_view> after_prefix(std::string_view line, std::string_view prefix) {
  while (!prefix.empty()) {
    if (line.empty()) return trimmed(prefix).empty() ? std::optional(line) : std::nullopt;
    const std::size_t ours = length_of_padded_number(prefix);
    const std::size_t theirs = length_of_padded_number(line);
    const bool are_numbers = ours > 0 && theirs > 0;
    if (!are_numbers && line.front() != prefix.front()) return {};
    prefix.remove_prefix(are_numbers ? ours : 1);
    line.remove_prefix(are_numbers ? theirs : 1);
  }
  return line;
}

}  // namespace hearsay::checks
