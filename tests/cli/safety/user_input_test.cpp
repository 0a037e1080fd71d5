// Ordinary input works, no file of the user is lost, and what users wrote stays text.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "base/unicode.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/print.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class UserInput : public ::testing::Test {
 protected:
  Ended here(const std::vector<std::string>& arguments) {
    return hearsay(arguments, {.environment = {"COLUMNS=1000"}, .directory = directory_.path("")});
  }

  /// Writes a script that runs a correct node.
  void write_script(const std::string& name, const std::string& begin = "#!/bin/sh\n") {
    const std::string node = "exec python3 " HEARSAY_SOURCE_DIR "/examples/broadcast.py";
    std::filesystem::permissions(
        directory_.write(name, begin + node + (begin.ends_with("\r\n") ? "\r\n" : "\n")),
        std::filesystem::perms::owner_all);
  }

  Folder directory_;
  std::string scenario_ = directory_.write("it.toml", "world = 'sim'\n" + quick());
};

TEST_F(UserInput, NoOutputReplacesAScenarioABaselineOrAStore) {
  ASSERT_EQ(here({"check", "it.toml", "--update", "--repeat", "5", "--baseline", "base"}).exit_code, 0);
  ASSERT_EQ(here({"sweep", "it.toml", "--loss", "0,1%", "--repeat", "1", "--store", "rows"}).exit_code, 0);
  directory_.write("other", text_of(directory_.path("base")));
  directory_.write("first.toml", quick());
  directory_.write("unfinished.toml", "[cluster");
  directory_.write("plain", quick());
  const std::vector<std::vector<std::string>> commands = {
      {"run", "it.toml", "--json"},
      {"run", "it.toml", "--trace"},
      {"compare", "it.toml", "--loss", "0,1%", "--csv"},
      {"limit", "it.toml", "--svg"},
      {"check", "it.toml", "--baseline", "other", "--junit"}};
  for (const auto& [file, kind] :
       {std::pair("first.toml", "scenario"), std::pair("unfinished.toml", "scenario"),
        std::pair("plain", "scenario"), std::pair("base", "baseline"), std::pair("rows", "store")}) {
    const std::string before = text_of(directory_.path(file));
    for (std::vector<std::string> command : commands) {
      command.emplace_back(file);
      const Ended ended = here(command);
      EXPECT_EQ(ended.exit_code, 64) << command[0];
      EXPECT_THAT(ended.err, HasSubstr(fmt::format("{}: is a {}", file, kind))) << command[0];
    }
    EXPECT_EQ(text_of(directory_.path(file)), before) << file;
  }
}

TEST_F(UserInput, OutputsReplaceEarlierOutputs) {
  ASSERT_EQ(here({"check", "it.toml", "--update", "--repeat", "20"}).exit_code, 0);
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(here({"run", "it.toml", "--json", "a", "--csv", "b", "--junit", "c", "--markdown", "d",
                    "--html", "e", "--trace", "f"})
                  .exit_code,
              0);
    EXPECT_EQ(here({"check", "it.toml", "--json", "g"}).exit_code, 0);
  }
}

