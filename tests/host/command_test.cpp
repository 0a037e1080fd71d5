// A command means what it means to a shell, whether a shell starts it or not.

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "host/guard.hpp"
#include "host/temp_directory.hpp"
#include "tests/host/written.hpp"

namespace hearsay::host {
namespace {

std::string first_line_of(const std::string& command) {
  const std::vector<Line> lines = written_by(command);
  return lines.empty() ? "" : lines[0].text;
}

TEST(Command, HasTheWordsThatAShellSees) {
  EXPECT_EQ(first_line_of(R"(printf '<%s>%.0s
' "a 'b'"''c  '')"),
            "<a 'b'c>");
  EXPECT_EQ(first_line_of("echo  one\t'$two' \"\" three"), "one $two  three");
  EXPECT_EQ(first_line_of("A=b printenv A"), "b");
  EXPECT_EQ(first_line_of("exec echo one"), "one");
  EXPECT_EQ(first_line_of("echo $((1 + 1)) # a comment"), "2");
}

TEST(Command, StartsAProgramOfAnyName) {
  const TempDirectory directory;
  for (const std::string name : {"my node", "a=b"})
    for (const std::string first_line : {"#!/bin/sh\n", ""}) {
      const std::string path = directory.path() + "/" + name;
      std::ofstream(path) << first_line << "echo here\n";
      std::filesystem::permissions(path, std::filesystem::perms::owner_all);
      EXPECT_EQ(first_line_of("'" + path + "'"), "here") << name;
    }
}

}  // namespace
}  // namespace hearsay::host
