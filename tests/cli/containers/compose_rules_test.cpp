// Compose files and archives of images mean what their specifications say.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <string>

#include "scenario/container.hpp"
#include "tests/cli/images.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class ComposeRules : public WithImages {
 protected:
  Ended run_briefly() const { return run_with("", {"--set=run.length=1s", "--set=clients.quiet=1s"}); }
};

TEST_F(ComposeRules, VariablesKeepTheirText_AndAVolumeMayBeginEmpty) {
  make_image(R"('config={"Env": ["PATH=/bin", "MODE=of-image"]}')");
  directory_.write(".env", "RELEASE=1.10\nCOMMIT=0123456\n");
  directory_.write("more.env", "SEED=${CLUSTER}.local\nPREFIX='a\\\\'\nNEXT='b'\n");
  write_compose(R"(printf '%s ' has "$A" "$B" "$SEED" "$PREFIX" "$NEXT" "${MODE-unset}" $(ls /data); echo .)",
                "    env_file: more.env\n    environment:\n      A: ${RELEASE}\n      B: $COMMIT\n"
                "      CLUSTER: blue\n      MODE:\n");
  std::string compose = text_of(directory_.path("compose.yaml"));
  directory_.write("compose.yaml", compose.insert(compose.find("'./node.sh"), "'data:/data:nocopy', "));
  const Ended ended = run_briefly();
  EXPECT_THAT(log_of(0), HasSubstr(R"(has 1.10 0123456 blue.local a\\ b unset .)")) << ended.err;
}

TEST_F(ComposeRules, ALimitOnRestartsCounts) {
  make_image();
  const auto run_allowing = [&](const std::string& policy) {
    write_compose("echo >>/starts; [ $(wc -l </starts) -ge 3 ] || exit 1", policy);
    return run_briefly().exit_code;
  };
  EXPECT_EQ(run_allowing("    restart: on-failure:2\n"), 0);
  EXPECT_EQ(run_allowing("    restart: on-failure:1\n"), 69);
  EXPECT_EQ(run_allowing("    deploy: { restart_policy: { condition: on-failure, max_attempts: 1 } }\n"), 69);
}

TEST_F(ComposeRules, EachDroppedPartOfAValueIsListed) {
  make_image();
  write_compose(
      "",
      "    tmpfs: /run:size=1m\n    healthcheck: { test: 'true', retries: 3 }\n"
      "    deploy: { restart_policy: { condition: any, delay: 5s, max_attempts: 3 } }\n",
      "  n3: { <<: *node, volumes: ['./node.sh:/node.sh:ro,z'], depends_on: { n1: { restart: true } } }\n");
  EXPECT_THAT(
      run_with("", {"--dry-run"}).err,
      HasSubstr("Hearsay ignores :z of volumes, depends_on.restart, "
                "deploy.restart_policy.delay, deploy.restart_policy.max_attempts, healthcheck.retries, "
                "the options of tmpfs\n"));
}

TEST_F(ComposeRules, AnIndexMayHaveVariantsAndOtherDocuments) {
  make_image("index");
  write_compose("");
  const Ended ended = run_briefly();
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
}

TEST(StopSignal, HasAllNamesThatDockerTakes) {
  EXPECT_EQ(scenario::signal_named("sigterm"), SIGTERM);
  EXPECT_EQ(scenario::signal_named("SIGRTMIN"), SIGRTMIN);
  EXPECT_EQ(scenario::signal_named("RTMIN+3"), SIGRTMIN + 3);
  EXPECT_EQ(scenario::signal_named("SIGRTMAX-1"), SIGRTMAX - 1);
  EXPECT_EQ(scenario::signal_named("SIGRTMAX+1"), 0);
}

