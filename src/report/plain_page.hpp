// What the pages without a script share.
#pragma once

#include <string>
#include <string_view>

namespace hearsay::report {

/// Returns the start of a page, up to its title.
std::string_view head_of_plain_page();

/// A link to a file of a folder, from the page. No name can make it anything but a path. It is empty if there
/// is no such file.
std::string link_to(const std::string& directory, const char* file, const std::string& page);

}  // namespace hearsay::report
