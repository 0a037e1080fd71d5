#include "scenario/pattern.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <utility>

#include "scenario/decode.hpp"

namespace hearsay::scenario {
namespace {

std::shared_ptr<const re2::RE2> compile(const std::string& text, bool is_utf8, bool has_line_ends = true) {
  re2::RE2::Options options;
  options.set_encoding(is_utf8 ? re2::RE2::Options::EncodingUTF8 : re2::RE2::Options::EncodingLatin1);
  options.set_log_errors(false);
  options.set_never_nl(!has_line_ends);
  return std::make_shared<const re2::RE2>(text, options);
}

/// Whether the pattern should match UTF-8 characters: it has a non-ASCII character or \p, and no explicit
/// high byte such as \xff.
bool asks_for_characters(const std::string& text) {
  static const auto beyond_ascii = compile(R"([\x80-\xff]|\\[pP])", false);
  static const auto names_byte = compile(R"(\\x[89a-fA-F])", false);
  return re2::RE2::PartialMatch(text, *beyond_ascii) && !re2::RE2::PartialMatch(text, *names_byte);
}

/// Whether the pattern can match only text with a line break. The test compiles it with line breaks
/// forbidden: RE2 reduces a pattern that can never match to a single instruction.
bool needs_line_end(const std::string& text) {
  if (!text.contains("\\n") && !text.contains('\n')) return false;
  return std::ranges::any_of(std::array{false, true},
                             [&](bool as_utf8) { return compile(text, as_utf8, false)->ProgramSize() == 1; });
}

/// Adapts a multi-line pattern to the text of a `LineWindow`, which has no carriage returns and no final line
/// feed.
std::string for_joined_lines(std::string text) {
  re2::RE2::GlobalReplace(&text, *compile(R"((?:\\r|\r)(\\n|\n))", false), R"(\1)");
  re2::RE2::Replace(&text, *compile(R"re((^|[^\\])(?:\\n|\n)(\)*)\$?$)re", false), R"(\1$\2)");
  return "(?m)" + text;
}

}  // namespace

Pattern::Pattern(const std::string& text) : spans_lines_(needs_line_end(text)) {
  const std::string used = spans_lines_ ? for_joined_lines(text) : text;
  compiled_ = compile(used, false);
  if (compiled_->ok() && !asks_for_characters(text)) return;
  if (auto for_utf8 = compile(used, true); for_utf8->ok())
    (compiled_->ok() ? for_utf8_ : compiled_) = std::move(for_utf8);
}

const re2::RE2& Pattern::compiled_for(std::string_view text) const {
  return for_utf8_ && is_utf8(text) ? *for_utf8_ : *compiled_;
}

std::optional<std::string> Pattern::syntax_error() const {
  if (compiled_->ok()) return std::nullopt;
  return compiled_->error();
}

int Pattern::groups() const { return compiled_->NumberOfCapturingGroups(); }

std::optional<std::size_t> Pattern::group_named(std::string_view name) const {
  const auto& all = compiled_->NamedCapturingGroups();
  const auto found = all.find(std::string(name));
  return found == all.end() ? std::nullopt : std::optional(static_cast<std::size_t>(found->second - 1));
}

bool Pattern::is_in(std::string_view line) const {
  return re2::RE2::PartialMatch({line.data(), line.size()}, compiled_for(line));
}

std::vector<std::string_view> Pattern::all_in(std::string_view line) const {
  std::vector<std::string_view> all;
  for (const std::vector<std::string_view>& match : groups_in(line))
    if (const auto part = std::ranges::find_if(match, [](std::string_view each) { return !each.empty(); });
        part != match.end())
      all.push_back(*part);
  return all;
}

std::vector<std::vector<std::string_view>> Pattern::groups_in(std::string_view line) const {
  std::vector<std::vector<std::string_view>> all;
  const re2::RE2& compiled = compiled_for(line);
  std::vector<re2::StringPiece> parts(static_cast<std::size_t>(groups()) + 1);
  for (std::size_t from = 0;
       from <= line.size() && compiled.Match({line.data(), line.size()}, from, line.size(),
                                             re2::RE2::UNANCHORED, parts.data(), groups() + 1);) {
    all.emplace_back();
    for (std::size_t i = groups() > 0 ? 1 : 0; i < parts.size(); ++i)
      all.back().emplace_back(parts[i].data(), parts[i].size());
    from =
        static_cast<std::size_t>(parts[0].data() - line.data()) + std::max<std::size_t>(parts[0].size(), 1);
  }
  return all;
}

std::string_view Pattern::first_in(std::string_view line) const {
  const std::vector<std::string_view> all = all_in(line);
  return all.empty() ? "" : all.front();
}

std::size_t Pattern::first_line_in(std::span<const std::string_view> lines) const {
  const auto first = std::ranges::find_if(lines, [this](std::string_view line) { return is_in(line); });
  return static_cast<std::size_t>(first - lines.begin());
}

std::size_t Pattern::last_line_in(std::span<const std::string_view> lines) const {
  for (std::size_t i = lines.size(); i-- > 0;)
    if (is_in(lines[i])) return i;
  return lines.size();
}

std::string Pattern::replaced(std::string_view text, std::string_view by) const {
  std::string result;
  const char* done = text.data();
  for (const std::string_view match : all_in(text)) {
    result.append(done, match.data()).append(by);
    done = match.data() + match.size();
  }
  return result.append(done, text.data() + text.size());
}

std::size_t Pattern::end_in(std::string_view text) const {
  const re2::RE2& compiled = compiled_for(text);
  std::size_t end = std::string_view::npos;
  re2::StringPiece match;
  for (std::size_t from = 0;
       from <= text.size() &&
       compiled.Match({text.data(), text.size()}, from, text.size(), re2::RE2::UNANCHORED, &match, 1);
       from = end + (match.empty() ? 1 : 0))
    end = static_cast<std::size_t>(match.data() - text.data()) + match.size();
  return end;
}

std::string_view LineWindow::add(const Pattern& pattern, std::string_view line) {
  if (!pattern.spans_lines()) return line;
  if (used_ > 0) {
    text_.erase(0, std::exchange(used_, 0));
    lines_ = 1 + static_cast<std::size_t>(std::ranges::count(text_, '\n'));
  }
  for (; lines_ >= kMaxLines || text_.size() > kMaxBytes; --lines_)
    text_.erase(0, lines_ > 1 ? text_.find('\n') + 1 : text_.size());
  text_.append(lines_++ > 0 ? "\n" : "").append(line);
  const std::size_t end = pattern.end_in(text_);
  if (end == std::string_view::npos) return {};
  used_ = end;
  return text_;
}

}  // namespace hearsay::scenario
