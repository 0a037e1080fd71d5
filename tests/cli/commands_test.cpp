// `hearsay list`, `hearsay init`, help and version.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "cli/commands/commands.hpp"
#include "discovery/shipped.hpp"
#include "scenario/load.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::MatchesRegex;

TEST(Help, IsAlsoACommand) {
  EXPECT_EQ(hearsay({"help", "run"}).out, hearsay({"run", "--help"}).out);
  EXPECT_EQ(hearsay({"help"}).out, hearsay({"--help"}).out);
  EXPECT_THAT(hearsay({"help", "try"}).out, HasSubstr("Usage: " HEARSAY_PROGRAM " try"));
  EXPECT_EQ(hearsay({"help", "rn"}).exit_code, 64);
}

TEST(List, HasTheTestsOfBothKindsOfProgram) {
  const std::string out = hearsay({"list", "tests"}).out;
  for (const char* name :
       {"calm", "backlog", "lost name", "empty founder", "rollback", "many writes", "search"})
    EXPECT_THAT(out, HasSubstr(std::string("\n") + name + "  "));
  EXPECT_THAT(out, ::testing::ContainsRegex("\nlarge join +servers +[a-z, ]*standard "));
  EXPECT_THAT(out, ::testing::ContainsRegex("\ndead machine +servers +try, standard "));
}

TEST(List, ShowsEveryKindWithParametersUnitsAndDefaults) {
  const Ended faults = hearsay({"list", "faults"});
  EXPECT_EQ(faults.exit_code, 0);
  for (const char* part : {"drop: ", "delay: ", "kill: ", "probability", "10ms..50ms", "restart_after",
                           "default wipe", "worlds: sim, live"})
    EXPECT_THAT(faults.out, HasSubstr(part));
  const Ended protocols = hearsay({"list", "protocols"});
  EXPECT_EQ(protocols.exit_code, 0);
  for (const char* part : {"push: ", "fanout", "rounds", "default 1s", "serf-lan", "interval 200ms"})
    EXPECT_THAT(protocols.out, HasSubstr(part));
}

/// The keys of `table` that the schema does not know.
std::vector<std::string> unknown_to(const nlohmann::json& schema, const scenario::Table& table) {
  std::vector<std::string> unknown;
  if (!schema.contains("properties")) return unknown;
  const nlohmann::json& known = schema["properties"];
  const auto look_into = [&](const nlohmann::json& inner, const scenario::Node& node) {
    if (const auto table_inside = node.as<scenario::Table>(); table_inside != nullptr)
      for (std::string& key : unknown_to(inner, *table_inside)) unknown.push_back(std::move(key));
  };
  for (const scenario::Member& member : table.members) {
    if (!known.contains(member.key)) {
      unknown.push_back(member.key);
      continue;
    }
    look_into(known[member.key], member.node);
    if (const auto rules = member.node.as<scenario::Array>();
        rules != nullptr && known[member.key].contains("items"))
      for (const scenario::Node& rule : *rules) look_into(known[member.key]["items"], rule);
  }
  return unknown;
}

TEST(List, HasASchemaThatKnowsEveryKeyOfTheScenarios) {
  const nlohmann::json schema = nlohmann::json::parse(hearsay({"list", "schema"}).out);
  EXPECT_EQ(schema["properties"]["world"]["enum"], nlohmann::json({"live", "sim"}));
  EXPECT_TRUE(schema["properties"]["fault"]["items"]["properties"].contains("restart_after"));
  for (const auto& file : std::filesystem::recursive_directory_iterator(HEARSAY_SCENARIOS)) {
    if (file.path().extension() != ".toml") continue;
    const bool is_of_image = file.path().parent_path().filename() == "images";
    scenario::Table tree = is_of_image ? discovery::shipped_tree("images/" + file.path().stem().string())
                                       : scenario::load(file.path()).tree;
    for (const char* const of_recognition : {"probe", "credentials", "quiet", "premises", "formed_by"})
      if (is_of_image) tree.erase(of_recognition);
    EXPECT_THAT(unknown_to(schema, tree), IsEmpty()) << file.path();
  }
}

