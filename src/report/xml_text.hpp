#pragma once

#include <string>
#include <string_view>

namespace hearsay::report {

/// Makes `text` valid for XML 1.0, which cannot hold control characters, even escaped. They become text such
/// as \u001b. Invalid UTF-8 becomes U+FFFD. Markup is not escaped.
std::string xml_text(std::string_view text);

/// The same with markup escaped, for the text of an element of SVG or HTML.
std::string markup(std::string_view text);

}  // namespace hearsay::report
