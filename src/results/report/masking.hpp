// Summaries are made to be shown, so they mask secrets. Logs and packets stay as the nodes wrote them.
#pragma once

#include <string>
#include <vector>

namespace hearsay::report {

/// Returns the text with "***" for each secret, also where Markdown, XML, JSON or a shell has escaped it.
std::string masked(std::string text, const std::vector<std::string>& secrets);

/// Masks the sentences of a JSON text. Scripts and Hearsay read names, signatures, commands and scenarios
/// back, so those stay.
std::string masked_json(std::string text, const std::vector<std::string>& secrets);

}  // namespace hearsay::report
