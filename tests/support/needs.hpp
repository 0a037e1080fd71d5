#pragma once

// A test whose program the system lacks is skipped by name. The gate sets HEARSAY_NEEDS_ALL, and so allows no
// such skip. tests/support/needs does the same for a command.

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <string>

namespace hearsay::testing {

/// If the program is missing, this also fails the test in the gate, or notes its name for tools/test.
inline bool lacks_program(const std::string& program) {
  const std::string search = "command -v " + program + " >/dev/null";
  if (std::system(search.c_str()) == 0) return false;  // NOLINT(bugprone-command-processor)
  EXPECT_EQ(std::getenv("HEARSAY_NEEDS_ALL"), nullptr) << "this test needs " << program;
  const ::testing::TestInfo& test = *::testing::UnitTest::GetInstance()->current_test_info();
  if (const char* const list = std::getenv("HEARSAY_SKIPPED"))
    std::ofstream(list, std::ios::app)
        << test.test_suite_name() << '.' << test.name() << ": it needs " << program << '\n';
  return true;
}

}  // namespace hearsay::testing

#define HEARSAY_NEEDS(program) \
  if (::hearsay::testing::lacks_program(program)) GTEST_SKIP() << "this test needs " << (program)
