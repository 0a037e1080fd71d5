// Nodes in container images, from compose files.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "tests/cli/images.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

using Images = WithImages;

TEST_F(Images, ANodeFindsWhatDockerWouldGive) {
  make_image();
  write_compose(
      "echo \"[$1]\" $(id -un) $$ $(hostname) $(pwd) $SHADE ${OF_CALLER:-none} $(ls /data)",
      "    command: ['{id} $$HOME']\n    user: app\n    working_dir: /data\n    environment: [SHADE=dark]\n"
      "    mem_limit: 64m\n");
  const Ended ended = run_with("");
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("Hearsay ignores mem_limit"));
  EXPECT_THAT(log_of(1), HasSubstr("[{id} $HOME] app 1 n2 /data dark none kept\n"));
}

TEST_F(Images, AJobRunsOnceAndOthersWaitForIt) {
  make_image();
  write_compose("echo found $(cat /shared/note)",
                "    tmpfs: /run\n    depends_on: { job: { condition: service_completed_successfully } }\n",
                "  job:\n    image: box.tar\n    volumes: ['shared:/shared']\n    command: sh -c 'sleep 5; "
                "echo done >/shared/note'\n");
  std::string compose = text_of(directory_.path("compose.yaml"));
  directory_.write("compose.yaml", compose.insert(compose.find("'./node.sh"), "'shared:/shared', "));
  EXPECT_EQ(run_with("").exit_code, 0);
  EXPECT_THAT(log_of(0), HasSubstr("found done"));
}

TEST_F(Images, DataInASharedFolderPassesNoLossOfPower) {
  make_image();
  write_compose("touch /shared/$(hostname); cat /shared/$(hostname)");
  std::string compose = text_of(directory_.path("compose.yaml"));
  directory_.write("compose.yaml", compose.insert(compose.find("'./node.sh"), "'shared:/shared', "));
  const Ended ended = run_only_with(R"toml(publish.versions = 2
nodes.write.run = 'echo {version} >>/shared/n1; echo {version} >>/shared/n2'
nodes.read = { run = 'cat /shared/$(hostname)', match = '\d+', every = '1s' }
fault = [{ kind = 'power-off', nodes = '*', at = '4s', restart_after = '1s' }]
)toml");
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out + ended.err, HasSubstr("several containers mount its folder"));
}

TEST_F(Images, AHealthcheckThatStaysBadFailsAndReproducesFromTheCache) {
  make_image();
  write_compose("echo life >>/data/lives", "    healthcheck: { test: 'test $$(wc -l </data/lives) = 1' }\n");
  const Ended failed =
      run_with(fault("down", "kill", "nodes = 'n2'\nstate = 'keep'\nat = '1s'\nrestart_after = '1s'"),
               {"--keep", "kept"});
  EXPECT_EQ(failed.exit_code, 1) << failed.err;
  EXPECT_THAT(failed.out, HasSubstr("node 1 violates the invariant \"healthcheck\""));
  std::filesystem::remove(directory_.path("box.tar"));
  EXPECT_EQ(run("kept/scenario.toml").exit_code, 1);
}

TEST_F(Images, NoCommandPassesContainersThatNothingChecks) {
  make_image();
  directory_.write("it.toml", "extends = 'compose.yaml'\nrun.length = '2s'\nclients.quiet = '2s'\n");
  const std::vector<std::string> update = {"check", "it.toml", "--repeat=1", "--update"};
  write_compose("", "    healthcheck: { test: [CMD, 'true'] }\n");
  EXPECT_EQ(hearsay(update, surroundings()).exit_code, 0);
  EXPECT_EQ(hearsay({"try", "--only=calm", "it.toml"}, surroundings()).exit_code, 0);
  write_compose("");
  for (const std::vector<std::string>& words : {update,
                                                {"check", "it.toml", "--repeat=1"},
                                                {"run", "it.toml", "--repeat=1"},
                                                {"try", "--only=calm", "it.toml"}}) {
    const Ended ended = hearsay(words, surroundings());
    EXPECT_EQ(ended.exit_code, 2) << words.front();
    EXPECT_THAT(ended.out + ended.err, HasSubstr("Give a service a \"healthcheck\""));
  }
}

TEST_F(Images, AnEngineBuildsEachTime_AndAPinnedImageGetsACaveat) {
  make_image();
  write_compose("", "    build: { context: ., args: [MODE=fast] }\n");
  std::string compose = "name: shop\n" + text_of(directory_.path("compose.yaml"));
  directory_.write("compose.yaml", compose.replace(compose.find("image: box.tar"), 14, "init: false"));
  directory_.write("Dockerfile", "");
  std::filesystem::permissions(directory_.write("docker", R"(#!/bin/sh
echo "$*" >>calls
case $1 in
  build) test ! -s Dockerfile ;;
  image) echo the-id ;;
  save) test "$4" = the-id && /bin/cp box.tar "$3" ;;
