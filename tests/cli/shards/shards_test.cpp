// Sweeps and searches on many machines: --shard, `merge`, and --on slurm with a Slurm that the test plays.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ShardWords = std::vector<std::string>;

// It answers each request, and passes nothing on.
constexpr const char* kNodeThatKeepsAll = R"(
import json, sys
seen = []
for line in sys.stdin:
    got = json.loads(line)
    body = got["body"]
    if "message" in body: seen.append(body["message"])
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "messages": seen}
    print(json.dumps({"src": got["dest"], "dest": got["src"], "body": answer}), flush=True)
)";

class Shards : public ::testing::Test {
 protected:
  Shards() { directory_.write("it.toml", "cluster.nodes = 20\npublish.versions = 5\n"); }

  static ShardWords sweep_with(const ShardWords& options) {
    ShardWords all = {"sweep", "it.toml", "--loss", "0..60%:10%", "--repeat", "2"};
    all.append_range(options);
    return all;
  }

  Ended here(const ShardWords& words) const { return hearsay(words, surroundings_); }
  Ended sweep(const ShardWords& options) const { return here(sweep_with(options)); }
  std::string text(const std::string& name) const { return text_of(directory_.path(name)); }
  bool has(const std::string& name) const { return std::filesystem::exists(directory_.path(name)); }
  std::string csv_of_one_machine() const { return sweep({"--store", "one.db", "--csv", "-"}).out; }

  void use_a_program() const {
    directory_.write("node.py", kNodeThatKeepsAll);
    directory_.write("it.toml",
                     "cluster.nodes = 1\npublish.versions = 1\nnodes.command = 'python3 -S node.py'\n");
  }

  /// Writes a part of a search in four shards. With a `kind`, it has failed.
  std::string part_of_search(int shard, const std::string& kind, const std::string& maker = "this") const {
    nlohmann::json rows = {{{"name", "calm"}, {"result", "passed"}, {"text", "all well"}}};
    if (!kind.empty()) rows.push_back({{"name", "search"}, {"result", "failed"}, {"text", "it " + kind}});
    const nlohmann::json failure = {{"kind", kind},
                                    {"thresholds", nlohmann::json::array()},
                                    {"story", nlohmann::json::array()},
                                    {"log", nlohmann::json::array()},
                                    {"repeat", fmt::format("repeat-{}", shard)}};
    const nlohmann::json result = {
        {"program", "./node"}, {"seed", 1},    {"verdict", kind.empty() ? "pass" : "fail"},
        {"runs", 11},          {"rows", rows}, {"failure", failure}};
    const nlohmann::json part = {{"shard", shard}, {"rounds", 10},     {"survived", 10},
                                 {"spent_us", 1},  {"result", result}, {"scenario", ""}};
    const nlohmann::json search = {{"schema", "hearsay/search/1"},
                                   {"program", "./node"},
                                   {"options", ""},
                                   {"seed", 1},
                                   {"maker", maker},
                                   {"shards", 4},
                                   {"parts", nlohmann::json::array({part})}};
    return directory_.write(fmt::format("{}.json", shard), search.dump());
  }

  Folder directory_;
  Surroundings surroundings_ = {.directory = directory_.path("")};
};

TEST_F(Shards, MergeToTheCsvOfOneMachine) {
  for (const char* shard : {"1/3", "2/3", "3/3"}) ASSERT_EQ(sweep({"--shard", shard}).exit_code, 0);
  EXPECT_THAT(sweep({"--shard", "1/3"}).out, HasSubstr("part 1/3: 3 of its 3 rows"));
  EXPECT_EQ(text("it.1-of-3.db").substr(18, 2), "\1\1") << "the file is not in WAL mode";
  const Ended some = here({"merge", "it.2-of-3.db", "--store", "it.db"});
  EXPECT_EQ(some.exit_code, 2);
  EXPECT_THAT(some.out, AllOf(HasSubstr("missing or unfinished: parts 1,3 of 3"),
                              HasSubstr("--repeat 2 --store it.db\n")));
  const std::string expected = csv_of_one_machine();
  for (const char* copied : {"5 of them are new", "0 of them are new"}) {
    const Ended all = here({"merge", "it.3-of-3.db", "it.db", "it.1-of-3.db", "it.2-of-3.db", "it.1-of-3.db",
                            "--store", "it.db", "--csv", "-"});
    EXPECT_EQ(all.exit_code, 0) << all.err;
    EXPECT_THAT(all.err, HasSubstr(copied));
    EXPECT_EQ(all.out, expected);
  }
  EXPECT_THAT(sweep({}).out, HasSubstr("7 of 7 rows were measured before"));
}

