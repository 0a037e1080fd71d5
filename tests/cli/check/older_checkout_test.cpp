// `check --against` with a checkout of the base branch, and the cache of its runs.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

namespace fs = std::filesystem;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

/// The server gets its timeout from a file.
class OlderCheckout : public ::testing::Test {
 protected:
  OlderCheckout() {
    for (const std::string side : {"new", "base"}) {
      fs::create_directory(directory_.path(side));
      fs::copy_file(fs::path(HEARSAY_PROGRAM).replace_filename("beacon"), directory_.path(side + "/beacon"));
      directory_.write(side + "/timeout", "2000\n");
      describe(side, "./beacon 0 $t");
    }
  }

  void describe(const std::string& side, const std::string& start,
                const std::string& file = "timeout") const {
    directory_.write(side + "/it.toml",
                     "extends = '" HEARSAY_SOURCE_DIR
                     "/tools/study/beacon/beacon.toml'\n"
                     "cluster.nodes = 2\npublish.versions = 1\nrun = { first_runs = 6, age = '0s..1s' }\n"
                     "fault = [{ kind = 'power-off', nodes = 1, at = '2s' }]\n"
                     "nodes.command = 'read t <" +
                         file + "; exec " + start + " {tries} {resend} {address} {peer}'");
  }

  Ended check(const std::string& against = "../base") const {
    return hearsay({"check", "it.toml", "--against", against, "--details"},
                   {.environment = {"COLUMNS=200", "XDG_CACHE_HOME=" + directory_.path("cache")},
                    .directory = directory_.path("new")});
  }

  /// Checks the directory "suite", and writes all formats.
  Ended check_suite(const std::string& against = "../base") const {
    return hearsay(
        {"check", "suite", "--against", against, "--markdown=it.md", "--json=it.json", "--junit=it.xml"},
        {.environment = {"COLUMNS=200", "XDG_CACHE_HOME=" + directory_.path("cache")},
         .directory = directory_.path("new")});
  }

  void add_to_suites(const std::string& name) const {
    for (const std::string side : {"new", "base"}) {
      fs::create_directory(directory_.path(side + "/suite"));
      directory_.write((fs::path(side) / "suite" / name).string(), "extends = '../it.toml'\n");
    }
  }

  std::string output(const std::string& name) const { return text_of(directory_.path("new/" + name)); }

  fs::path cached() const { return fs::directory_iterator(directory_.path("cache/hearsay/runs"))->path(); }

  /// The lines before the times of the command.
  static std::string results_in(const Ended& ended) {
    return ended.out.substr(0, ended.out.find("The scenario "));
  }

  Folder directory_;
};

TEST_F(OlderCheckout, TheCacheChangesNoResult) {
  directory_.write("new/timeout", "4000\n");
  const Ended cold = check();
  EXPECT_EQ(cold.exit_code, 1);
  EXPECT_THAT(cold.out, AllOf(HasSubstr("detection time"), HasSubstr("old: read t <timeout; exec ./beacon"),
                              HasSubstr("(in ../base)\nnew: read")));
  const auto written = fs::last_write_time(cached());
  EXPECT_EQ(results_in(check()), results_in(cold));
  EXPECT_EQ(fs::last_write_time(cached()), written);  // It has made no old run.

  directory_.write("base/timeout", "4000\n");
  const Ended stale = check();
  EXPECT_EQ(stale.exit_code, 0);
  EXPECT_THAT(stale.out, AllOf(HasSubstr("Both sent the same messages"), Not(HasSubstr("✗"))));

  fs::resize_file(cached(), fs::file_size(cached()) / 2);
  EXPECT_EQ(results_in(check()), results_in(stale));
}

TEST_F(OlderCheckout, ACachedRunThatDoesNotRepeatIsDropped) {
  // The cache does not track where a symbolic link points.
  for (const std::string side : {"new", "base"}) {
    describe(side, "./beacon 0 $(readlink link)");
    fs::create_symlink("4000", directory_.path(side + "/link"));
  }
  EXPECT_EQ(check().exit_code, 0);
  fs::remove(directory_.path("base/link"));
  fs::create_symlink("2000", directory_.path("base/link"));
  const Ended ended = check();
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.err, HasSubstr("a cached run of the older build does not repeat"));
}