esac
)"),
                               std::filesystem::perms::owner_all);
  const auto caveats_of = [](const Ended& ended) {
    return nlohmann::json::parse(ended.out)["caveats"].dump();
  };
  EXPECT_THAT(caveats_of(run_with("", {"--json=-", "--keep=kept"})), Not(HasSubstr("shop-n1")));
  EXPECT_THAT(text_of(directory_.path("calls")),
              AllOf(HasSubstr("build --tag shop-n1 --tag shop-n2"), HasSubstr("--build-arg=MODE=fast")));

  directory_.write("calls", "");
  directory_.write("Dockerfile", "broken");
  EXPECT_EQ(run_with("").exit_code, 69);
  EXPECT_EQ(run_with("nodes.build = false").exit_code, 0);
  EXPECT_THAT(caveats_of(run("kept/scenario.toml", {"--json=-"})), HasSubstr("shop-n1"));
  EXPECT_THAT(text_of(directory_.path("calls")), Not(HasSubstr("save")));
}

TEST_F(Images, ALayerMayLinkToADevice_AndLackItsPadding) {
  make_image("odd");
  write_compose("cat /opt/last");
  EXPECT_EQ(run_with("").exit_code, 0);
  EXPECT_THAT(log_of(0), HasSubstr("unpadded\n"));
}

TEST_F(Images, AFailedWriteIsNoDamage_AndGivesNoNodeHalfAConfig) {
  make_image();
  write_compose("", "    configs: [big]\n",
                "configs: { big: { content: " + std::string(200'000, 'x') + " } }\n");
  Surroundings limited = surroundings();
  limited.most_bytes = 100'000;
  EXPECT_THAT(hearsay({"run", "compose.yaml"}, limited).err, HasSubstr("cannot be unpacked: File too large"));
  ASSERT_EQ(run_with("").exit_code, 0);  // This fills the cache.
  EXPECT_THAT(hearsay({"run", "it.toml", "--repeat=1"}, limited).err,
              HasSubstr("its text cannot be written"));
}

TEST_F(Images, AComposeFileDoesNotEndAtAByteThatIsNotUtf8) {
  const Ended ended =
      run(directory_.write("it.yaml", "services:\n  a: { image: ./a }\n# f\xfcr\n  b: { image: ./b }\n"));
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, AllOf(HasSubstr("it.yaml:3:4"), HasSubstr("UTF-8")));
}

TEST_F(Images, EqualBuildsRunOnce_HoweverTheyAreSpelled) {
  directory_.write("compose.yaml", R"(name: shop
services:
  app: { build: { context: ., additional_contexts: { base: "service:base" }, tags: ["mine:2"] } }
  base: { build: . }
  twin: { build: { context: ./, dockerfile: Dockerfile } }
)");
  directory_.write("Dockerfile", "");
  std::filesystem::permissions(
      directory_.write("docker", "#!/bin/sh\ntest $1 != build || echo \"$*\" >>calls\n"),
      std::filesystem::perms::owner_all);
  run("compose.yaml");
  EXPECT_THAT(
      text_of(directory_.path("calls")),
      ::testing::MatchesRegex(
          "build --tag shop-base --tag shop-twin [^\n]*\nbuild --tag shop-app [^\n]* --tag=mine:2 [^\n]*\n"));
}

TEST_F(Images, AContainerFindsNoVolumeBelowTmp_AndADamagedCacheHeals) {
  make_image();
  write_compose("echo found $(find /tmp /data -name kept).");
  for (int time = 0; time < 2; ++time) {
    EXPECT_EQ(run_with("").exit_code, 0);
    EXPECT_THAT(log_of(1), HasSubstr("found /data/kept.\n"));
    for (const auto& image : std::filesystem::directory_iterator(directory_.path("cache/hearsay/images")))
      if (image.is_directory()) std::filesystem::remove(image.path() / "root/data/kept");
  }
}

TEST_F(Images, ANodeWhoseOnlySeedIsDeadWarns) {
  make_image();
  write_compose("test $(hostname) = $1 || { sleep 1; nc $1 80 </dev/null; } || exit 3",
                "    command: n1\n    restart: on-failure\n",
                "  stays: { <<: *node, hostname: up, command: up }\n");
  const Ended ended = run_with(fault("death", "kill", "nodes = 0\nat = '1s'") +
                                   fault("down", "kill", "nodes = 1\nat = '2s'\nrestart_after = '1s'"),
                               {"--set=clients.quiet=1m"});
  EXPECT_EQ(ended.exit_code, 0) << ended.out;
  EXPECT_THAT(ended.out, HasSubstr("its only seed"));
}

TEST_F(Images, ADeadSeedExcusesAChainOfSeeds) {
  make_image();
  write_compose("test $(hostname) = $1 || { sleep 1; nc $1 80 </dev/null; } || exit 3",
                "    command: n1\n    restart: on-failure\n",
                "  n3: { <<: *node, command: n2 }\n  stays: { <<: *node, hostname: up, command: up }\n");
  const Ended ended = run_with(fault("death", "kill", "nodes = 0\nat = '1s'") +
                                   fault("down", "kill", "nodes = [1, 2]\nat = '2s'\nrestart_after = '1s'"),
                               {"--set=clients.quiet=1m", "--json=-"});
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out, HasSubstr("its seeds lead only to the dead node 0"));
}

