// Descriptions that extend others, include files, or describe an old release.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "scenario/load.hpp"
#include "scenario/server.hpp"
#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class Extending : public WithServers {
 protected:
  /// A server that logs its configuration and its variables, and needs no Python.
  static constexpr const char* kLogger = R"([nodes]
command = "sh {dir}/start"
port = 1
ready = { log = "^up" }
invariants.fine = { run = "true" }
files.start = "cat {dir}/conf; echo \"up $* A=$A B=$B\"; exec sleep infinity"
)";

  /// Runs Hearsay in the folder. With `path`, only that folder has programs.
  Ended here(const std::vector<std::string>& words, const std::string& path = "") const {
    Surroundings surroundings = {.environment = {"COLUMNS=1000"}, .directory = directory_.path("")};
    if (!path.empty()) surroundings.environment.push_back("PATH=" + directory_.path(path));
    return hearsay(words, surroundings);
  }

  void write_program(const std::string& name) const {
    std::filesystem::create_directories(std::filesystem::path(directory_.path(name)).parent_path());
    std::filesystem::permissions(directory_.write(name, "#!/bin/sh\nexit 3\n"),
                                 std::filesystem::perms::owner_all);
  }

  /// Returns the paths of all requests that a description has in [nodes], such as "roles.leader".
  static std::vector<std::string> requests_in(const std::filesystem::path& file) {
    const scenario::Table tree = scenario::load(file).tree;
    const scenario::Table& nodes = tree["nodes"].table();
    std::vector<std::string> all;
    for (const scenario::SingleRequest& each : scenario::kSingleRequests)
      if (nodes.find(each.key) != nullptr) all.emplace_back(each.key);
    if (nodes.find("remove") != nullptr) all.emplace_back("remove");
    for (const std::string key : {"actions", "roles", "invariants"})
      if (const scenario::Member* const table = nodes.find(key))
        for (const scenario::Member& each : table->node.table().members) all.push_back(key + '.' + each.key);
    return all;
  }

  static std::string another_request(const std::string& path) {
    return fmt::format("nodes.{} = {{ run = 'my-own{}', match = '(x)'{} }}\n", path,
                       path == "write" ? " {version}" : "",
                       path == "read" || path == "members" ? ", every = '1s'" : "");
  }
};

TEST_F(Extending, EachRequestOfEachShippedDescriptionCanBeReplaced) {
  std::size_t replaced = 0;
  for (const auto& entry : std::filesystem::directory_iterator(HEARSAY_SCENARIOS "/servers")) {
    if (entry.path().extension() != ".toml") continue;
    const std::string name = entry.path().stem();
    const std::string begin = fmt::format("extends = '{}'\n", name == "http" ? entry.path().string() : name);
    write_program("bin/" + name);
    write_program("bin/redis-server");
    std::vector<std::string> words = {"run", "--dry-run"};
    std::string all;
    for (const std::string& path : requests_in(entry.path())) {
      words.push_back(directory_.write(fmt::format("{}.toml", ++replaced), begin + another_request(path)));
      all += another_request(path);
    }
    words.push_back(directory_.write("all.toml", begin + all + "nodes.command = 'sleep infinity'\n"));
    const Ended ended = here(words, "bin");
    EXPECT_EQ(ended.exit_code, 0) << name << ended.err;
  }
  EXPECT_GT(replaced, 50U);
}

TEST_F(Extending, AnInheritedValueMayBeUnusedButNoOwnOne) {
  const std::string agree = "nodes.agree = { run = 'true' }\n";
  directory_.write("it.toml", "extends = 'redis'\nnodes.setup = { run = 'true' }\n" + agree);
  EXPECT_EQ(here({"run", "redis", "--dry-run", "--set", agree}).exit_code, 0);
  const Ended swept = here({"sweep", "it.toml", "--dry-run", "--loss", "0,1%"});
  EXPECT_EQ(swept.exit_code, 0) << swept.err;
  EXPECT_THAT(here({"run", "it.toml", "--set", "nodes.values.agree=1"}).err,
              HasSubstr("no text in [nodes] uses the value \"agree\""));

  ASSERT_EQ(here({"init", "--node", "it.toml", "saved.toml"}).exit_code, 0);
  EXPECT_THAT(text_of(directory_.path("saved.toml")),
              AllOf(HasSubstr("CLUSTER RESET"), HasSubstr("look = "), Not(HasSubstr("layout = "))));
  EXPECT_EQ(here({"run", "saved.toml", "--dry-run"}).exit_code, 0);
}

TEST_F(Extending, AKnownServerWorksInEachCommand) {
  directory_.write("it.toml",
                   "extends = 'serf'\ncluster.nodes = 2\nrun.length = '2s'\nclients.quiet = '2s'\n"
                   "publish = { versions = 1, deadline = '2s' }\nnodes.forbid = 'Profile: wan|user-event'\n");
  EXPECT_EQ(here({"run", "it.toml", "--repeat=1", "--keep", "kept", "--set", "nodes.values.profile=local"})
                .exit_code,
            1);
  EXPECT_THAT(text_of(directory_.path("kept/scenario.toml")),
              AllOf(HasSubstr("serf agent"), HasSubstr("profile = \"local\""), Not(HasSubstr("extends"))));
  EXPECT_EQ(here({"run", "kept/scenario.toml", "--repeat=1"}).exit_code, 1);
  for (const std::vector<std::string>& words : std::vector<std::vector<std::string>>{
           {"check", "it.toml", "--update", "--repeat=2", "--set", "nodes.forbid=never"},
           {"sweep", "it.toml", "--loss", "0,1%", "--shard", "1/2"}}) {
    const Ended ended = here(words);
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  }
}

