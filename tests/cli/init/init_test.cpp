// The files that `init --with` writes.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "cli/output/scenario_file.hpp"
#include "tests/cli/lone_server.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using InitWith = LoneServer;

TEST_F(InitWith, KeepsTheLinksInAPath) {
  std::filesystem::create_directories(directory_.path("builds/1"));
  std::filesystem::create_directory_symlink("builds/1", directory_.path("result"));
  directory_.write("result/it.toml", file("lone.toml"));
  here({"init", "--node=./result/it.toml", "--with=calm", "calm.toml"});
  EXPECT_THAT(file("calm.toml"), HasSubstr("extends = \"result/it.toml\""));
  here({"init", "--node=lone.toml", "--with=calm", "result/calm.toml"});
  EXPECT_THAT(file("result/calm.toml"), HasSubstr("extends = \"../../lone.toml\""));
}

TEST_F(InitWith, KeepsTheAbsolutePathOfAProgram) {
  EXPECT_EQ(line_of_extends("/bin/sh", directory_.path("calm.toml")), "extends = \"/bin/sh\"\n");
}

TEST_F(InitWith, PipesATestThatRunsAnywhere) {
  const std::string test = here({"init", "--node=lone.toml", "--with=calm", "-"}).out;
  EXPECT_THAT(test, Not(HasSubstr(directory_.path(""))));
  EXPECT_EQ(here({"run", Folder().write("calm.toml", test), "--dry-run"}).exit_code, 0);
}

TEST_F(InitWith, StandardWritesAllFilesOrNone) {
  // The node takes the name of a later file, so that one cannot be written.
  directory_.write("lone.sh", "mkdir -p suite/aged-restart.toml\n" + file("lone.sh"));
  directory_.write("lone.toml", file("lone.toml") + "shared = '.'\n");
  EXPECT_THAT(here({"init", "--node=lone.toml", "--nodes=3", "--with=standard", "suite"}).err,
              HasSubstr("aged-restart.toml: cannot be created"));
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(directory_.path("suite")), {}), 1);
}

}  // namespace
}  // namespace hearsay::cli
