#include "report/xml_text.hpp"

#include "base/unicode.hpp"

namespace hearsay::report {

std::string xml_text(std::string_view text) {
  std::string out = printable(text, "\t\n\r");
  // The noncharacters U+FFFE and U+FFFF.
  for (const std::string_view forbidden : {"\xEF\xBF\xBE", "\xEF\xBF\xBF"})
    for (std::size_t at = out.find(forbidden); at != std::string::npos; at = out.find(forbidden, at))
      out.replace(at, forbidden.size(), "\uFFFD");
  return out;
}

std::string markup(std::string_view text) {
  std::string safe;
  for (const char letter : xml_text(text)) {
    if (letter == '&')
      safe += "&amp;";
    else if (letter == '<')
      safe += "&lt;";
    else if (letter == '>')
      safe += "&gt;";
    else
      safe += letter;
  }
  return safe;
}

}  // namespace hearsay::report
