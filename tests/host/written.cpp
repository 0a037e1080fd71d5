#include "tests/host/written.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <filesystem>

#include "host/guard.hpp"
#include "host/node.hpp"
#include "host/temp_directory.hpp"

namespace hearsay::host {

std::vector<Line> written_by(const std::string& command, std::uint64_t seed) {
  std::signal(SIGPIPE, SIG_IGN);
  const TempDirectory directory;
  const std::string own = directory.path() + "/n0";
  std::filesystem::create_directory(own);
  const std::string log = directory.path() + "/log";
  Node node({{command}, own, log, RandomKey(seed, "test")});
  std::vector<Line> lines;
  Tick now = 0;
  node.start(now);
  while (node.runs()) {
    while (const auto line = node.standard().take_line()) lines.push_back({now, *line});
    if (node.ending() || node.next() == kNever) break;
    now = std::max(now, node.next());
    node.run(now);
  }
  EXPECT_EQ(node.last_words(), "");
  return lines;
}

std::string python(const std::string& program) {
  std::string command = "python3 -c '";
  for (const char letter : program) command += letter == '\'' ? R"('\'')" : std::string(1, letter);
  return command + "'";
}

}  // namespace hearsay::host
