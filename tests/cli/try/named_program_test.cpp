// Which file of a command is the program: --from replaces it, parts know it, and no output overwrites it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "cli/input/started_program.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;

class NamedProgram : public ::testing::Test {
 protected:
  /// Writes a server that only says that it is up.
  void write_server(const std::string& name, const std::string& release = "") const {
    const std::string path =
        directory_.write(name, "#!/bin/sh\necho up " + release + "; exec sleep infinity\n");
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
  }

  /// `more` continues [nodes].
  void describe(const std::string& command, const std::string& more = "") const {
    directory_.write(
        "it.toml",
        "cluster.nodes = 2\n[nodes]\nport = 1\nready = { log = '^up' }\ninvariants.fine = { run = "
        "'true' }\ncommand = '" +
            command + "'\n" + more);
  }

  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.environment = {"COLUMNS=1000"}, .directory = directory_.path("")});
  }

  Folder directory_;
};

TEST_F(NamedProgram, IsReplacedByTheOldReleaseWhereverItStands) {
  write_server("new.sh");
  write_server("old.sh");
  const std::string old = std::filesystem::canonical(directory_.path("")) / "./old.sh";
  const auto upgrade = [this](const std::string& command) {
    describe(command);
    return here({"init", "--node", "it.toml", "--from", "./old.sh", "--with", "upgrade", "-"});
  };
  EXPECT_THAT(upgrade("./new.sh {port}").out, HasSubstr("\"./old.sh {port}\""));
  EXPECT_THAT(upgrade("sh new.sh {port}").out, HasSubstr("\"sh " + old + " {port}\""));
  EXPECT_THAT(upgrade("exec ./new.sh {port}").out, HasSubstr("\"exec " + old + " {port}\""));
  EXPECT_THAT(upgrade("cd . && ./new.sh {port}").out, HasSubstr("\"cd . && " + old + " {port}\""));
  EXPECT_THAT(upgrade("IT=new; sh $IT.sh {port}").err, HasSubstr("give the whole old command"));
}

TEST_F(NamedProgram, MayBeCalledNode) {
  write_server("node");
  directory_.write("node.conf", "");
  directory_.write("app.js", "");
  EXPECT_EQ(program_started_by("./node --config node.conf", directory_.path(""), {}).script.name, "");
  EXPECT_EQ(program_started_by("./node app.js node.conf", directory_.path(""), {}).script.name, "app.js");

  describe("./node --config node.conf");
  ASSERT_EQ(here({"sweep", "it.toml", "--vary", "seed=1", "--store", "it.db"}).exit_code, 0);
  write_server("node", "changed");
  EXPECT_THAT(here({"sweep", "it.toml", "--vary", "seed=1,2", "--store", "it.db"}).err,
              HasSubstr("./node has changed"));
}

TEST_F(NamedProgram, KeepsPartsOfASearchApartInAnyFolderAndGroup) {
  std::filesystem::create_directory(directory_.path("build"));
  write_server("build/first");
  write_server("build/second");
  describe("./first", "dir = 'build'\n[[nodes.group]]\nnodes = 1\ncommand = './second'\n");
  const std::vector<std::string> shard = {"try", "--jobs=1", "--only=calm", "--shard=1/2", "it.toml"};
  ASSERT_EQ(here(shard).exit_code, 0);
  for (const char* file : {"build/first", "build/second"}) {
    write_server(file, "changed");
    EXPECT_THAT(here(shard).err, HasSubstr("belongs to another search")) << file;
    write_server(file);
  }
}

TEST_F(NamedProgram, IsNoOutputOfTry) {
  write_server("new.sh");
  for (const char* command : {"./new.sh", "sh new.sh"}) {
    const Ended ended = here({"try", "--json", "new.sh", command});
    EXPECT_EQ(ended.exit_code, 64) << command;
    EXPECT_THAT(ended.err, HasSubstr("this command needs this file")) << command;
  }
  EXPECT_THAT(text_of(directory_.path("new.sh")), HasSubstr("echo up"));
}

TEST_F(NamedProgram, IsLeftOutOfTheAdviceToEnlargeABaseline) {
  directory_.write("it.toml", "cluster.nodes = 10\npublish.versions = 3\n");
  ASSERT_EQ(here({"check", "it.toml", "--update", "--repeat=2"}).exit_code, 0);
  const Ended ended = here({"check", "it.toml", "--baseline=baseline.json", "--against", HEARSAY_PROGRAM});
  EXPECT_THAT(ended.out, ::testing::ContainsRegex("--baseline baseline.json --repeat [0-9]+ --update"));
}

TEST(PipeBehindDevStdout, GetsOnlyTheResult) {
  const Folder directory;
  const Ended ended =
      hearsay({"run", directory.write("it.toml", quick()), "--world=sim", "--json=/dev/stdout"});
  EXPECT_TRUE(nlohmann::json::accept(ended.out)) << ended.out;
  EXPECT_THAT(ended.err, HasSubstr("published"));
}

}  // namespace
}  // namespace hearsay::cli