TEST_F(UserInput, AFolderMayHaveHiddenFiles) {
  directory_.write("._it.toml", std::string("\0\5\26\7", 4));
  std::filesystem::create_symlink("lock", directory_.path(".#it.toml"));
  std::filesystem::create_directory(directory_.path("old.toml"));
  directory_.write("LOUD.TOML", text_of(scenario_));
  const Ended ended = here({"run", ".", "--json", "-"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_EQ(nlohmann::json::parse(ended.out).size(), 2U);
}

TEST_F(UserInput, OptionsTakeSpacesAndAnyCase) {
  const auto rows = [&](const char* world, const char* loss, const char* vary) {
    const Ended ended = here({"compare", "it.toml", "--world", world, "--loss", loss, "--vary", vary,
                              "--repeat", "2", "--csv", "-"});
    EXPECT_EQ(ended.exit_code, 0) << ended.err;
    return ended.out;
  };
  EXPECT_EQ(rows("SIM", "0 .. 20 % : 10 %", "gossip.fanout = 2, 3"),
            rows("sim", "0..20%:10%", "gossip.fanout=2,3"));
}

TEST_F(UserInput, ADashInPlaceOfTwoHyphensIsNamed) {
  EXPECT_THAT(here({"run", "it.toml", "–quiet"}).err, HasSubstr("options begin with two hyphens"));
}

TEST_F(UserInput, ABaselineHasTheUsualSpelling) {
  directory_.write(
      "it.toml",
      quick("[[fault]]\nname = 'x'\nkind = 'KILL'\nnodes = '1'\nat = '20ms'\nrestart_after = '1 msec'"));
  ASSERT_EQ(here({"check", "it.toml", "--update", "--repeat", "20"}).exit_code, 0);
  EXPECT_THAT(here({"check", "it.toml"}).out, AllOf(HasSubstr("pass"), Not(HasSubstr("have changed"))));
}

TEST_F(UserInput, APathOfAProgramMayHaveAnyCharacter) {
  for (const std::string name : {"my node.sh", "a=b.sh", "knötchen.sh", "it's (1).sh"}) {
    write_script(name);
    const Ended written = here({"init", "--node", "./" + name, "-"});
    ASSERT_EQ(written.exit_code, 0) << written.err;
    directory_.write("node.toml", written.out);
    EXPECT_EQ(here({"run", "node.toml", "--set", "publish.versions=1", "--set", "cluster.nodes=1", "--set",
                    "fault.loss.probability=0"})
                  .exit_code,
              0)
        << name;
  }
  directory_.write("node.toml", "cluster.nodes = 1\npublish.versions = 1\nnodes.command = './my node.sh'");
  EXPECT_EQ(here({"run", "node.toml"}).exit_code, 0);
  EXPECT_THAT(here({"try", "my node.sh"}).err, HasSubstr("did you mean ./'my node.sh'?"));
}

TEST_F(UserInput, WordsBecomeOneCommand) {
  write_script("a=b.sh");
  EXPECT_EQ(shell_command("./a=b.sh", directory_.path("")), "'./a=b.sh'");
  EXPECT_EQ(joined_command({"python3 node.py"}), "python3 node.py");
  EXPECT_EQ(joined_command({"./my node", "a b", "c=d"}), "'./my node' 'a b' c=d");
  EXPECT_EQ(joined_command({"LEVEL=very loud", "./a=b", "c"}), "LEVEL='very loud' './a=b' c");
}

TEST_F(UserInput, AScriptThatWindowsSavedIsNamedBeforeItStarts) {
  directory_.write("node.toml", "cluster.nodes = 1\n[nodes]\ncommand = \"A=1 './a node' b\"");
  for (const auto& [begin, cause] : {std::pair("#!/bin/sh\r\n", "has Windows line ends"),
                                     std::pair("\uFEFF#!/usr/bin/env python3\n", "has a byte order mark"),
                                     std::pair("\xFF\xFE#", "is saved as UTF-16")}) {
    write_script("a node", begin);
    for (const Ended& ended : {here({"try", "./a node"}), here({"init", "--node", "./a node", "-"}),
                               here({"run", "node.toml", "--dry-run"})}) {
      EXPECT_EQ(ended.exit_code, 64);
      EXPECT_THAT(ended.err, HasSubstr(fmt::format("'./a node' {}", cause)));
    }
  }
}

TEST_F(UserInput, AScriptThatMayRunIsTriedFirst) {
  write_script("node", "\uFEFF#!/bin/sh\n");
  EXPECT_EQ(here({"init", "--node", "./node", "-"}).exit_code, 0);
  write_script("node", "#!/bin/sh\r\n");
  const Ended ended = here({"try", "sh", "node"});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("node has Windows line ends"));
}

TEST_F(UserInput, NamesOfFilesStayText) {
  const std::string name = "::error::a\x1b[31m\xFF\n::stop-commands::b ##[error]c.toml";
  directory_.write(name, text_of(scenario_));
  for (const std::vector<std::string>& command :
       std::vector<std::vector<std::string>>{{"run", name},
                                             {"run", name, "--markdown", "-"},
                                             {"run", name, "--set", "\x1b[2J=1"},
                                             {"compare", name, "it.toml", "--repeat", "2"},
                                             {"explain", name},
                                             {"run", "no " + name},
                                             {"try", name}}) {
    const Ended ended = here(command);
    const std::string all = ended.out + '\n' + ended.err;
    EXPECT_EQ(printable(all, "\n"), all);
    for (const std::string& line : lines_of(all)) EXPECT_FALSE(after_space(line).starts_with("::")) << line;
    EXPECT_THAT(ended.err, Not(HasSubstr("##[")));
  }
}

TEST(Harmless, BreaksCommandsOfGitHub) {
  EXPECT_EQ(harmless("::a\n  ::b\n\u00A0::c\nd::e ##[f]"), "\\::a\n  \\::b\n\u00A0\\::c\nd::e ##\\[f]");
}

TEST(Harmless, KeepsOnlyTheColoursOfVerdicts) {
  EXPECT_EQ(harmless("\x1b[32mpass\x1b[0m\x1b[2J\r", true), "\x1b[32mpass\x1b[0m\\u001b[2J\\r");
  EXPECT_EQ(harmless("\x1b[32mpass"), "\\u001b[32mpass");
}

}  // namespace
}  // namespace hearsay::cli