TEST_F(ComposeRules, APipedTestRunsInAnyFolder_AndAFileOfTheWorkingFolderGetsAWarning) {
  make_image();
  write_compose("");
  directory_.write("it.toml", "extends = 'compose.yaml'\nclients.quiet = '1s'\n");
  std::filesystem::create_directory(directory_.path("tests"));
  directory_.write("tests/calm.toml",
                   hearsay({"init", "--node=it.toml", "--with=calm", "-"}, surroundings()).out);
  const Ended piped = run("tests/calm.toml", {"--dry-run"});
  EXPECT_EQ(piped.exit_code, 0) << piped.err;
  EXPECT_THAT(piped.err, Not(HasSubstr("working folder")));
  directory_.write("tests/old.toml", "extends = 'compose.yaml'\n");
  EXPECT_THAT(run("tests/old.toml", {"--dry-run"}).err,
              AllOf(HasSubstr("warning: tests/old.toml extends tests/compose.yaml, which does not exist"),
                    HasSubstr("/compose.yaml from the working folder")));
}

TEST_F(ComposeRules, AHealthcheckMayHaveSeveralLines_AndReplicasADomain) {
  make_image();
  write_compose("", "    healthcheck:\n      test: |\n        test -d /tmp ||\n        exit 1\n",
                "  n3: { <<: *node, scale: 2, domainname: example.test }\n");
  const Ended ended = run_with("", {"--dry-run"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
}

TEST_F(ComposeRules, AnyExitCodeFailsAHealthcheck_ButNoOtherInvariant) {
  make_image();
  const std::string start = "echo >>/lives";
  const std::string restart =
      fault("down", "kill", "nodes = 1\nstate = 'keep'\nat = '1s'\nrestart_after = '1s'");
  for (const std::string code : {"22", "127"}) {
    write_compose(start, "    healthcheck: { test: 'test $$(wc -l </lives) = 1 || exit " + code + "' }\n");
    const Ended ended = run_with(restart);
    EXPECT_EQ(ended.exit_code, 1) << ended.err;
    EXPECT_THAT(ended.out, HasSubstr("violates the invariant \"healthcheck\""));
  }
  write_compose(start);
  EXPECT_EQ(
      run_with("nodes.invariants.own.run = 'test $(wc -l </lives) = 1 || exit 22'\n" + restart).exit_code, 2);
}

TEST_F(ComposeRules, OnlyCmdShellTakesTheShellOfTheImage) {
  make_image(R"('config={"Shell": ["env", "OWN=a b", "sh", "-c"], )"
             R"("Healthcheck": {"Test": ["CMD-SHELL", "test \"$OWN\""]}}')");
  write_compose("", "",
                "  n3: { <<: *node, healthcheck: { test: 'test \"$$OWN\" = \"a b\"' } }\n"
                "  n4: { <<: *node, healthcheck: { test: [CMD, /bin/sh, -c, 'test -z \"$$OWN\"'] } }\n");
  const Ended ended = run_briefly();
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
}

TEST_F(ComposeRules, NamesAndAddressesThatCannotWorkAreListed) {
  make_image();
  write_compose("", "    networks: { default: { aliases: [n1] } }\n    extra_hosts: { ext: [10.9.9.9] }\n");
  EXPECT_THAT(run_with("", {"--dry-run"}).err,
              AllOf(HasSubstr("the alias n1 of other services"), HasSubstr("extra_hosts")));
}

TEST_F(ComposeRules, AnEmptyNameOfTheProjectIsNone) {
  make_image();
  directory_.write(".env", "COMPOSE_PROJECT_NAME=\n");
  write_compose("sleep 0.2; nslookup shop-n2-1", "", "name: shop\n");
  run_briefly();
  EXPECT_THAT(log_of(0), HasSubstr("172.18.0.3"));
}

TEST_F(ComposeRules, AFolderInTheMountedProjectGetsANotice) {
  make_image();
  std::filesystem::create_directories(directory_.path("app/data"));
  directory_.write("app/compose.yaml",
                   "services:\n  a: { image: ../box.tar, volumes: ['.:/app'] }\n  b: { image: ../box.tar, "
                   "volumes: ['./data:/data'] }\n");
  Surroundings inside = surroundings();
  inside.directory = directory_.path("app");
  EXPECT_THAT(hearsay({"run", "compose.yaml", "--dry-run"}, inside).err, HasSubstr("data/ lies in"));
}

}  // namespace
}  // namespace hearsay::cli
