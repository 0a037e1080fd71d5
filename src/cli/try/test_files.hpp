#pragma once

// Writes tests of `try` as scenario files that extend the program's description.

#include <filesystem>
#include <optional>
#include <string>

#include "search/suite/test.hpp"

namespace hearsay::cli {

class TestFiles {
 public:
  /// `command` is what the user typed to name `program`. `program` must outlive this object.
  TestFiles(const std::string& command, const search::ProgramUnderTest& program);

  /// Returns the scenario text of a test. `path` is the file that it will be written to, or empty if that is
  /// unknown.
  std::string text_of(const search::Test& test, const std::filesystem::path& path) const;

  /// Writes the *standard suite*, a directory of scenarios for `hearsay check`, and prints the commands to
  /// use it. It writes a usable suite after one run of the program, and then fits the scenarios to it. An
  /// interruption keeps the suite as it is. It overwrites no file of the user.
  void write_standard_suite(const std::filesystem::path& directory, std::uint64_t seed) const;

 private:
  const search::ProgramUnderTest& program_;
  std::string name_;  // The description's file or known server; empty if there is none.
  std::optional<scenario::Scenario> description_;
};

/// Writes the standard suite for `scenario`, which has built-in nodes and is in the file `description`. It
/// overwrites no file, and writes all files or none.
void write_builtin_suite(const std::string& description, const scenario::Scenario& scenario,
                         const std::filesystem::path& directory, std::optional<std::uint64_t> seed);

}  // namespace hearsay::cli
