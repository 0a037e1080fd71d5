#include "report/csv_field.hpp"

#include <charconv>

#include "base/unicode.hpp"

namespace hearsay::report {
namespace {

bool is_negative_number(std::string_view text) {
  double number = 0;
  const char* const end = text.data() + text.size();
  return text.find_first_not_of("-+.0123456789e") == std::string_view::npos &&
         std::from_chars(text.data(), end, number).ptr == end;
}

bool is_formula_or_command(std::string_view text) {
  text = after_space(text);
  return text.starts_with("::") || (text.find_first_of("=+-@") == 0 && !is_negative_number(text));
}

}  // namespace

std::string csv_field(std::string_view text) {
  std::string field = (is_formula_or_command(text) ? "'" : "") + printable(text);
  // Also quote semicolons, which spreadsheets use as the separator in many locales.
  if (field.find_first_of(",;\"") == std::string::npos) return field;
  std::string quoted = "\"";
  for (const char letter : field) quoted.append(letter == '"' ? 2 : 1, letter);
  return quoted + '"';
}

}  // namespace hearsay::report
