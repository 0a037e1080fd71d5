// What a hostile or careless user writes: always exit code 64, a clear error, and nothing started.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

void expect_refused(const Ended& ended, const std::string& why, const std::string& what) {
  EXPECT_EQ(ended.exit_code, 64) << what;
  EXPECT_THAT(ended.err, HasSubstr(why)) << what;
  EXPECT_THAT(ended.out, IsEmpty()) << what;
}

struct Refused {
  std::vector<std::string> arguments;
  std::string why;
};

TEST(BadUsage, IsRefused) {
  const Folder directory;
  const std::string file = directory.write("it.toml", quick());
  for (const Refused& refused : std::vector<Refused>{
           {{}, "hearsay run my.toml"},
           {{"nonsense"},
            "hearsay: there is no command \"nonsense\"; known names: \"run\", \"check\", \"compare\", "
            "\"try\", \"init\", \"up\", \"explain\", \"shrink\", \"keep\", \"limit\", \"sweep\", \"report\", "
            "\"merge\", \"test\" and \"list\""},
           {{"rnu", file}, "hearsay: there is no command \"rnu\"; did you mean \"run\"?"},
           {{"list", "fautls"}, "list: there is no command \"fautls\"; did you mean \"faults\"?"},
           {{"--seed", "3", "run", file}, "hearsay: there is no option \"--seed\"; --help lists all options"},
           {{"--vresion", "run", file},
            "hearsay: there is no option \"--vresion\"; did you mean \"--version\"?"},
           {{"list", "faults", "more"}, "list faults: unexpected argument \"more\""},
           {{"list", "faults", "--josn"}, "list faults: there is no option \"--josn\""},
           {{"list", "-"}, "list: there is no command \"-\""},
           {{"run", "--"}, "run needs more arguments, for example: " HEARSAY_PROGRAM " run my.toml"},
           {{"run", file, "--seed", "\x1b[31m"}, "\\u001b[31m"},
           {{"run", file, "--repaet=3"}, "run: there is no option \"--repaet\"; did you mean \"--repeat\"?"},
           {{"--vresion"}, "hearsay: there is no option \"--vresion\"; did you mean \"--version\"?"},
           {{"init", "a", "b"}, "init: unexpected argument \"b\""},
           {{"merge", "a.db"}, "merge needs --store FILE or --nights FILE, for example"},
           {{"run"}, "run needs more arguments, for example: " HEARSAY_PROGRAM " run my.toml"},
           {{"run", file, "--nonsense"}, "there is no option \"--nonsense\"; --help lists all options"},
           {{"run", file, "--seed", "-1"}, "--seed"},
           {{"run", file, "--seed", "x"}, "--seed"},
           {{"run", file, "--seed", "9223372036854775808"}, "seed"},
           {{"run", file, "--repeat", "0"}, "--repeat"},
           {{"run", file, "--repeat", "1.5"}, "--repeat"},
           {{"run", file, "--repeat", "often"}, "takes a number of runs from 1 to 1000000"},
           {{"run", file, "--junit", ""}, "needs the name of a file"},
           {{"run", file, "--jobs", "0"}, "--jobs"},
           {{"run", file, "--jobs", "1001"}, "--jobs"},
           {{"run", file, file, "--trace", "-"}, "--trace works with one scenario, not with 2"},
           {{"run", file, "--check-determinism"}, "only works in a simulation; add --world sim"},
           {{"run", file, "--json", ""}, "needs the name of a file"},
           {{"run", file, "--trace", ""}, "needs the name of a file"},
           {{"run", file, "--world", "mars"}, "mars"},
           {{"run", file, "--timeout", "5"}, "not a duration"},
           {{"run", file, "--timeout", "infs"}, "not a duration"},
           {{"run", file, "--set", "fanout"}, "KEY=VALUE"},
           {{"run", file, "--set", "gossip.fanuot=2"}, "did you mean \"fanout\"?"},
           {{"run", file, "--set", "gossip.fanout=5"}, "at most 4"},
           {{"run", file, "--set", "gossip.interval=inf"}, "interval"},
           {{"run", file, "--set", "publish.deadline=\"0s\""}, "deadline"},
           {{"run", file, "--set", "cluster.nodes=0"}, "nodes"},
           {{"run", file, "--set", "cluster.nodes=99999999999999999999"}, "nodes"},
           {{"run", file, "--set", "cluster.start_port=65533"}, "65535"},
           {{"run", file, "--set", "cluster.start_port=65536"}, "65535"},
           {{"run", file, "--set", "fault.wifi.probability=1"}, "wifi"},
           {{"run", directory.path("missing.toml")}, "missing.toml: no such file"},
           {{"run", "serff"}, "serff: no such file or known server; did you mean \"serf\"?"},
           {{"run", "/dev/null"}, "/dev/null"},
           {{"up", "one.toml", "two.toml"}, "two.toml"},
           {{"up", "--nodes", "0"}, "--nodes 0: \"nodes\" in [cluster] must be"},
           {{"up", "--fanout", "9"}, "--fanout 9: \"fanout\" in [gossip] must be at most 6"},
           {{"up", "--start-port", "65533"}, "--start-port 65533: "},
           {{"up", "--interval", "0s"}, "--interval 0s: \"interval\" in [publish] must be"},
           {{"up", file, "--set", "publish.interval=0s"}, "\"interval\" in [publish] must be"},
           {{"up", "--set", "publish.versions=1"},
            "--set publish.versions=1: up publishes versions until you stop it"},
           {{"up", "--interval", "1"}, "not a duration"},
           {{"try", "--node-count", "25", "./my-node"}, "try: there is no option \"--node-count\""},
           {{"try", "--nodes", "0", "./my-node"}, "--nodes"},
           {{"try", "--workload", "kafka", "./my-node"}, "g-counter"},
           {{"list"}, "list needs more arguments, for example: " HEARSAY_PROGRAM " list faults"},
           {{"list", "birds"},
            "known names: \"faults\", \"metrics\", \"checks\", \"tests\", \"protocols\", \"keys\", "
            "\"schema\" and "
            "\"formats\""},
       })
    expect_refused(hearsay(refused.arguments), refused.why,
                   fmt::format("{}", fmt::join(refused.arguments, " ")));
}