TEST_F(Shards, OfDifferentSweepsAreRefused) {
  sweep({"--shard", "1/2"});
  sweep({"--shard", "2/2", "--seed", "9"});
  const Ended ended = here({"merge", "it.1-of-2.db", "it.2-of-2.db", "--store", "it.db"});
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, AllOf(HasSubstr("it.2-of-2.db does not belong to"), HasSubstr("seed = 9")));
  EXPECT_FALSE(has("it.db"));
}

TEST_F(Shards, OfDifferentProgramsAreRefused) {
  use_a_program();
  ASSERT_EQ(sweep({"--shard", "1/7"}).exit_code, 0);
  directory_.write("node.py", std::string(kNodeThatKeepsAll) + "# changed\n");
  ASSERT_EQ(sweep({"--shard", "2/7"}).exit_code, 0);
  EXPECT_THAT(here({"merge", "it.1-of-7.db", "it.2-of-7.db", "--store", "it.db"}).err,
              HasSubstr("its nodes had another ./node.py"));
}

// A program that connects to a real port has no virtual time.
TEST_F(Shards, KeepNothingOfRealTime) {
  use_a_program();
  const std::uint16_t port = testing::free_ports(1);
  const testing::Descriptor taken = testing::occupy(port);
  directory_.write("node.py", fmt::format("import socket\nsocket.socket().connect_ex(('127.0.0.1', {}))\n{}",
                                          port, kNodeThatKeepsAll));
  const Ended ended = here({"sweep", "it.toml", "--loss", "0", "--shard", "1/1"});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("no virtual time on this machine"));
  EXPECT_THAT(ended.out, HasSubstr("0 of its 1 rows"));
}

TEST_F(Shards, NeverReplaceAnotherFile) {
  sweep({"--store", "whole.db"});
  sweep({"--shard", "1/2", "--store", "first.db"});
  for (const char* file : {"whole.db", "first.db", "it.toml"}) {
    const std::string before = text(file);
    EXPECT_EQ(sweep({"--shard", "2/2", "--store", file}).exit_code, 64) << file;
    EXPECT_EQ(text(file), before) << file;
  }
  EXPECT_THAT(here({"merge", "whole.db", "--store", "it.db"}).err, HasSubstr("is a store, but not a part"));
  EXPECT_EQ(here({"merge", part_of_search(1, ""), "--store", "whole.db"}).exit_code, 64);
}

TEST_F(Shards, RefuseBadOptions) {
  for (const char* shard : {"0/4", "5/4", "1", "1/", "-1/4", "1/4x", "1/10001"})
    EXPECT_THAT(sweep({"--shard", shard}).err, HasSubstr("takes K/N")) << shard;
  for (const ShardWords& options : {ShardWords{"--shard", "1/2", "--gate"},
                                    {"--shard", "1/2", "--on", "slurm"},
                                    {"--tasks", "2"},
                                    {"--on", "slurm", "--sbatch=--array=1"},
                                    {"--on", "slurm", "--sbatch=--clusters=other"},
                                    {"--on", "slurm", "--sbatch=-Mother"}})
    EXPECT_EQ(sweep(options).exit_code, 64) << options.back();
}

TEST_F(Shards, OfASearchReportEachKindOfFailureOnce) {
  const Ended some = here({"merge", part_of_search(1, ""), "--store", "all.json"});
  EXPECT_EQ(some.exit_code, 2);
  EXPECT_THAT(some.out, HasSubstr("missing or unfinished: parts 2-4 of 4"));
  const Ended all = here({"merge", part_of_search(4, "loses"), part_of_search(3, "crashes"),
                          part_of_search(2, "loses"), "2.json", "--store", "all.json", "--json", "-"});
  EXPECT_EQ(all.exit_code, 1);
  EXPECT_THAT(all.err, AllOf(HasSubstr("2 of 4 shards found a failure with the signature \"loses\".\n"),
                             HasSubstr("Reproduce   repeat-2"), HasSubstr("Reproduce   repeat-3"),
                             Not(HasSubstr("repeat-4"))));
  const nlohmann::json json = nlohmann::json::parse(all.out);
  std::vector<std::string> rows;
  for (const nlohmann::json& row : json["rows"]) rows.push_back(row["text"].get<std::string>());
  EXPECT_THAT(rows, ElementsAre("all well", "it crashes", "it loses", "40 runs passed"));
}

