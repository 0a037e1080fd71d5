#pragma once

// The source of the interactive page. CMake generates these definitions from page.html, page.css and the
// JavaScript modules in this directory.

#include <string>
#include <string_view>

namespace hearsay::page {

extern const std::string_view kPage;
extern const std::string_view kStyle;

/// Returns all JavaScript modules, concatenated. They are embedded as separate literals because some
/// compilers limit the length of a string literal.
std::string script();

}  // namespace hearsay::page