TEST(BadScenario, IsRefused) {
  const Folder directory;
  for (const auto& [text, why] : std::vector<std::pair<std::string, std::string>>{
           {"", "missing key \"nodes\""},
           {std::string("\x7f"
                        "ELF\x00\x01\xff\xfe",
                        8),
            "it.toml"},
           {std::string("\xFF\xFE#\0", 4), "it.toml: is not UTF-8 text"},
           {std::string(2'000'000, 'a'), "not valid TOML"},
           {std::string(1'000'000, '['), "it.toml"},
           {quick("[[fault]]\nname = \"a\"\nkind = \"drop\"\nprobability = nan\n"), "it.toml:7:"},
           {quick("[[fault]]\nname = \"a\"\nkind = \"drop\"\nprobabilty = 1\n"),
            "did you mean \"probability\"?"},
           {quick("[[fault]]\nname = \"a\"\nkind = \"meteor\"\n"), "meteor"},
           {quick("[[expect]]\nthat = \"comit_rate >= 1\"\n"), "it.toml:5:"},
           {quick("[[fault]]\nname = \"a\"\nkind = \"kill\"\nnodes = 4\n"), "it.toml:7:"},
           {quick("[[expect]]\nthat = \"recovery <= 1s\"\n"), "it.toml:5:9: no fault ends"},
           {quick("[[expect]]\nafter_heal = \"1s\"\n"), "it.toml:5:14: no fault ends"},
           {quick("[run]\nwarmup = \"1ms\"\n[[expect]]\nthat = \"messages.failed == 0\"\nduring = "
                  "\"warmup\"\n"),
            "\"during\" does not work with messages.failed, only with messages.sent"},
           {quick("[[expect]]\nthat = \"recovery <= 1s\"\n[[fault]]\nname = \"a\"\nkind = \"drop\"\n"
                  "probability = 1\nfor = \"1h\"\n"),
            "the faults end at 1h or later, after the last deadline"},
           {quick("[[expect]]\nthat = \"commit_rate >= 100%\"\n"), "lost == 0"},
           {quick("extends = \"it.toml\""), "it.toml"},
           {"extends = \"missing.toml\"", "missing.toml"},
       })
    expect_refused(hearsay({"run", directory.write("it.toml", text)}), why, text.substr(0, 200));
}

TEST(BadScenario, AFolderWithoutScenariosIsRefused) {
  const Folder directory;
  expect_refused(hearsay({"run", directory.path("")}), "there is no .toml file", "an empty folder");
}

TEST(BadScenario, TheProblemsOfAllFilesAreSaid) {
  const Folder directory;
  directory.write("a.toml", "cluster.nodes = -1\n");
  directory.write("b.toml", quick());
  directory.write("c.toml", "cluster.nodse = 3\n");
  const Ended ended = hearsay({"run", directory.path("")});
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, AllOf(HasSubstr("a.toml:1:"), HasSubstr("c.toml:1:")));
}

TEST(BadEnvironment, IsRefused) {
  for (const char* variable :
       {"NUM_GOROUTINES=x", "NUM_GOROUTINES=-1", "START_PORT=70000", "START_PORT=65533", "START_PORT=80 80",
        "NUM_NODES_TO_SEND=0", "NUM_NODES_TO_SEND=9", "SEND_INTERVAL=1.5", "SEND_INTERVAL=0",
        "SEND_INTERVAL=-1", "SEND_INTERVAL=99999999999999999999"})
    EXPECT_EQ(hearsay({"up"}, {.environment = {"START_PORT=0", variable}}).exit_code, 64) << variable;
}

}  // namespace
}  // namespace hearsay::cli