TEST_F(Extending, AFileWinsOverAKnownServerUnlessItIsAProgram) {
  const auto extended = [&](const std::string& name) {
    directory_.write("it.toml", "extends = '" + name + "'\n");
    const Ended ended = here({"init", "--node", "it.toml", "-"});
    return ended.out + ended.err;
  };
  directory_.write("serf", kLogger);
  EXPECT_THAT(extended("serf"), HasSubstr("sh {dir}/start"));
  write_program("serf");
  EXPECT_THAT(extended("serf"), HasSubstr("\"serf agent"));
  EXPECT_THAT(extended("./serf"), HasSubstr("\"./serf agent"));
  std::filesystem::create_directory(directory_.path("redis"));
  EXPECT_THAT(extended("redis"), HasSubstr("\"redis-server "));
  EXPECT_THAT(extended("serv"), HasSubstr("no such file or known server; did you mean \"serf\"?"));
}

TEST_F(Extending, AKnownServerMustBeInstalledUnlessItsCommandIsReplaced) {
  directory_.write("it.toml", "extends = 'nats'\n");
  const Ended ended = here({"run", "it.toml", "--dry-run"}, "empty");
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("apt install nats-server"));
  directory_.write("it.toml", "extends = 'nats'\nnodes.command = './my-build'\n");
  EXPECT_EQ(here({"run", "it.toml", "--dry-run"}, "empty").exit_code, 0);
}

TEST_F(Extending, ASavedFailureHasTheBytesOfItsFiles) {
  directory_.write("conf", "Z\xFCrich \x85 {word}\nü\n");
  directory_.write("word", "\xFF");
  directory_.write("it.toml", kLogger + std::string(R"(forbid = '^Z\xFCrich \x85 \xFF$'
values.word = { file = "word" }
files.conf = { file = "conf" }
)"));
  EXPECT_EQ(here({"run", "it.toml", "--repeat=1", "--keep", "run"}).exit_code, 1);
  EXPECT_EQ(here({"try", "--nodes=1", "--keep", "try", "it.toml"}).exit_code, 1);
  EXPECT_EQ(here({"check", "it.toml", "--update", "--repeat=2", "--set", "nodes.forbid=never"}).exit_code, 0);
  for (const char* file : {"conf", "word"}) std::filesystem::remove(directory_.path(file));
  for (const char* saved : {"run/scenario.toml", "try/scenario.toml"})
    EXPECT_EQ(here({"run", saved, "--repeat=1"}).exit_code, 1) << saved;
  EXPECT_THAT(here({"run", "run/scenario.toml", "--set", "nodes.values.word={ latin1 = '€' }"}).err,
              HasSubstr("characters up to U+00FF"));
}

TEST_F(Extending, ASavedFailureMayBeLargerThanAnIncludedFile) {
  directory_.write("large", std::string(600'000, 'x'));
  directory_.write("it.toml", "cluster.nodes = 1\n" + std::string(kLogger) + R"(forbid = "^up"
files.one = { file = "large" }
files.two = { file = "large" }
)");
  EXPECT_EQ(here({"run", "it.toml", "--repeat=1", "--keep", "kept"}).exit_code, 1);
  EXPECT_GT(std::filesystem::file_size(directory_.path("kept/scenario.toml")), 1U << 20);
  EXPECT_EQ(here({"run", "kept/scenario.toml", "--repeat=1"}).exit_code, 1);
}

TEST_F(Extending, AnOldDescriptionHasItsOwnCommandAndVariables) {
  directory_.write("base.toml", kLogger + std::string("files.conf = ''\nenv.A = '{mode}'\n"));
  directory_.write("new.toml", R"(extends = "base.toml"
nodes = { command = "sh {dir}/start {flag}", values = { mode = "new", flag = "-n" }, env.B = "b", forbid = "A=old B=$" })");
  for (const std::string before : {"", "true; "}) {
    directory_.write("old.toml",
                     "extends = 'base.toml'\nnodes.values.mode = 'old'\nnodes.ready = { run = 'true' }\n"
                     "nodes.command = '" +
                         before + "sh {dir}/start'\n");
    const Ended ended = here({"try", "--nodes=2", "--from", "old.toml", "new.toml"});
    EXPECT_EQ(ended.exit_code, 1) << ended.out << ended.err;
    EXPECT_THAT(ended.err, HasSubstr("differs in \"forbid\" and \"ready\". That does not count"));
    EXPECT_THAT(ended.out, HasSubstr("alone, the old release fails, and the new one passes"));
  }
}

TEST_F(Extending, AnOldDescriptionThatStartsNodesInAnotherWayIsRefused) {
  directory_.write("new.toml",
                   kLogger + std::string("files.conf = '{size}'\nvalues.size = 1\ndate = 2030-01-01\n"));
  for (const auto& [line, key] : {std::pair("files.conf = 'other {size}'", "files"),
                                  {"values.size = 2", "files"},
                                  {"dir = '{dir}'", "dir"},
                                  {"date = 2031-01-01", "date"}}) {
    directory_.write("old.toml", fmt::format("extends = 'new.toml'\nnodes.{}\n", line));
    const Ended ended = here({"try", "--from", "old.toml", "new.toml"});
    EXPECT_EQ(ended.exit_code, 64);
    EXPECT_THAT(ended.err, HasSubstr(fmt::format("differ in \"{}\" of [nodes]", key)));
  }
}

}  // namespace
}  // namespace hearsay::cli
