#pragma once

// The page itself. The build makes these texts from page.html, page.css and the modules beside them.

#include <string>
#include <string_view>

namespace hearsay::page {

extern const std::string_view kPage;
extern const std::string_view kStyle;

/// All modules, joined. They are separate strings because some compilers limit the length of one.
std::string script();

}  // namespace hearsay::page