TEST_F(Shards, OfOtherSearchesAreRefused) {
  const Ended other =
      here({"merge", part_of_search(1, ""), part_of_search(2, "", "that"), "--store", "all.json"});
  EXPECT_EQ(other.exit_code, 64);
  EXPECT_THAT(other.err, HasSubstr("2.json belongs to another search: it was made by that, not by this"));
  for (const std::string& file :
       {part_of_search(5, ""), directory_.write("cut.json", text("1.json").substr(0, 99))})
    EXPECT_THAT(here({"merge", file, "--store", "all.json"}).err, HasSubstr("is damaged")) << file;
  EXPECT_FALSE(has("all.json"));
}

// This sbatch runs the tasks itself, each on the first machine that is not excluded. The file `hook` can
// spoil a task. If there is a file `hold`, the tasks only go into the queue.
constexpr const char* kPlayedSbatch = R"sh(
printf '%s\n' "$@" >>submitted
node=n1
for word; do
  case $word in
    --array=*) tasks=$(echo "${word#*=}" | tr , '\n' | while IFS=- read -r a b; do seq "$a" "${b:-$a}"; done) ;;
    --output=*) log=${word#*=} ;;
    --exclude=*n1*) node=n2 ;;
  esac
done
[ -e hold ] && { printf '%s PENDING Priority\n' $tasks >queue; exit; }
for task in $tasks; do
  (
    export SLURM_ARRAY_TASK_ID=$task SLURMD_NODENAME=$node
    . ./hook
    sh "$word"
  ) >>"${log%/*}/$task.log" 2>&1
done
exit 0
)sh";

class OnSlurm : public Shards {
 protected:
  OnSlurm() {
    command("sbatch", kPlayedSbatch);
    command("squeue", "cat queue");
    command("scancel", ": >queue");
    directory_.write("queue", "");
    directory_.write("hook", "");
    surroundings_.environment = {fmt::format("PATH={}:{}", directory_.path(""), std::getenv("PATH"))};
  }

  void command(const std::string& name, const std::string& script) const {
    std::filesystem::permissions(directory_.write(name, "#!/bin/sh\n" + script),
                                 std::filesystem::perms::owner_all);
  }

  static ShardWords in_three_tasks() { return sweep_with({"--on", "slurm", "--tasks", "3", "--csv", "-"}); }
};

