#pragma once

#include <string>
#include <string_view>

namespace hearsay::report {

/// Makes `text` valid for XML 1.0, which cannot hold control characters, even escaped. They become text such
/// as \u001b. Invalid UTF-8 becomes U+FFFD. Markup is not escaped.
std::string xml_text(std::string_view text);

/// Like `xml_text`, but also escapes markup, for the text of an SVG or HTML element.
std::string markup(std::string_view text);

}  // namespace hearsay::report