TEST(List, HasEveryKeyWithWhatItTakes) {
  const Ended keys = hearsay({"list", "keys"});
  EXPECT_EQ(keys.exit_code, 0);
  for (const char* part :
       {"[cluster]", "[[fault]]", "restart_after", "carrier", "start_within", "\"live\" or \"sim\""})
    EXPECT_THAT(keys.out, HasSubstr(part));
}

/// All commands, as the program has them.
class AllCommands {
 public:
  AllCommands() {
    add_run(app_, exit_code_);
    add_compare(app_, exit_code_);
    add_check(app_, exit_code_);
    add_sweep(app_, exit_code_);
    add_report(app_, exit_code_);
    add_limit(app_, exit_code_);
    add_up(app_, exit_code_);
    add_list(app_, exit_code_);
    add_init(app_, exit_code_);
    add_try(app_, exit_code_);
    add_test(app_, exit_code_);
    add_merge(app_, exit_code_);
  }

  /// Calls `each` with every option of every command, with the name of the command.
  template <typename Each>
  void for_each_option(Each each) const {
    for (const CLI::App* command : app_.get_subcommands([](const CLI::App*) { return true; }))
      for (const CLI::Option* option : command->get_options())
        if (!option->get_positional()) each(command->get_name(), *option);
  }

 private:
  CLI::App app_;
  int exit_code_ = 0;
};

/// With one space between words, wherever lines ended.
std::string in_one_line(const std::string& text) {
  std::istringstream words(text);
  std::string line;
  for (std::string word; words >> word;) line += " " + word;
  return line;
}

TEST(List, HasEveryFormatOfEveryCommand) {
  const Ended formats = hearsay({"list", "formats"});
  EXPECT_EQ(formats.exit_code, 0);
  std::ptrdiff_t count = 0;
  AllCommands().for_each_option([&](const std::string& command, const CLI::Option& option) {
    const std::string meaning = option.get_description();
    const std::string::size_type end = meaning.find("; - for standard output");
    if (!meaning.starts_with("Write ") || end == std::string::npos) return;
    const std::string what = meaning.substr(6, end - 6);
    EXPECT_THAT(in_one_line(formats.out),
                HasSubstr(" " + command + " " + option.get_name() + " FILE " + what));
    ++count;
  });
  const std::vector<std::string> lines = lines_of(formats.out);
  EXPECT_EQ(std::ranges::count_if(lines, [](const std::string& line) { return line[0] != ' '; }), count);
  EXPECT_GE(count, 21U);
}

TEST(Options, TakeOneValueAtATimeAndLeaveWhatFollows) {
  AllCommands().for_each_option([](const std::string& command, const CLI::Option& option) {
    EXPECT_FALSE(option.get_allow_extra_args()) << command << " " << option.get_name();
    EXPECT_LE(option.get_type_size_max(), 1) << command << " " << option.get_name();
  });
}

TEST(Options, MayStandBeforeTheFile) {
  const Folder directory;
  const std::string file = directory.write("it.toml", quick());
  for (const std::vector<std::string>& options : std::vector<std::vector<std::string>>{
           {"run", "--dry-run", "--set", "gossip.rounds=2", "--set", "seed=3"},
           {"compare", "--dry-run", "--reference", "gossip.rounds=3", "--vary", "gossip.rounds=2,3"},
           {"sweep", "--dry-run", "--store", directory.path("it.db"), "--vary", "gossip.rounds=2,3"},
           {"limit", "--world", "sim", "--until", "commit_rate >= 1%", "--vary", "gossip.rounds=2,3", "--set",
            "seed=3"},
           {"check", "--dry-run", "--update", "--baseline", directory.path("it.json"), "--set", "world=sim"}}) {
    std::vector<std::string> words = options;
    words.push_back(file);
    const Ended ended = hearsay(words);
    EXPECT_EQ(ended.exit_code, 0) << options.front() << ": " << ended.err;
  }
}

TEST(Init, WritesAScenarioThatRuns) {
  const Folder directory;
  const Ended init = hearsay({"init"}, {.directory = directory.path("")});
  EXPECT_EQ(init.exit_code, 0);
  const std::string command = HEARSAY_PROGRAM " run scenario.toml\n";
  EXPECT_THAT(init.out, HasSubstr(command));
  EXPECT_THAT(text_of(directory.path("scenario.toml")), HasSubstr(command));
  const Ended run = hearsay({"run", directory.path("scenario.toml"), "--json", "-"});
  EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
}

