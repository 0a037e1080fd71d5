#include "base/error_words.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstddef>
#include <string>

#include "base/unicode.hpp"

namespace hearsay {

bool has_error_word(std::string_view line) {
  // These match anywhere, so "fail" also finds "failure", and "error" finds "ValueError".
  constexpr std::array kErrorWords = {"error", "exception", "fatal",  "fail",      "invalid", "cannot",
                                      "can't", "could not", "unable", "caused by", "dropp"};
  const std::string lower = lower_case(line);
  if (std::ranges::any_of(kErrorWords, [&](const char* word) { return lower.contains(word); })) return true;

  // The abbreviation must end a word, or it would match "interrupt".
  constexpr std::string_view kAbbreviation = "err";
  for (std::size_t at = 0; (at = lower.find(kAbbreviation, at)) != std::string::npos;) {
    at += kAbbreviation.size();
    if (std::isalnum(static_cast<unsigned char>(lower[at])) == 0 && lower[at] != '_') return true;
  }
  return false;
}

}  // namespace hearsay
