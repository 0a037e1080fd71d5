#include "scenario/scan.hpp"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"

namespace hearsay::scenario {
namespace {

constexpr int kMaxBrackets = 16;
constexpr int kMaxDots = 8;
constexpr const char* kCurly = "curly quotes are not TOML; write straight quotes: \" or '";

class Scanner {
 public:
  Scanner(std::string_view text, const std::string& file) : text_(text), file_(file) {}

  ScanResult scan() {
    constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
    if (text_.starts_with(kByteOrderMark)) text_.remove_prefix(kByteOrderMark.size());
    while (!text_.empty()) step();
    return std::move(scanned_);
  }

 private:
  void step() {
    switch (text_.front()) {
      case '#':
        return skip_comment();
      case '`':
        refuse("backticks are not TOML; remove the lines with ``` around a block of Markdown");
      case '"':
      case '\'':
        return skip_string();
      case '[':
      case '{':
        if (++brackets_ > kMaxBrackets) refuse("brackets nest deeper than 16");
        break;
      case ']':
      case '}':
        if (brackets_ > 0) --brackets_;
        break;
      case '.':
        if (++dots_ > kMaxDots) refuse("a key has more than 8 dots");
        break;
      case '=':
      case ',':
      case '\n':
        dots_ = 0;
        break;
      default:
        if (has_curly_quotes(text_.substr(0, next().bytes))) refuse(kCurly);
        if (is_other_space(next().code)) return blank(next().bytes);
        break;
    }
    advance(1);
  }

  Character next() const {
    const std::optional<Character> character = first_character(text_);
    if (!character) refuse("this character is not UTF-8; save the file as UTF-8");
    return *character;
  }

  /// Replaces the next character, which is `bytes` long, with a space.
  void blank(std::size_t bytes) {
    scanned_.text += ' ';
    text_.remove_prefix(bytes);
    ++at_.column;
  }

  /// Replaces a comment with spaces, so that a comment may be in any encoding.
  void skip_comment() {
    while (!text_.empty() && text_.front() != '\n' && text_.front() != '\r')
      blank(first_character(text_).value_or(Character{0, 1}).bytes);
  }

  void skip_string() {
    const std::string_view mark = text_.substr(0, 1);
    const bool escapes = mark == "\"";
    const std::string long_quote(3, mark.front());
    if (text_.substr(0, 3) == long_quote) return skip_long_string(long_quote, escapes);
    const Position opening = at_;
    const std::string_view begin = text_;
    advance(1);
    while (!text_.empty() && text_.front() != '\n' && text_.substr(0, 1) != mark) skip_character(escapes);
    if (!text_.starts_with(mark) && has_curly_quotes(begin.substr(0, begin.size() - text_.size())))
      fail({file_, opening.line, opening.column}, kCurly);
    close(opening, mark);
  }

  void skip_long_string(std::string_view quotes, bool escapes) {
    const Position opening = at_;
    Position& begin = scanned_.long_texts[at_];
    advance(quotes.size());
    if (text_.substr(0, 2) == "\r\n") advance(1);
    if (text_.substr(0, 1) == "\n") advance(1);
    begin = at_;
    while (!text_.empty() && text_.substr(0, quotes.size()) != quotes) skip_character(escapes);
    close(opening, quotes);
    // TOML allows up to two more quotes as part of the string: """a""""" is a followed by two quotes.
    for (int more = 0; more < 2 && text_.substr(0, 1) == quotes.substr(0, 1); ++more) advance(1);
  }

  void close(const Position& opening, std::string_view quotes) {
    if (text_.substr(0, quotes.size()) != quotes)
      fail({file_, opening.line, opening.column},
           fmt::format("the string that begins here is not closed; write {} at its end", quotes));
    advance(quotes.size());
  }

  void skip_character(bool escapes) {
    const bool escaped = escapes && text_.front() == '\\' && text_.substr(1, 1) != "\n";
    advance(escaped ? 2 : 1);
  }

  void advance(std::size_t characters) {
    for (; characters > 0 && !text_.empty(); --characters) {
      const Character character = next();
      scanned_.text += text_.substr(0, character.bytes);
      text_.remove_prefix(character.bytes);
      at_ = character.code == '\n' ? Position{at_.line + 1, 1} : Position{at_.line, at_.column + 1};
    }
  }

  [[noreturn]] void refuse(std::string what) const { fail({file_, at_.line, at_.column}, std::move(what)); }

  std::string_view text_;
  const std::string& file_;
  Position at_;
  int brackets_ = 0;
  int dots_ = 0;
  ScanResult scanned_;
};

}  // namespace

ScanResult scan(std::string_view text, const std::string& file) { return Scanner(text, file).scan(); }

}  // namespace hearsay::scenario