TEST_F(Images, ADeadSeedExcusesNoNodeThatWouldExitAnyway) {
  make_image();
  write_compose("mkdir /data/lock || exit 3", "    command: n1\n");
  EXPECT_EQ(run_with(fault("death", "kill", "nodes = 0\nat = '1s'") +
                     fault("down", "kill", "nodes = 1\nat = '2s'\nrestart_after = '1s'\nstate = 'keep'"))
                .exit_code,
            1);
}

TEST_F(Images, OnlyProcessOneGetsTheStopSignal) {
  make_image();
  write_compose("trap 'echo got INT; exit' INT", "    stop_signal: SIGINT\n");
  EXPECT_EQ(run_with(fault("down", "stop", "nodes = 0\nat = '1s'\nrestart_after = '1s'")).exit_code, 0);
  EXPECT_THAT(log_of(0), HasSubstr("got INT"));
}

TEST_F(Images, ALayerWritesNothingOutsideOfTheCache) {
  std::filesystem::create_directory(directory_.path("real"));
  directory_.write("real/old", "");
  make_image("escapes=" + directory_.path("real"));
  write_compose("ls /link/");
  EXPECT_EQ(run_with("").exit_code, 0);
  EXPECT_THAT(log_of(0), HasSubstr("new"));
  EXPECT_EQ(
      std::vector<std::filesystem::path>(std::filesystem::directory_iterator(directory_.path("real")), {}),
      std::vector<std::filesystem::path>{directory_.path("real/old")});
}

TEST_F(Images, WhatDockerWouldDoOtherwiseGetsANoticeOrIsRefused) {
  make_image();
  write_compose("", "",
                "  web:\n    image: box.tar\n    command: httpd -f\n    volumes: "
                "['./a:/a', './a/b:/b']\n"
                "    depends_on: { n1: { condition: service_healthy } }\n");
  const Ended ended = run_with("");
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, AllOf(HasSubstr("a/b/ lies in "), HasSubstr("n1 has no healthcheck")));
}

TEST_F(Images, AMissingProgramIsNamedWithItsService) {
  make_image();
  write_compose("", "", "  web:\n    image: box.tar\n    entrypoint: nosuch\n");
  EXPECT_THAT(run("compose.yaml").err,
              AllOf(HasSubstr("node 2 is web"), HasSubstr("the container runs is missing")));
}

TEST_F(Images, ADescriptionThatKnowsItsJobsStillGetsTheFirstRun) {
  make_image();
  write_compose("exec sleep 1000");
  EXPECT_THAT(run_only_with("services.n1.container.job = false\nservices.n2.container.job = false\n").err,
              HasSubstr("sent each other no packet"));
}

TEST_F(Images, WhatCannotRunIsRefusedByName) {
  write_compose("");
  EXPECT_THAT(run("compose.yaml").err, HasSubstr("box.tar cannot be used: there is no such file"));
  make_image("damaged");
  EXPECT_THAT(run("compose.yaml").err, HasSubstr("does not have its digest"));
  make_image("foreign");
  EXPECT_THAT(run("compose.yaml").err, HasSubstr("built for linux/s390x"));
  make_image();
  write_compose("exec sleep 1000");
  EXPECT_THAT(run("compose.yaml").err, HasSubstr("sent each other no packet"));
  write_compose("", "", "  web:\n    image: box.tar\n    network_mode: host\n");
  EXPECT_THAT(run("compose.yaml").err, AllOf(HasSubstr("compose.yaml:9:5"), HasSubstr("\"network_mode\"")));
  EXPECT_THAT(run_with("services.web = false\n").err, Not(HasSubstr("network_mode")));
}

}  // namespace
}  // namespace hearsay::cli