TEST_F(OlderCheckout, EachFormatNamesADeletedOrChangedScenario) {
  for (const char* name : {"gone.toml", "same.toml", "weaker.toml"}) add_to_suites(name);
  fs::remove(directory_.path("new/suite/gone.toml"));
  directory_.write("new/suite/weaker.toml", "extends = '../it.toml'\nclients.quiet = '99s'\n");
  const Ended ended = check_suite();
  for (const std::string& text : {ended.out, output("it.md"), output("it.json"), output("it.xml")})
    EXPECT_THAT(text, AllOf(HasSubstr("suite/gone.toml has been deleted"),
                            HasSubstr("suite/weaker.toml differs from the base in clients.quiet,"),
                            Not(HasSubstr("same.toml differs"))));
  const nlohmann::json results = nlohmann::json::parse(output("it.json"));
  EXPECT_EQ(results.at(0).at("seed"), 1);
  EXPECT_EQ(results.at(1).at("seed"), 1'001);
}

TEST_F(OlderCheckout, ARedResultNamesTheCommitOfTheBaseAndHowToGetIt) {
  for (const char* name : {"one.toml", "two.toml"}) add_to_suites(name);
  directory_.write("new/timeout", "4000\n");
  const std::string git = "cd '" + directory_.path("base") +
                          "' && git init -q && git -c user.name=a -c user.email=a@example.com commit -q "
                          "--allow-empty -m base && git rev-parse HEAD >../commit";
  ASSERT_EQ(std::system(git.c_str()), 0);  // NOLINT(concurrency-mt-unsafe,bugprone-command-processor)
  const std::string commit = lines_of(text_of(directory_.path("commit"))).at(0);

  EXPECT_EQ(check_suite(directory_.path("base")).exit_code, 1);
  const std::string checkout = "../base-" + commit.substr(0, 8);
  EXPECT_THAT(output("it.md"), AllOf(HasSubstr("git worktree add --detach " + checkout + ' ' + commit),
                                     HasSubstr("check suite --against " + checkout)));
  EXPECT_THAT(output("it.xml"),
              AllOf(HasSubstr(commit), HasSubstr("node 1"), HasSubstr("<skipped"), Not(HasSubstr("<error"))));
}

TEST_F(OlderCheckout, ABaseThatCannotStartLeavesTheNewBuildAlone) {
  for (const char* start : {"false", "sh -c \"kill -SEGV \\$\\$\""}) {
    describe("base", start);
    const Ended ended = check();
    EXPECT_EQ(ended.exit_code, 2) << start;
    EXPECT_THAT(ended.out, HasSubstr("nothing was compared"));
  }
  describe("base", "false");
  directory_.write("new/it.toml", text_of(directory_.path("new/it.toml")) + "\nnodes.forbid = '^down'");
  EXPECT_EQ(check().exit_code, 1);
}

TEST_F(OlderCheckout, ABaseWithARemovedNodeLeavesTheNewBuildAlone) {
  directory_.write("base/it.toml",
                   text_of(directory_.path("base/it.toml")) + "\nnodes.group = [{ nodes = 2, env.A = '1' }]");
  const Ended ended = check();
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, HasSubstr("its description does not fit this scenario"));
}

TEST_F(OlderCheckout, ABaseThatIsNotBuiltCannotRun) {
  directory_.write("new/start.sh", "exec ./beacon \"$@\"");
  for (const char* side : {"new", "base"}) describe(side, "sh start.sh 0 $t");
  EXPECT_EQ(check().exit_code, 69);
}

TEST_F(OlderCheckout, HasItsOwnDescription) {
  describe("new", "./beacon 0 4000");
  const Ended ended = check();
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("nodes.command was"));
}

TEST_F(OlderCheckout, NeedNotHaveTheScenarioYet) {
  fs::remove(directory_.path("base/it.toml"));
  const Ended ended = check();
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out, HasSubstr("../base lacks the files of this scenario"));
}

