#include "base/secret_mask.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <link.h>
#include <re2/re2.h>

#include <algorithm>
#include <bit>
#include <cctype>
#include <climits>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <ranges>
#include <span>
#include <unordered_map>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"

namespace hearsay {
namespace {

constexpr std::size_t kShortSecret = 6;  // Up to this length, a secret may occur in another word by chance.
constexpr std::size_t kLongPiece = 12;   // A fragment of this length reveals too much of a secret.

/// Returns the minimum length at which a fragment of `secret` is masked at the edge of a line or packet. If a
/// long secret is split in two, at least one fragment has this length.
std::size_t min_piece_of(std::string_view secret) {
  return secret.size() <= kShortSecret ? secret.size() : std::min(secret.size() + 1, kLongPiece) / 2;
}

unsigned char byte_at(std::string_view text, std::size_t at) {
  return at < text.size() ? static_cast<unsigned char>(text[at]) : 0;
}

/// Returns the part of a Base64 text that reveals `secret`, if `offset` other bytes precede the secret in the
/// encoded data. Digits at the edges, which also depend on the neighboring bytes, are omitted. `last_digits`
/// are the last two digits of the alphabet: "+/", or "-_" for URLs.
std::string base64_at_offset(std::string_view secret, std::size_t offset, std::string_view last_digits) {
  const std::string digits =
      std::string("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789").append(last_digits);
  std::string encoded;
  for (std::size_t bit = 4 * offset % 6; bit + 6 <= 8 * secret.size(); bit += 6) {
    const unsigned window = 256U * byte_at(secret, bit / 8) + byte_at(secret, bit / 8 + 1);
    encoded += digits[(window >> (10 - bit % 8)) % 64];
  }
  return encoded;
}

/// Returns the first character of `text`. A run of backslashes counts as one, since quoting multiplies them.
std::string_view first_unit(std::string_view text) {
  if (text.front() == '\\') return text.substr(0, text.find_first_not_of('\\'));
  return text.substr(0, first_character(text).value_or(Character{0, 1}).bytes);
}

/// Returns a regular expression for a character and all its escapes.
std::string pattern_of_unit(std::string_view unit) {
  static const std::map<std::string_view, std::string_view> named = {
      {"&", "&amp;"},    {"<", "&lt;"},         {">", "&gt;"},
      {"\n", R"(\\+n)"}, {"\r", R"(\\+r)"},     {"\t", R"(\\+t)"},
      {" ", R"(\+)"},    {"\"", "&quot;|\"\""}, {"'", R"(&apos;|''|'\\+''|'"'"')"}};
  if (unit.front() == '\\') return R"((?:\\|%5[cC])+)";
  const auto bytes = std::views::transform(unit, [](unsigned char byte) { return unsigned{byte}; });
  const std::uint32_t code = first_character(unit).value_or(Character{bytes.front(), 1}).code;
  const std::string utf16 =
      code > 0xFFFF ? fmt::format(R"({:04x}\\+u{:04x})", 0xD7C0 + (code >> 10), 0xDC00 + (code & 0x3FF))
                    : fmt::format("{:04x}", code);
  return fmt::format(R"((?:\\*\x{:02x}|(?i:%{:02x}|\\+x{:02x}|\\+u{}|&#0*{};|&#x0*{:x};){}{}))",
                     fmt::join(bytes, R"(\x)"), fmt::join(bytes, "%"), fmt::join(bytes, R"(\\+x)"), utf16,
                     code, code, named.contains(unit) ? "|" : "", named.contains(unit) ? named.at(unit) : "");
}

std::unique_ptr<const RE2> compiled_for_bytes(const std::string& pattern) {
  RE2::Options options(RE2::Latin1);
  options.set_longest_match(true);
  options.set_max_mem(std::int64_t{512} << 20);  // Only an upper limit. A secret file may have 1 MiB.
  auto compiled = std::make_unique<const RE2>(pattern, options);
  HEARSAY_CHECK(compiled->ok(), "the pattern of the secrets compiles");
  return compiled;
}

/// Whether the bytes from `begin` to `end` are a whole word or number. An escape sequence ends a word.
bool is_whole_word(std::string_view text, std::size_t begin, std::size_t end) {
  static const RE2 escape(R"((?:\\[nrt]|(?:%|\\x|\\u..)[[:xdigit:]]{2}|\[[\d;]*m)$)", RE2::Latin1);
  const auto is_digit = [&](std::size_t at) { return std::isdigit(byte_at(text, at)) != 0; };
  const auto continues = [&](std::size_t edge, std::size_t next) {
    return std::isalpha(byte_at(text, next)) != 0 || byte_at(text, next) == '_' ||
           (is_digit(edge) && (is_digit(next) || (byte_at(text, next) == '.' && is_digit(2 * next - edge))));
  };
  const std::size_t before = std::min(begin, kLongPiece);
  return !continues(end - 1, end) &&
         (!continues(begin, begin - 1) || RE2::PartialMatch(text.substr(begin - before, before), escape));
}

/// Whether Hearsay itself can write this word. The read-only data of its executable contains all its
/// messages, keys and formats, so no list of words is needed.
bool is_word_in_executable(std::string_view word) {
  static const std::vector<std::string_view> segments = [] {
    std::vector<std::string_view> all;
    dl_iterate_phdr(
        [](dl_phdr_info* program, std::size_t, void* found) {
          for (const auto& header : std::span(program->dlpi_phdr, program->dlpi_phnum))
            if (header.p_type == PT_LOAD && (header.p_flags & (PF_R | PF_W)) == PF_R)
              static_cast<std::vector<std::string_view>*>(found)->emplace_back(
                  std::bit_cast<const char*>(program->dlpi_addr + header.p_vaddr), header.p_filesz);
          return 1;  // Stops after the executable, which precedes the shared libraries.
        },
        &all);
    return all;
  }();
  static std::mutex mutex;
  static std::map<std::string, bool> cache;
  const std::scoped_lock lock(mutex);
  const auto [entry, is_new] = cache.try_emplace(std::string(word), false);
  if (!is_new) return entry->second;
  for (const std::string& form :
       std::set{std::string(word), lower_case(word.substr(0, 1)).append(word.substr(1))})
    for (const std::string_view data : segments)
      for (std::size_t at = data.find(form); at != std::string_view::npos; at = data.find(form, at + 1))
        if (is_whole_word(data, at, at + form.size())) return entry->second = true;
  return false;
}

/// Whether the match at `begin`..`end` in a report may be text that Hearsay generated itself: its own words,
/// a number, or part of an existing file's path.
bool is_generated_text(std::string_view text, std::size_t begin, std::size_t end) {
  static const RE2 figure(R"(\d{1,5}(?:\.\d+)?[a-z%]{0,2})");
  static const RE2 plain(R"([\w.:/=-]+)");
  static const RE2 number(R"([\d.]+)");
  // Matches what precedes a user's secret in "--password word", "TOKEN=word" or "://me:word".
  static const RE2 assignment(
      R"((?i)(?:(?:(?:^|\s)-[\w-]*(?:pass\w*|token|secret|auth|key) |(?:pass\w*|token|secret|auth|key)=)["']?|://\w*:)$)",
      RE2::Latin1);
  const std::string_view match = text.substr(begin, end - begin);
  const std::size_t before = std::min<std::size_t>(begin, 40);
  if ((match.size() <= kShortSecret || RE2::FullMatch(match, number)) && !is_whole_word(text, begin, end))
    return true;
  if (RE2::PartialMatch(text.substr(begin - before, before), assignment)) return false;
  if (std::ranges::all_of(std::views::split(match, ' '), [](const auto part) {
        const std::string_view word(part);
        return word.empty() || RE2::FullMatch(word, figure) ||
               (RE2::FullMatch(word, plain) && is_word_in_executable(word));
      }))
    return true;
  const auto is_in_path = [&](std::size_t at) {
    return end - begin < PATH_MAX && at < text.size() &&
           (std::isalnum(byte_at(text, at)) != 0 || std::string_view("./_-").contains(text[at]));
  };
  while (is_in_path(begin - 1)) --begin;
  while (is_in_path(end) && (text[end] != '.' || is_in_path(end + 1))) ++end;
  std::error_code error;
  return std::filesystem::exists(text.substr(begin, end - begin), error);
}

struct SecretSpan {
  std::size_t begin;
  std::size_t end;

  friend auto operator<=>(const SecretSpan&, const SecretSpan&) = default;
};

/// Appends `text` with stars in place of the spans, which must be sorted. Overlapping spans are merged.
void append_masked(std::string& masked, std::string_view text, const std::vector<SecretSpan>& spans) {
  std::size_t done = 0;
  for (const auto& [begin, end] : spans) {
    if (begin >= done) masked.append(text, done, begin - done).append(SecretMask::kStars);
    done = std::max(done, end);
  }
  masked.append(text, done);
}

struct SecretRegistry {
  std::mutex mutex;
  std::set<std::string> secrets;
  std::optional<SecretMask> mask;  // Built on first use.
};

SecretRegistry& secret_registry() {
  static SecretRegistry registry;
  return registry;
}

}  // namespace

/// The search index for all encodings of the secrets: verbatim, line by line, and in Base64.
///
/// One regular expression, `heads`, finds the first bytes of all encodings in a single pass. Only at those
/// positions is the text compared with the encodings, which also measures how much of a truncated secret is
/// present. `tails` finds the remainder of a secret at the start of a line or packet.
struct SecretMask::Index {
  struct Tail {
    std::string_view encoding;
    std::size_t offset;
  };

