// Runs Docker, Podman or skopeo as a child process. If a query or a download takes more than ten seconds, a
// line on standard error says which command Hearsay is waiting for.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace hearsay::images {

enum class ToolUse : std::uint8_t {
  query,     ///< Times out after two minutes.
  download,  ///< The tool's standard output goes to Hearsay's standard error.
  build,     ///< The tool's standard error is merged into `ToolResult::output`.
};

struct ToolResult {
  bool is_installed = false;
  bool has_succeeded = false;
  std::string output = {};
  std::string error_line = {};  ///< The tool's name and the last line of its standard error.
};

ToolResult run_tool(const std::vector<std::string>& words, ToolUse use = ToolUse::query);

}  // namespace hearsay::images
