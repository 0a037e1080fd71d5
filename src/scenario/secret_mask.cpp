#include "scenario/secret_mask.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <climits>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <utility>

#include "base/unicode.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::scenario {
namespace {

constexpr std::size_t kShortSecret = 6;  // Up to this length, it may be a part of another word.
constexpr std::size_t kLongSecret = 12;  // So many bytes give a secret away.

/// So many bytes give a secret away if the text is cut there. One of two pieces always has that many.
std::size_t size_of_cut_piece(std::string_view secret) {
  return std::min(secret.size() + 1, kLongSecret) / 2;
}

/// Each escape begins with one of these.
constexpr std::string_view kSignsOfEscapes = "\\%&'\"+";

unsigned char byte_at(std::string_view text, std::size_t at) {
  return at < text.size() ? static_cast<unsigned char>(text[at]) : 0;
}

/// Returns the number that `digits` hexadecimal digits at this place spell.
std::optional<std::uint32_t> hex_at(std::string_view text, std::size_t at, std::size_t digits) {
  if (at + digits > text.size()) return {};
  std::uint32_t code = 0;
  const char* const begin = text.data() + at;
  return std::from_chars(begin, begin + digits, code, 16).ptr == begin + digits ? std::optional(code)
                                                                                : std::nullopt;
}

/// How many bytes of a text spell how many bytes of a secret.
struct MatchedBytes {
  std::size_t of_text = 0;
  std::size_t of_secret = 0;
};

/// Each further level of quoting adds backslashes.
MatchedBytes after_backslashes(std::string_view text, std::string_view secret) {
  constexpr std::size_t kMaxBackslashes = 32;
  const std::size_t at = std::min(text.substr(0, kMaxBackslashes).find_first_not_of('\\'), text.size());
  const unsigned char own = byte_at(secret, 0);
  if (own == '\\') return {at, std::min({secret.find_first_not_of('\\'), secret.size(), at})};
  const unsigned char next = byte_at(text, at);
  if (next == own || (next == 'n' && own == '\n') || (next == 'r' && own == '\r') ||
      (next == 't' && own == '\t'))
    return {at + 1, 1};
  if (next == 'x' && hex_at(text, at + 1, 2) == own) return {at + 3, 1};
  const std::optional<Character> character = first_character(secret);
  const std::optional<std::uint32_t> code = next == 'u' ? hex_at(text, at + 1, 4) : std::nullopt;
  if (!character || !code) return {};
  if (*code == character->code) return {at + 5, character->bytes};
  const bool is_pair = character->code > 0xFFFF && *code == 0xD7C0 + (character->code >> 10) &&
                       hex_at(text, 2 * at + 6, 4) == 0xDC00 + (character->code & 0x3FF);
  return is_pair ? MatchedBytes{2 * at + 10, character->bytes} : MatchedBytes{};
}

/// Matches the first character of `secret` with an escape at the beginning of `text`.
MatchedBytes match_of_escape(std::string_view text, std::string_view secret) {
  static constexpr std::array<std::pair<char, std::string_view>, 13> kEscapes = {{{'&', "&amp;"},
                                                                                  {'<', "&lt;"},
                                                                                  {'>', "&gt;"},
                                                                                  {'"', "&quot;"},
                                                                                  {'"', "&#34;"},
                                                                                  {'"', "\"\""},
                                                                                  {'\'', "&apos;"},
                                                                                  {'\'', "&#39;"},
                                                                                  {'\'', "&#x27;"},
                                                                                  {'\'', "'\\''"},
                                                                                  {'\'', "'\"'\"'"},
                                                                                  {'\'', "''"},
                                                                                  {' ', "+"}}};
  if (text.front() == '\\') return after_backslashes(text, secret);
  if (text.front() == '%' && hex_at(text, 1, 2) == byte_at(secret, 0)) return {3, 1};
  for (const auto& [letter, escape] : kEscapes)
    if (letter == secret.front() && text.starts_with(escape)) return {escape.size(), 1};
  return {};
}

/// Returns how much of the secret stands at the beginning of the text. A line may be wrapped within it.
MatchedBytes match_of_secret(std::string_view text, std::string_view secret, bool reads_escapes) {
  MatchedBytes done;
  while (done.of_text < text.size() && done.of_secret < secret.size()) {
    auto [at, own] = done;
    if (own > 0 && text[at] == '\n' && secret[own] != '\n') {
      at = text.find_first_not_of("\n >|#", at);
      own = secret.find_first_not_of(" >|#", own);
      if (at == std::string_view::npos || own == std::string_view::npos) break;
    }
    MatchedBytes step;
    if (reads_escapes && std::isalnum(byte_at(secret, own)) == 0)
      step = match_of_escape(text.substr(at), secret.substr(own));
    if (step.of_secret == 0 && text[at] != secret[own]) break;
    done = step.of_secret == 0 ? MatchedBytes{at + 1, own + 1}
                               : MatchedBytes{at + step.of_text, own + step.of_secret};
  }
  return done;
}

/// Whether the word or number that has the byte at `edge` goes on at `next`, which is its neighbour.
bool word_goes_on(std::string_view text, std::size_t edge, std::size_t next) {
  const auto is_digit = [&](std::size_t at) { return std::isdigit(byte_at(text, at)) != 0; };
  return std::isalpha(byte_at(text, next)) != 0 || byte_at(text, next) == '_' ||
         (is_digit(edge) && (is_digit(next) || (byte_at(text, next) == '.' && is_digit(2 * next - edge))));
}

/// Returns where the secret ends that begins at this place, or the place itself.
std::size_t end_of_secret(std::string_view text, std::size_t begin, std::string_view secret, bool is_name) {
  std::size_t longest = begin;
  for (const bool reads_escapes : {false, true}) {  // A secret may itself look like an escape.
    const auto [size, matched] = match_of_secret(text.substr(begin), secret, reads_escapes);
    const std::size_t end = begin + size;
    const bool is_whole = matched == secret.size() &&
                          (matched > kShortSecret ||
                           (!word_goes_on(text, begin, begin - 1) && !word_goes_on(text, end - 1, end)));
    const bool is_cut = !is_name && secret.size() > kShortSecret && matched >= size_of_cut_piece(secret) &&
                        (end == text.size() || text.substr(end).starts_with("…"));
    if (is_whole || is_cut || matched >= kLongSecret) longest = std::max(longest, end);
  }
  return longest;
}

/// A packet may begin within a secret. Returns the length of that rest, or 0.
std::size_t rest_of_secret(std::string_view text, std::string_view secret) {
  constexpr std::size_t kMaxSearched = 512;  // A longer one is a file, and each of its lines is a secret.
  const std::size_t least = size_of_cut_piece(secret);
  if (text.size() < least || secret.size() <= kShortSecret || secret.size() > kMaxSearched) return 0;
  const std::string_view piece = text.substr(0, least);
  for (std::size_t at = secret.find(piece, 1); at != std::string_view::npos; at = secret.find(piece, at + 1))
    if (text.starts_with(secret.substr(at))) return secret.size() - at;
  return 0;
}

/// Whether these bytes are a part of a path that must stay whole. A URL with a token may look like the path
/// of a scenario, so an unmistakable secret stays only if the file exists.
bool lies_in_path(std::string_view text, std::size_t begin, std::size_t end) {
  static const Pattern of_scenario(R"(^[\w./#-]+\.(?:toml|ya?ml|json#\w+)$)");
  const auto is_of_path = [&](std::size_t at) {
    return std::isalnum(byte_at(text, at)) != 0 ||
           std::string_view("./#_-").contains(static_cast<char>(byte_at(text, at)));
  };
  std::size_t first = begin;
  std::size_t last = end;
  while (last - first < PATH_MAX && is_of_path(first - 1)) --first;
  while (last - first < PATH_MAX && is_of_path(last)) ++last;
  while (last > end && text[last - 1] == '.') --last;
  const std::string_view path = text.substr(first, last - first);
  std::error_code error;
  return path.size() > end - begin &&
         ((of_scenario.is_in(path) && !is_unmistakable(text.substr(begin, end - begin))) ||
          std::filesystem::exists(path.substr(0, path.find('#', end - first)), error));
}

}  // namespace

