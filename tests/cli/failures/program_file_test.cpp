// Which program a report names.

#include "cli/input/started_program.hpp"

#include <gtest/gtest.h>

#include <filesystem>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

TEST(ProgramOfACommand, IsFoundBehindWrappers) {
  const Folder directory;
  std::filesystem::create_directory(directory.path("bin"));
  for (const char* file : {"server", "bin/other", "bin/python3", "app.py", "app.conf"})
    std::filesystem::permissions(directory.write(file, ""), std::filesystem::perms::owner_all);
  for (const auto& [command, file] : {std::pair("./server app.conf", "server"),
                                      {"A=1 env -u B C=2 ./server", "server"},
                                      {"exec nice -n 5 timeout 100 ./server", "server"},
                                      {"sh -c 'mkdir -p x && ./server 2>&1 | awk 1 > log'", "server"},
                                      {"bin/other init; exec ./server; bin/other", "server"},
                                      {"while true; do ./server; sleep 1; done", "server"},
                                      {"cd bin && ./other", "bin/other"},
                                      {"env PATH=bin:$PATH other", "bin/other"},
                                      {"$OWN/other", "bin/other"},
                                      {"bin/python3 -S app.py app.conf", "app.py"},
                                      {"bin/python3 -m app app.conf", "app.py"}}) {
    const auto [program, script] = program_started_by(command, directory.path(""), {"OWN=bin"});
    EXPECT_EQ((script.name.empty() ? program : script).path.lexically_normal(), directory.path(file))
        << command;
  }
}

TEST(ProgramOfACommand, LosesItsInterpreterToAnExecutableInAnotherLanguage) {
  const Folder directory;
  for (const char* file : {"python3", "app.py", "old"})
    std::filesystem::permissions(directory.write(file, ""), std::filesystem::perms::owner_all);
  const std::string command = "A=1 exec './python3' -S app.py {peer}";
  for (const auto& [text, interpreter] : {std::pair("#!/bin/sh\n", ""),
                                          {"\177ELF", ""},
                                          {"#!/usr/bin/env python3.11\n", "'./python3' -S "},
                                          {"import os\n", "'./python3' -S "}}) {
    const std::string old = directory.write("old", text);
    EXPECT_EQ(with_other_program(command, program_started_by(command, directory.path(""), {}), "old",
                                 directory.path("")),
              "A=1 exec " + (interpreter + old) + " {peer}");
  }
}

TEST(ProgramOfACommand, IsReplacedInsideAnyQuotes_ButNeverAtARedirection) {
  const Folder directory;
  for (const char* file : {"server", "old"})
    std::filesystem::permissions(directory.write(file, ""), std::filesystem::perms::owner_all);
  const auto with_old = [&](const std::string& command) {
    return with_other_program(command, program_started_by(command, directory.path(""), {}), "./old",
                              directory.path(""));
  };
  const std::string old = directory.path("./old");
  EXPECT_EQ(with_old(R"(sh -c './server {port} '"{peer}")"), "sh -c '" + old + R"( {port} '"{peer}")");
  EXPECT_EQ(with_old("./server>log 2>&1"), old + ">log 2>&1");
  EXPECT_EQ(with_old("2>/dev/null ./server"), "");
}

}  // namespace
}  // namespace hearsay::cli