  // Each form in which a secret may appear. The mapped value says whether that form, if it is short, matches
  // only as a whole word.
  std::map<std::string, bool, std::less<>> encodings;
  std::unique_ptr<const RE2> heads;
  // For each character, the pattern of its escapes.
  std::map<std::string_view, std::unique_ptr<const RE2>> escapes;
  // Suffixes of encodings, by their first `kMinSecret` bytes.
  std::unordered_multimap<std::string_view, Tail> tails;

  explicit Index(const std::set<std::string>& secrets) {
    // Encodings longer than this get no entries in `tails`. Such a secret is a file, whose lines are indexed
    // separately.
    constexpr std::size_t kMaxTails = 4'096;
    for (const std::string& secret : secrets) {
      for (const std::string_view last_digits : {"+/", "-_"})
        for (const std::size_t offset : {0U, 1U, 2U})
          encodings.emplace(base64_at_offset(secret, offset, last_digits), false);
      for (const auto line : std::views::split(secret, '\n'))
        encodings[std::string(trimmed(std::string_view(line)))] = true;
      encodings[secret] = true;
    }
    std::erase_if(encodings, [](const auto& each) { return each.first.size() < kMinSecret; });
    std::set<std::string> patterns;
    for (const std::string_view encoding : std::views::keys(encodings)) {
      const std::size_t min_piece = min_piece_of(encoding);
      std::string head;
      for (std::size_t at = 0; at < encoding.size();) {
        if (std::isalnum(byte_at(encoding, at)) != 0) {
          if (at < min_piece) head += encoding[at];
          ++at;
          continue;
        }
        const std::string_view unit = first_unit(encoding.substr(at));
        std::unique_ptr<const RE2>& escape = escapes[unit];
        if (!escape) escape = compiled_for_bytes(pattern_of_unit(unit));
        if (at < min_piece) head += escape->pattern();
        at += unit.size();
      }
      patterns.insert(std::move(head));
      for (std::size_t at = 1; encoding.size() <= kMaxTails && at + min_piece <= encoding.size(); ++at)
        tails.emplace(encoding.substr(at, kMinSecret), Tail{encoding, at});
    }
    heads = compiled_for_bytes(fmt::to_string(fmt::join(patterns, "|")));
  }

