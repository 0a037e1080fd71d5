#include "triage/line_kinds.hpp"

#include <algorithm>

#include "checks/evaluation/signature.hpp"
#include "history/json_log.hpp"

namespace hearsay::triage {
namespace {

constexpr bool is_numeral(char letter) { return letter >= '0' && letter <= '9'; }

constexpr bool is_in_word(char letter) {
  return is_numeral(letter) || letter == '_' || (letter >= 'a' && letter <= 'z') ||
         (letter >= 'A' && letter <= 'Z');
}

bool is_numeric(std::string_view text) { return !text.empty() && std::ranges::all_of(text, is_numeral); }

/// Returns the IPv4 address at the start of `text`, or an empty view.
std::string_view leading_address(std::string_view text) {
  std::size_t end = 0;
  for (int part = 0; part < 4; ++part) {
    if (part > 0 && (end == text.size() || text[end++] != '.')) return {};
    const std::size_t begin = end;
    while (end < text.size() && is_numeral(text[end])) ++end;
    if (end == begin) return {};
  }
  return end < text.size() && is_in_word(text[end]) ? std::string_view() : text.substr(0, end);
}

}  // namespace

/// Normalizes `line` into `form_` by replacing each word that contains a digit with "0", and collects the
/// nodes that it mentions in `named_`. A short capitalized label such as "I2" is kept.
void LineKinds::scan(std::string_view line) {
  form_.clear();
  named_.clear();
  for (std::size_t begin = 0, end = 0; begin < line.size(); begin = end) {
    bool has_digit = false;
    for (; end < line.size() && is_in_word(line[end]); ++end) has_digit |= is_numeral(line[end]);
    if (!has_digit) {
      end = std::min(end + 1, line.size());
      form_ += line.substr(begin, end - begin);
      continue;
    }
    const std::string_view word = line.substr(begin, end - begin);
    if (word.front() == 'n' && is_numeric(word.substr(1))) named_.push_back(word);
    if (const std::string_view address = leading_address(line.substr(begin)); !address.empty()) {
      named_.push_back(address);
      end = begin + address.size();
    }
    form_ += word.size() <= 4 && word.front() >= 'A' && word.front() <= 'Z' ? word : "0";
  }
}

/// `checks::masked` removes the variable parts that `scan` has left in a line. It is expensive, so it runs
/// once per normalized line, and for at most `kMaxMasked` of them. Each further normalized line counts as a
/// distinct message.
LineKind LineKinds::of(std::string_view line) {
  constexpr std::size_t kMaxMasked = 2'000;
  constexpr std::size_t kMaxRead = 2'000;
  const auto number_in = [](Numbers& numbers, const std::string& text) {
    return numbers.try_emplace(text, numbers.size()).first->second;
  };
  scan(line.substr(0, kMaxRead));
  const auto [form, is_new] = forms_.try_emplace(form_, kMaxMasked + forms_.size());
  if (is_new && forms_.size() <= kMaxMasked)
    form->second = number_in(messages_, checks::masked(history::readable_line(form_)));
  std::ranges::sort(named_);
  std::string names;
  for (std::size_t i = 0; i < named_.size(); ++i)
    if (i == 0 || named_[i] != named_[i - 1]) names.append(named_[i]) += ' ';
  return {form->second, number_in(nodes_, names)};
}

}  // namespace hearsay::triage
