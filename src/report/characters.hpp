#pragma once

// Measures the width of text on a terminal.

#include <cstddef>
#include <string_view>

namespace hearsay::report {

/// Returns the number of terminal columns that `text` takes. Chinese, Japanese and Korean characters and most
/// emoji take two. Combining accents and colour codes take none.
std::size_t width(std::string_view text);

}  // namespace hearsay::report
