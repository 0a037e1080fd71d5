// Runs Docker, Podman or skopeo. If a question or a download takes ten seconds, a line on standard error
// names it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace hearsay::images {

enum class ToolUse : std::uint8_t {
  query,     ///< It may take two minutes.
  download,  ///< Its standard output goes to our standard error.
  build,     ///< Its standard error is part of its output.
};

struct ToolResult {
  bool is_installed = false;
  bool has_succeeded = false;
  std::string output = {};
  std::string error_line = {};  ///< It is the last line of standard error.
};

ToolResult run_tool(const std::vector<std::string>& words, ToolUse use = ToolUse::query);

}  // namespace hearsay::images