/// Logs are long. So most places are ruled out by their first two bytes, however many secrets there are.
struct SecretMask::Index {
  static constexpr std::size_t kBytes = 256;

  std::vector<std::string> secrets;
  std::array<std::vector<std::size_t>, kBytes> by_first_byte = {};
  std::array<std::array<bool, kBytes>, kBytes> may_begin = {};

  void add(std::size_t number) {
    const std::string& secret = secrets[number];
    const unsigned char first = byte_at(secret, 0);
    const bool is_plain = std::isalnum(first) != 0;
    const std::string beginnings = secret.substr(0, 1).append(is_plain ? "" : kSignsOfEscapes);
    for (const unsigned char each : beginnings) {
      if (!std::ranges::contains(by_first_byte.at(each), number)) by_first_byte.at(each).push_back(number);
      if (!is_plain || std::isalnum(byte_at(secret, 1)) == 0) may_begin.at(each).fill(true);
    }
    may_begin.at(first).at(byte_at(secret, 1)) = may_begin.at(first).at('\n') = true;
  }
};

SecretMask::SecretMask(std::vector<std::string> secrets) {
  std::erase(secrets, "");
  if (secrets.empty()) return;
  const auto index = std::make_shared<Index>();
  index->secrets = std::move(secrets);
  for (std::size_t number = 0; number < index->secrets.size(); ++number) index->add(number);
  index_ = index;
}

