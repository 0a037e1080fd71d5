#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <numeric>
#include <utility>

#include "base/unicode.hpp"

namespace hearsay {
namespace {

constexpr std::size_t kMaxShown = 64;
constexpr std::size_t kMaxCompared = 100;

/// Returns the first `kMaxShown` characters of `text`, followed by "…" if it has more.
std::string cut_short(std::string_view text) {
  std::size_t end = 0;
  for (std::size_t shown = 0; end < text.size() && shown < kMaxShown; ++shown)
    end += first_character(text.substr(end)).value_or(Character{0, 1}).bytes;
  return std::string(text.substr(0, end)) + (end < text.size() ? "…" : "");
}

/// Returns the optimal string alignment distance, which counts insertions, deletions, replacements and swaps
/// of adjacent letters.
std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> before(b.size() + 1), last(b.size() + 1), row(b.size() + 1);
  std::iota(last.begin(), last.end(), std::size_t{0});
  for (std::size_t i = 1; i <= a.size(); ++i) {
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      row[j] = std::min({last[j] + 1, row[j - 1] + 1, last[j - 1] + (a[i - 1] == b[j - 1] ? 0U : 1U)});
      const bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
      if (swapped) row[j] = std::min(row[j], before[j - 2] + 1);
    }
    before.swap(last);
    last.swap(row);
  }
  return last[b.size()];
}

}  // namespace

bool starts_character(char letter) { return (static_cast<unsigned char>(letter) & 0xC0) != 0x80; }

std::string_view trimmed(std::string_view text) {
  text = after_space(text);
  std::size_t end = text.size();
  for (std::size_t at = end; at-- > 0;) {
    if (!starts_character(text[at])) continue;
    if (!after_space(text.substr(at, end - at)).empty()) break;
    end = at;
  }
  return text.substr(0, end);
}

std::string shortened(std::string_view text) { return printable(cut_short(text)); }

std::string quote(std::string_view text) {
  const std::string shown = cut_short(text);
  std::string inside;
  for (std::string_view rest = shown; !rest.empty();) {
    const Character next = first_character(rest).value_or(Character{0, 1});
    if (next.code == '"' || next.code == '\\') inside += '\\';
    inside += is_other_space(next.code) ? fmt::format("\\u{:04x}", next.code) : rest.substr(0, next.bytes);
    rest.remove_prefix(next.bytes);
  }
  return '"' + printable(inside) + '"';
}

bool has_curly_quotes(std::string_view text) {
  return std::ranges::any_of(std::array{"“", "”", "„", "‘", "’", "‚", "«", "»"},
                             [text](const char* mark) { return text.contains(mark); });
}

std::string listed(const std::vector<std::string_view>& words, std::string_view conjunction) {
  std::string text;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (i > 0) text += i + 1 == words.size() ? fmt::format(" {} ", conjunction) : ", ";
    text += quote(words[i]);
  }
  return text;
}

std::string_view nearest(std::string_view written, const std::vector<std::string_view>& candidates) {
  std::string_view best;
  if (written.size() > kMaxCompared) return best;
  const std::string word = lower_case(written);
  std::size_t min = std::max<std::size_t>(2, word.size() / 3) + 1;
  for (const std::string_view candidate : candidates) {
    const std::size_t edits = edit_distance(word, lower_case(candidate));
    const bool related = edits < std::min(word.size(), candidate.size());
    if (related && edits < min) {
      min = edits;
      best = candidate;
    }
  }
  return best;
}

std::string suggestion(std::string_view word, const std::vector<std::string_view>& candidates) {
  const std::string_view meant = nearest(word, candidates);
  if (!meant.empty()) return fmt::format("; did you mean {}?", quote(meant));
  return candidates.empty() ? "" : "; known names: " + listed(candidates, "and");
}

std::string shell_word(const std::string& text) {
  constexpr std::string_view kPlain =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-./=:,+%@";
  if (!text.empty() && text.find_first_not_of(kPlain) == std::string::npos) return text;
  std::string quoted = "'";
  for (const char letter : text) quoted += letter == '\'' ? std::string("'\\''") : std::string(1, letter);
  return quoted + "'";
}

void fail(Location where, std::string what) {
  throw InputError(std::vector<InputProblem>{{std::move(where), std::move(what)}});
}

bool continues_log_line(std::string_view line) {
  const std::size_t begin = line.find_first_not_of(" \t\r");
  if (begin == std::string_view::npos) return true;
  const std::size_t after_digits = line.find_first_not_of("0123456789", begin);
  const bool has_year = after_digits == begin + 4 && (line[after_digits] == '-' || line[after_digits] == '/');
  return begin > 0 && !has_year;
}

}  // namespace hearsay