  /// Matches the start of `text` against the start of `encoding`, and returns the number of matched bytes in
  /// each. The two numbers differ if `text` has escapes.
  std::pair<std::size_t, std::size_t> common_prefix(std::string_view text, std::string_view encoding,
                                                    bool reads_escapes) const {
    std::size_t at = 0;
    std::size_t matched = 0;
    while (at < text.size() && matched < encoding.size()) {
      if (!reads_escapes || std::isalnum(byte_at(encoding, matched)) != 0) {
        if (text[at] != encoding[matched]) break;
        ++at, ++matched;
        continue;
      }
      const std::string_view unit = first_unit(encoding.substr(matched));
      re2::StringPiece escape;
      if (!escapes.at(unit)->Match(text, at, text.size(), RE2::ANCHOR_START, &escape, 1)) break;
      at += escape.size(), matched += unit.size();
    }
    return {at, matched};
  }

  /// Adds the span of each secret, or truncated secret, that starts at `begin`.
  void add_heads(std::string_view text, std::size_t begin, Scope scope,
                 std::vector<SecretSpan>& spans) const {
    // Only encodings that start with the leading letters and digits of the text can match, because an escape
    // starts with punctuation.
    std::size_t plain = 0;
    while (plain < kMinSecret && std::isalnum(byte_at(text, begin + plain)) != 0) ++plain;
    const std::string_view prefix = text.substr(begin, plain);
    for (auto each = encodings.lower_bound(prefix);
         each != encodings.end() && each->first.starts_with(prefix); ++each)
      for (const bool reads_escapes : {false, true}) {  // A secret may itself look like an escape.
        const auto& [encoding, is_word] = *each;
        const auto [size, matched] = common_prefix(text.substr(begin), encoding, reads_escapes);
        if (matched < min_piece_of(encoding)) continue;
        const std::size_t end = begin + size;
        const bool is_cut = end == text.size() || text[end] == '\n' || text.substr(end).starts_with("…");
        if (matched == encoding.size()
                ? matched > kShortSecret || !is_word || is_whole_word(text, begin, end)
                : (matched >= kLongPiece && scope != Scope::report) || (is_cut && scope != Scope::name))
          spans.push_back({begin, end});
      }
  }

