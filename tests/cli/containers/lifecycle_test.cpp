// A container starts, keeps its files and stops as in Docker, and reaches nothing outside.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <iterator>
#include <string>
#include <utility>

#include "tests/cli/images.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class ContainerLife : public WithImages {
 protected:
  ContainerLife() { build_peer(); }

  /// The services n1 and n2 run the script, which must start the peer. `more` continues their keys.
  void write_pair(const std::string& script, const std::string& more = "",
                  const std::string& volumes = "") const {
    directory_.write("node.sh", script);
    directory_.write("compose.yaml",
                     "services:\n  n1: &node\n    image: box.tar\n    entrypoint: [sh, /node.sh]\n"
                     "    volumes: ['./node.sh:/node.sh'" +
                         volumes + "]\n" + more + "  n2: *node\n");
  }

  /// As in many official images, root prepares the files, and runs the script again as another user.
  void write_pair_that_drops_root() const {
    write_pair(R"(if [ $(id -u) = 0 ]; then
  chown -R app:app /data && sed -i s/app:x:4100:$/app:x:4100:app/ /etc/group || exit 3
  exec su app -c 'exec sh /node.sh'
fi
grep app /etc/group; exec peer n1)");
  }
};

TEST_F(ContainerLife, ADescriptionRunsTheOwnCommandOfASavedImageAsItsUser) {
  make_image(R"(adds=peer 'config={"Entrypoint": ["peer"], "Cmd": ["n0"], "User": "app"}')");
  for (const std::string image : {"box.tar", "docker-archive:box.tar"}) {
    const Ended ended = run(
        directory_.write("it.toml",
                         "cluster.nodes = 2\nrun.length = '2s'\nclients.quiet = '2s'\n[nodes]\nport = 7000\n"
                         "members = { log = '^up: (\\S+)', gone = '^down: (\\S+)' }\nimage = '" +
                             image + "'\n"));
    EXPECT_EQ(ended.exit_code, 0) << ended.err;
    EXPECT_THAT(log_of(1), HasSubstr("runs as 4100:4100, process 1\n"));
  }
}

TEST_F(ContainerLife, AnEntryPointChangesOwnersAndFilesAndDropsRoot) {
  make_image("adds=peer");
  write_pair_that_drops_root();
  EXPECT_EQ(run_with("").exit_code, 0);
  EXPECT_THAT(log_of(1), AllOf(HasSubstr("app:x:4100:app\n"), HasSubstr("runs as 4100:4100")));
}

/// The other user may not be able to enter the folder of the build, so it gets Hearsay as an open file.
TEST_F(ContainerLife, TheSameNeedsNoRootOnTheMachine) {
  if (geteuid() != 0) GTEST_SKIP() << "the other tests run without root already";
  make_image("adds=peer");
  write_pair_that_drops_root();
  directory_.write("it.toml", "extends = 'compose.yaml'\nnodes.invariants.up.run = 'true'\n");
  EXPECT_EQ(shell("chown -R 65534:65534 . && XDG_CACHE_HOME=$PWD/cache "
                  "setpriv --reuid 65534 --regid 65534 --clear-groups /proc/self/fd/3 "
                  "run it.toml --repeat=1 --set=nodes.logs=logs >out 2>&1 3<" HEARSAY_PROGRAM),
            0)
      << text_of(directory_.path("out"));
  EXPECT_THAT(log_of(1), AllOf(HasSubstr("app:x:4100:app\n"), HasSubstr("runs as 4100:4100")));
}

TEST_F(ContainerLife, HasTheFilesOfItsLayersAndTheVariablesInTheOrderOfDocker) {
  make_image(R"(adds=peer layered 'config={"Env": ["PATH=/bin", "A=image", "B=image", "C=image"]}')");
  directory_.write("more.env", "B=file\nC=file\n");
  write_pair("echo has $A $B $C $(ls /srv) $(cat /opt/second) $(ls -d /usr 2>/dev/null).; exec peer n1",
             "    env_file: more.env\n    environment: [C=own]\n");
  EXPECT_EQ(run_with("").exit_code, 0);
  EXPECT_THAT(log_of(0), HasSubstr("has image file own new linked .\n"));
}