TEST(Init, OverridesNothingOfAPreset) {
  const Folder directory;
  for (const std::string preset : {"serf-lan", "serf-wan", "consul"}) {
    const std::string file = directory.path(preset + ".toml");
    ASSERT_EQ(hearsay({"init", file, "--like", preset}).exit_code, 0);
    EXPECT_THAT(text_of(file),
                ::testing::ContainsRegex("\\[gossip]\nlike = \"" + preset + "\"\n(#[^\n]*\n)+\n\\[publish]"));
    const Ended run = hearsay({"run", file, "--world", "sim"});
    EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
  }
  EXPECT_THAT(hearsay({"init", "-", "--like", "cassandra"}).err, HasSubstr("serf-lan"));
}

TEST(Init, WritesToStdoutWhatItWouldToAFile) {
  const Folder directory;
  hearsay({"init"}, {.directory = directory.path("")});
  const Ended ended = hearsay({"init", "-"}, {.directory = directory.path("")});
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_EQ(ended.out, text_of(directory.path("scenario.toml")));
  EXPECT_FALSE(std::filesystem::exists(directory.path("-")));
}

TEST(Commands, MissAStdoutThatIsFull) {
  for (const std::vector<std::string>& arguments : std::vector<std::vector<std::string>>{
           {"list", "faults"}, {"list", "protocols"}, {"list", "formats"}, {"--help"}, {"--version"}}) {
    const Ended ended = hearsay(arguments, {.out = "/dev/full"});
    EXPECT_EQ(ended.exit_code, 69) << arguments.back();
    EXPECT_EQ(ended.err, "cannot write to standard output: No space left on device\n") << arguments.back();
  }
  const Folder directory;
  EXPECT_EQ(hearsay({"init"}, {.directory = directory.path(""), .out = "/dev/full"}).exit_code, 69);
}

TEST(Init, NeverReplacesAFile) {
  const Folder directory;
  const std::string file = directory.write("mine.toml", "precious");
  const Ended ended = hearsay({"init", file});
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, HasSubstr("it exists already"));
  EXPECT_EQ(text_of(file), "precious");
}

TEST(Init, LeavesNoFileOnAFullDisk) {
  const Folder directory;
  const std::string file = directory.path("mine.toml");
  EXPECT_EQ(hearsay({"init", file}, {.most_bytes = 100}).exit_code, 69);
  EXPECT_FALSE(std::filesystem::exists(file));
  EXPECT_EQ(hearsay({"init", file}).exit_code, 0);
}

TEST(Init, SaysWhereItCannotWrite) {
  const Folder directory;
  const Ended ended = hearsay({"init", directory.path("no/folder.toml")});
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, HasSubstr("No such file or directory"));
}

TEST(Help, IsThereForEveryCommand) {
  for (const std::vector<std::string>& arguments : std::vector<std::vector<std::string>>{
           {"--help"}, {"run", "--help"}, {"up", "--help"}, {"list", "--help"}, {"init", "--help"}}) {
    const Ended ended = hearsay(arguments);
    EXPECT_EQ(ended.exit_code, 0);
    EXPECT_THAT(ended.out, HasSubstr("Usage"));
    EXPECT_THAT(ended.err, IsEmpty());
  }
}

TEST(Help, LeadsWithTheCommandsOfANewcomer) {
  EXPECT_THAT(
      in_one_line(hearsay({"--help"}).out),
      MatchesRegex(
          ".* rates: run .* check .* compare .* started: try .* init .* up .* Other commands: explain .*"));
  EXPECT_THAT(in_one_line(hearsay({"try", "--help"}).out),
              MatchesRegex(".*describes your server.* Options: .*"));
}

TEST(Version, NamesCommitAndCompiler) {
  EXPECT_THAT(hearsay({"--version"}).out, MatchesRegex("hearsay [0-9.]+ \\(.+, (g\\+\\+|clang) .+\\)\n"));
}

TEST(ListedMetrics, AreThoseOfAllNodesAndThoseOfChecks) {
  const std::string listed = hearsay({"list", "metrics"}).out;
  for (const char* name : {"commit_rate", "commit_latency.p99", "in_flight", "eligible", "false_deaths"})
    EXPECT_THAT(listed, HasSubstr(name));
}

}  // namespace
}  // namespace hearsay::cli