TEST_F(OnSlurm, ASmallSweepIsOneTaskAndKeepsTheTextOfUsers) {
  const ShardWords name = {"--set", "name=it's $(touch obeyed) `touch obeyed` {x} %a"};
  const Ended ended =
      sweep({name[0], name[1], "--on", "slurm", "--sbatch", "--comment=a b; c", "--json", "-"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(text("submitted"), AllOf(HasSubstr("\n--comment=a b; c\n"), HasSubstr("\n--array=1\n")));
  EXPECT_EQ(ended.out, sweep({name[0], name[1], "--store", "one.db", "--json", "-"}).out);
  EXPECT_FALSE(has("obeyed"));
}

TEST_F(OnSlurm, ATaskThatIsKilledOrRunsTwiceCountsOnce) {
  directory_.write("hook",
                   R"([ $task = 2 ] && mkdir killed 2>/dev/null && { echo machine n1; exit; }; sh "$word")");
  const Ended ended = here(in_three_tasks());
  EXPECT_THAT(ended.err, AllOf(HasSubstr("task 2 ended early on n1"), HasSubstr("submitted task 2 of 3")));
  EXPECT_EQ(ended.out, csv_of_one_machine());
}

TEST_F(OnSlurm, AMachineWithAnotherProgramIsLeftOut) {
  use_a_program();
  directory_.write("same.py", kNodeThatKeepsAll);
  directory_.write("hook", R"([ $node = n2 ] || echo >>node.py; sh "$word"; cp same.py node.py; exit)");
  const Ended ended =
      here({"sweep", "it.toml", "--loss", "0,1%", "--on", "slurm", "--tasks", "2", "--sbatch=-xn9"});
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.err, HasSubstr("machine n1 is left out: a task has run another build: ./node.py"));
  EXPECT_THAT(text("submitted"), HasSubstr("\n--exclude=n9,n1\n"));
}

TEST_F(OnSlurm, APartOfAnotherScenarioIsNotMixedIn) {
  directory_.write("same.toml", text("it.toml"));
  directory_.write("hook",
                   R"([ $node = n2 ] || echo 'seed = 9' >>it.toml; sh "$word"; cp same.toml it.toml; exit)");
  const Ended ended = here(in_three_tasks());
  EXPECT_THAT(ended.err, AllOf(HasSubstr("machine n1 is left out"), HasSubstr("seed = 9")));
  EXPECT_EQ(ended.out, csv_of_one_machine());
}

TEST_F(OnSlurm, NoMachineIsBlamedForAnEditOrForARowThatCannotRun) {
  directory_.write(
      "hook", R"(echo "machine $node"; echo "cannot run here: a node exited"; echo "exit code 69"; exit)");
  EXPECT_THAT(here(in_three_tasks()).err, HasSubstr("these tasks failed 3 times"));
  directory_.write("hook", "echo '# more' >>it.toml; [ $task != 1 ] || sed -i '1i seed = 9' it.toml");
  const Ended edited = here(in_three_tasks());
  EXPECT_EQ(edited.exit_code, 69);
  EXPECT_THAT(edited.err, HasSubstr("it.toml has changed while tasks waited"));
  EXPECT_THAT(text("submitted"), ::testing::Not(HasSubstr("--exclude")));
}

TEST_F(OnSlurm, NoMachineIsBlamedIfAFileOfASearchIsEdited) {
  directory_.write("base.toml",
                   "[nodes]\ncommand = 'sh {dir}/start'\nport = 1\nfiles.start = { file = 'start.sh' }\n");
  directory_.write("new.toml", "extends = 'base.toml'\n");
  directory_.write("old.toml", "extends = 'base.toml'\n");
  directory_.write("start.sh", "sleep infinity\n");
  for (const auto& [file, line] :
       {std::pair("start.sh", "true"), {"base.toml", "forbid = 'x'"}, {"old.toml", "nodes.env.A = '1'"}}) {
    directory_.write("hook", fmt::format("echo \"{}\" >>{}", line, file));
    const Ended edited = here({"try", "--on", "slurm", "--tasks", "1", "--from", "old.toml", "new.toml"});
    EXPECT_EQ(edited.exit_code, 69);
    EXPECT_THAT(edited.err, HasSubstr(std::string(file) + " has changed while tasks waited"));
  }
  EXPECT_THAT(text("submitted"), Not(HasSubstr("--exclude")));
}

TEST_F(OnSlurm, ATaskThatAlwaysFailsIsGivenUp) {
  directory_.write("hook", "[ $task != 2 ] || exit");
  const Ended ended = here(in_three_tasks());
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err,
              AllOf(HasSubstr("these tasks failed 3 times: 2"), HasSubstr("5 of 7 rows are finished")));
}

TEST_F(OnSlurm, TheSameCommandFindsItsTasksAndInterruptingCancelsThem) {
  directory_.write("hold", "");
  for (const int signal : {SIGKILL, SIGINT}) {
    Process process(in_three_tasks(), surroundings_);
    process.wait_for(signal == SIGKILL ? "submitted tasks 1-3" : "Slurm still has 3 of the 3 tasks");
    process.signal(signal);
    EXPECT_EQ(process.wait().exit_code, signal == SIGKILL ? -SIGKILL : 130);
    EXPECT_EQ(text("queue").empty(), signal == SIGINT);
  }
  EXPECT_THAT(lines_of(text("submitted")), ::testing::Contains("--array=1-3").Times(1));
}

TEST_F(OnSlurm, AGrownGridMeasuresOnlyItsNewRows) {
  here({"sweep", "it.toml", "--loss", "0..50%:10%", "--repeat", "2"});
  directory_.write("hook", R"(cp "${log%/*}/$task.part" begun.db)");
  EXPECT_EQ(here(in_three_tasks()).out, csv_of_one_machine());
  EXPECT_THAT(text("submitted"), HasSubstr("\n--array=1\n"));
  EXPECT_THAT(here({"report", "begun.db"}).out, HasSubstr("2 of 7 rows are finished"));
}

TEST_F(OnSlurm, ErrorsQuoteSlurm) {
  command("sbatch", "echo 'sbatch: error: no such account' >&2; exit 1");
  const Ended refused = here(in_three_tasks());
  EXPECT_EQ(refused.exit_code, 69);
  EXPECT_THAT(refused.err, HasSubstr("Slurm's sbatch failed, and said:\nsbatch: error: no such account"));
  const Folder empty;
  surroundings_.environment = {"PATH=" + empty.path("")};
  EXPECT_THAT(here(in_three_tasks()).err, HasSubstr("--on slurm needs Slurm"));
}

}  // namespace
}  // namespace hearsay::cli