TEST_F(ContainerLife, WhatItWritesReachesNoPeerNoLaterRunAndNoRealFolder) {
  make_image("adds=peer");
  std::filesystem::create_directory(directory_.path("real"));
  directory_.write("real/mark", "");
  write_pair(R"(marks='/etc/mark /data/mark /real/mark'
for file in $marks; do hostname >>$file; done
touch /real/new; sleep 2; echo marks: $(cat $marks).; exec peer n1)",
             "", ", './real:/real'");
  std::string compose = text_of(directory_.path("compose.yaml"));
  directory_.write("compose.yaml",
                   compose.replace(compose.find("*node"), 5,
                                   "{ <<: *node, volumes: ['./node.sh:/node.sh'], tmpfs: /real }"));
  for (int time = 0; time < 2; ++time) {
    EXPECT_EQ(run_with("").exit_code, 0);
    EXPECT_THAT(log_of(0), HasSubstr("marks: n1 n1 n1.\n"));
    EXPECT_THAT(log_of(1), HasSubstr("marks: n2 n2 n2.\n"));
  }
  EXPECT_EQ(text_of(directory_.path("real/mark")), "");
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(directory_.path("real")), {}), 1);
}

/// The signal aims at the process of this test, which would ignore it.
TEST_F(ContainerLife, SignalsNoProcessOutside) {
  make_image("adds=peer");
  write_pair("kill -URG " + std::to_string(getpid()) + "; echo status $?.; exec peer n1");
  EXPECT_EQ(run_with("").exit_code, 0);
  EXPECT_THAT(log_of(0), HasSubstr("status 1.\n"));
}

TEST_F(ContainerLife, WhatIsReadOnlyCannotBeChanged) {
  make_image("adds=peer");
  write_pair(
      "echo changes $(for at in /etc /data /fixed /dev/shm; do touch $at/new 2>/dev/null && echo $at; "
      "done).; exec peer n1",
      "    read_only: true\n", ", '/fixed:ro'");
  EXPECT_EQ(run_with("").exit_code, 0);
  EXPECT_THAT(log_of(0), HasSubstr("changes /data /dev/shm."));
}

TEST_F(ContainerLife, OnlyALossOfPowerTakesWhatAContainerHasNotSynced) {
  make_image("adds=peer");
  write_pair(R"(cd /data; echo finds $(cat /etc/layer kept synced unsynced 2>/dev/null).
echo layer >/etc/layer; echo synced >synced; sync synced .; echo unsynced >unsynced; exec peer n1)");
  for (const auto& [kind, found] : {std::pair("stop", "finds layer shipped synced unsynced.\n"),
                                    {"power-off", "finds shipped synced.\n"}}) {
    EXPECT_EQ(run_with(fault("down", kind, "nodes = 1\nat = '1s'\nrestart_after = '1s'")).exit_code, 0);
    EXPECT_THAT(log_of(1), HasSubstr(found));
  }
}

TEST_F(ContainerLife, AStopSendsTheSignalOfTheImageToNoChild) {
  make_image(R"(adds=peer 'config={"StopSignal": "SIGUSR1"}')");
  write_pair(R"(trap 'echo first got USR1' USR1
(trap 'echo child got it' USR1 TERM; while :; do sleep 100 & wait; done) &
peer n1 &
while :; do wait; done)",
             "    stop_grace_period: 2s\n");
  EXPECT_EQ(run_with(fault("down", "stop", "nodes = 1\nat = '1s'\nrestart_after = '1s'")).exit_code, 0);
  const std::string log = log_of(1);
  const std::string first_life = log.substr(0, log.rfind("runs as"));
  EXPECT_THAT(first_life, AllOf(HasSubstr("first got USR1"), Not(HasSubstr("child got"))));
}

TEST_F(ContainerLife, WaitsForAHealthyService_AndFindsItByEachOfItsNames) {
  make_image("adds=peer");
  directory_.write("compose.yaml", R"(
services:
  seed:
    image: box.tar
    container_name: the-seed
    command: sh -c 'peer seed & sleep 7; touch /tmp/well /shared/well; wait'
    healthcheck:
      test: [
        CMD, test, -e, /tmp/well
        ]
    volumes: ['shared:/shared']
    networks: { default: { ipv4_address: 172.29.0.40, aliases: [contact] } }
  by-alias: &waiting
    image: box.tar
    command: sh -c 'echo finds $$(ls /shared).; exec peer contact'
    volumes: ['shared:/shared']
    depends_on: { seed: { condition: service_healthy } }
  by-name: { <<: *waiting, command: peer the-seed }
  unused: { image: box.tar, command: 'false', profiles: [tools] }
networks: { default: { ipam: { config: [{ subnet: 172.29.0.0/24 }] } } }
)");
  const Ended ended = run_with("");
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(log_of(1), HasSubstr("finds well.\n"));
  for (const int node : {1, 2}) EXPECT_THAT(log_of(node), HasSubstr("up: 172.29.0.40\n"));
  EXPECT_FALSE(std::filesystem::exists(directory_.path("logs/n3.log")));
}

}  // namespace
}  // namespace hearsay::cli