  /// Adds the span of a secret's remainder at `begin`, in case the secret began in the previous line or
  /// packet.
  void add_tails(std::string_view text, std::size_t begin, std::vector<SecretSpan>& spans) const {
    for (auto [each, last] = tails.equal_range(text.substr(begin, kMinSecret)); each != last; ++each) {
      const std::string_view tail = each->second.encoding.substr(each->second.offset);
      const std::size_t size = common_prefix(text.substr(begin), tail, false).first;
      if (size == tail.size() || size >= kLongPiece) spans.push_back({begin, begin + size});
    }
  }

  std::vector<SecretSpan> spans_in(std::string_view text, Scope scope) const {
    std::vector<SecretSpan> spans;
    re2::StringPiece head;
    for (std::size_t at = 0;
         at < text.size() && heads->Match(text, at, text.size(), RE2::UNANCHORED, &head, 1); ++at) {
      at = static_cast<std::size_t>(head.data() - text.data());
      add_heads(text, at, scope, spans);
    }
    for (std::size_t at = 0; scope != Scope::name && at < text.size(); at = text.find('\n', at + 1))
      if (const std::size_t begin = at == 0 && text[0] != '\n' ? 0 : text.find_first_not_of(" \t>|#", at + 1);
          begin < text.size())
        add_tails(text, begin, spans);
    if (scope == Scope::report)
      std::erase_if(spans,
                    [&](const SecretSpan& span) { return is_generated_text(text, span.begin, span.end); });
    std::ranges::sort(spans);
    return spans;
  }
};

SecretMask::SecretMask(const std::set<std::string>& secrets) {
  if (std::ranges::any_of(secrets, [](const std::string& each) { return each.size() >= kMinSecret; }))
    index_ = std::make_shared<const Index>(secrets);
}

std::string SecretMask::text(std::string_view text, Scope scope) const {
  if (is_empty()) return std::string(text);
  std::string masked;
  append_masked(masked, text, index_->spans_in(text, scope));
  return masked;
}

std::string SecretMask::bytes(std::string_view bytes) const {
  std::string masked(bytes);
  if (is_empty()) return masked;
  for (const auto& [begin, end] : index_->spans_in(bytes, Scope::data))
    masked.replace(begin, end - begin, end - begin, '*');
  return masked;
}

std::string SecretMask::json(std::string_view json, Scope scope,
                             const std::function<bool(std::string_view key)>& selects) const {
  if (is_empty()) return std::string(json);
  const auto after_character = [json](std::size_t at) {
    return at + (json[at] != '\\' ? 1U : byte_at(json, at + 1) == 'u' ? 6U : 2U);
  };
  std::string masked;
  std::string_view key;
  std::size_t done = 0;
  for (std::size_t quote = json.find('"'); quote != std::string_view::npos;
       quote = json.find('"', quote + 1)) {
    const std::size_t first = ++quote;
    while (quote < json.size() && json[quote] != '"') quote = after_character(quote);
    const std::string_view content = json.substr(first, quote - first);
    const bool is_key = byte_at(json, quote + 1) == ':';
    if (is_key) key = content;
    if (content.size() < kMinSecret || !selects(is_key ? "" : key)) continue;
    std::vector<SecretSpan> spans = index_->spans_in(content, scope);
    std::size_t at = first;
    for (auto& [begin, end] : spans) {  // Widens each span to whole escape sequences.
      while (after_character(at) <= first + begin) at = after_character(at);
      std::size_t last = at;
      while (last < first + end) last = after_character(last);
      begin = at - first, end = last - first;
    }
    if (spans.empty()) continue;
    append_masked(masked.append(json, done, first - done), content, spans);
    done = first + content.size();
  }
  return masked.append(json, done);
}

void register_secrets(const std::vector<std::string>& secrets) {
  SecretRegistry& registry = secret_registry();
  const std::scoped_lock lock(registry.mutex);
  for (const std::string& secret : secrets)
    if (registry.secrets.insert(secret).second) registry.mask.reset();
}

std::set<std::string> registered_secrets() {
  const std::scoped_lock lock(secret_registry().mutex);
  return secret_registry().secrets;
}

SecretMask secret_mask() {
  SecretRegistry& registry = secret_registry();
  const std::scoped_lock lock(registry.mutex);
  if (!registry.mask) registry.mask.emplace(registry.secrets);
  return *registry.mask;
}

std::string masked_report(std::string_view text) {
  return secret_mask().text(text, SecretMask::Scope::report);
}

}  // namespace hearsay