/// Secrets that overlap make one span.
std::vector<SecretMask::Span> SecretMask::spans_in(std::string_view text, bool is_name) const {
  std::vector<Span> spans;
  if (is_empty()) return spans;
  const auto add = [&](std::size_t begin, std::size_t end) {
    if (!spans.empty() && begin < spans.back().end)
      spans.back().end = std::max(spans.back().end, end);
    else if (end > begin)
      spans.push_back({begin, end});
  };
  if (!is_name)
    for (const std::string& secret : index_->secrets) add(0, rest_of_secret(text, secret));
  for (std::size_t at = 0; at + 1 < text.size(); ++at) {
    const auto first = static_cast<unsigned char>(text[at]);
    if (!index_->may_begin[first][static_cast<unsigned char>(text[at + 1])]) continue;
    for (const std::size_t number : index_->by_first_byte[first]) {
      const std::string& secret = index_->secrets[number];
      if (const std::size_t end = end_of_secret(text, at, secret, is_name);
          end > at && (!is_name || is_unmistakable(secret)))
        add(at, end);
    }
  }
  return spans;
}

std::string SecretMask::replaced(std::string_view text, const std::vector<Span>& spans,
                                 std::string_view stars) {
  std::string masked;
  masked.reserve(text.size());
  std::size_t done = 0;
  for (const auto& [begin, end] : spans) {
    masked.append(text, done, begin - done).append(stars);
    done = end;
  }
  masked.append(text, done);
  return masked;
}

std::string SecretMask::text(std::string_view text) const {
  return replaced(text, spans_in(text, false), kStars);
}

std::vector<SecretMask::Span> SecretMask::spans_in_prose(std::string_view text) const {
  std::vector<Span> spans = spans_in(text, false);
  std::erase_if(spans, [&](const Span& span) { return lies_in_path(text, span.begin, span.end); });
  return spans;
}

std::string SecretMask::prose(std::string_view text, std::string_view stars) const {
  return replaced(text, spans_in_prose(text), stars);
}

std::string SecretMask::prose_except(std::string_view text, std::string_view known) const {
  std::vector<Span> spans = spans_in_prose(text);
  std::erase_if(spans, [&](const Span& span) {
    return known.contains(text.substr(span.begin, span.end - span.begin));
  });
  return replaced(text, spans, kStars);
}

std::string SecretMask::name(std::string_view name) const {
  return replaced(name, spans_in(name, true), kStars);
}

std::string SecretMask::bytes(std::string_view bytes) const {
  std::string masked(bytes);
  for (const auto& [begin, end] : spans_in(bytes, false))
    masked.replace(begin, end - begin, end - begin, '*');
  return masked;
}

bool is_unmistakable(std::string_view secret) {
  constexpr int kMinLetters = 9;
  const auto begins_a_letter = [](unsigned char byte) { return std::isalnum(byte) != 0 || byte >= 0xC0; };
  return std::ranges::count_if(secret, begins_a_letter) >= kMinLetters;
}

}  // namespace hearsay::scenario