TEST_F(OlderCheckout, ANewScenarioGetsTheOlderFormOfWhatItExtends) {
  describe("new", "./beacon 0 4000");
  fs::rename(directory_.path("new/it.toml"), directory_.path("new/server.toml"));
  fs::rename(directory_.path("base/it.toml"), directory_.path("base/server.toml"));
  directory_.write("new/it.toml", "extends = 'server.toml'\nnodes.values.tries = 3");
  const Ended ended = check();
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("nodes.command was"), Not(HasSubstr("tries was"))));
}

TEST_F(OlderCheckout, BuiltInNodesGetItsProtocol) {
  const std::string lossy =
      "fault = [{ kind = 'drop', probability = '20%' }]\ncluster.nodes = 12\npublish.versions = 1\n";
  directory_.write("new/it.toml", lossy + "gossip.fanout = 1");
  directory_.write("base/it.toml", lossy + "gossip.fanout = 4");
  EXPECT_EQ(check().exit_code, 1);
  fs::remove(directory_.path("base/it.toml"));
  EXPECT_THAT(check().err, HasSubstr("there is nothing to compare"));
}

TEST_F(OlderCheckout, AFileThatNodesOnlyLookAtIsPartOfTheBuild) {
  for (const std::string side : {"new", "base"}) {
    describe(side, "./beacon 0 $([ -r flags/slow ] && echo 4000 || echo $t)");
    fs::create_directory(directory_.path(side + "/flags"));
    directory_.write(side + "/flags/slow", "");
  }
  EXPECT_EQ(check().exit_code, 0);
  fs::remove(directory_.path("base/flags/slow"));
  EXPECT_EQ(check().exit_code, 1);
}

TEST_F(OlderCheckout, ANewCheckJudgesBothBuilds) {
  directory_.write("new/it.toml", text_of(directory_.path("new/it.toml")) + "\nnodes.forbid = '^down'");
  EXPECT_EQ(check().exit_code, 0);
}

TEST_F(OlderCheckout, ShowsNoChangedSecret) {
  describe("base", "env API_TOKEN=h3Kd9TtQ5wYc1RzB ./beacon 0 $t");
  describe("new", "env API_TOKEN=q8Zr4LmN2xVb7KpW ./beacon 1 $t");
  EXPECT_THAT(check().out,
              AllOf(HasSubstr("nodes.command"), Not(HasSubstr("q8Zr4")), Not(HasSubstr("h3Kd9"))));
}

TEST_F(OlderCheckout, MustRunItsOwnBuild) {
  directory_.write("new/timeout", "4000\n");
  describe("base", "./beacon 0 $t", directory_.path("new/timeout"));
  const Ended mixed = check();
  EXPECT_EQ(mixed.exit_code, 69);
  EXPECT_THAT(mixed.err, HasSubstr("new/timeout of the newer checkout"));

  describe("base", "./beacon 0 $t", directory_.write("timeout", "4000\n"));
  EXPECT_THAT(check().err, HasSubstr("timeout, a copy of"));

  fs::copy_file(directory_.path("new/beacon"), directory_.path("installed"));
  describe("base", directory_.path("installed") + " 0 $t");
  const Ended outside = check();
  EXPECT_EQ(outside.exit_code, 69);
  EXPECT_THAT(outside.err, HasSubstr("both sides would run the same program"));
  EXPECT_EQ(check(".").exit_code, 64);
  EXPECT_THAT(check("./beacon").err, HasSubstr("is the program of it.toml itself"));
}

TEST_F(OlderCheckout, OneWordKeepsTheArguments_AlsoWithoutPlaceholders) {
  directory_.write(
      "new/it.toml",
      "nodes = { command = './beacon --every 500', port = 1, env.AT = '{address}', members = { log "
      "= '(.+)', match = '.+' } }");
  EXPECT_THAT(hearsay({"check", "it.toml", "--against=../base/beacon", "--dry-run"},
                      {.directory = directory_.path("new")})
                  .out,
              HasSubstr("base/beacon --every 500\nnew: ./beacon --every 500\n"));
}

}  // namespace
}  // namespace hearsay::cli
