// A command may begin with a word that names no program.

#include <gtest/gtest.h>

#include <vector>

#include "tests/host/written.hpp"

namespace hearsay::host {
namespace {

TEST(Command, MayBeginWithAWordThatOnlyAShellKnows) {
  for (const char* line : {"! echo one", "command echo one", "eval 'echo one'", "A='one' exec printenv A",
                           " A=one printenv A"}) {
    const std::vector<Line> lines = written_by(line);
    ASSERT_EQ(lines.size(), 1U) << line;
    EXPECT_EQ(lines[0].text, "one") << line;
  }
}

}  // namespace
}  // namespace hearsay::host
