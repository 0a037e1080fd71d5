// Helpers for the static HTML pages, which have no JavaScript: the index of a suite, charts, and search
// reports.
#pragma once

#include <string>
#include <string_view>

namespace hearsay::report {

/// Returns the start of a page, with its style sheet. The caller continues with the <title> element.
std::string_view head_of_plain_page();

/// Returns an HTML link to `file` in `directory`, relative to the file `page`, or "" if the file does not
/// exist. The address is percent-encoded and starts with "./", so no file name can turn it into another kind
/// of URL.
std::string link_to(const std::string& directory, const char* file, const std::string& page);

}  // namespace hearsay::report
