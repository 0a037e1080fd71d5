// Images come from a registry or an engine, for which scripts stand.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <tuple>

#include "tests/cli/images.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class ImageSources : public WithImages {
 protected:
  /// Its only image is the archive that the Dockerfile named at the last build.
  void write_engine() const {
    write_tool("docker", R"(case $1 in
  build) cp Dockerfile built ;;
  image) cat built ;;
  pull) echo no such image >&2; false ;;
  save) cp "$4" "$3" ;;
esac)");
  }

  /// The old release logs a forbidden line.
  void write_project_with_two_releases() const {
    build_peer();
    for (const std::string release : {"old", "new"})
      make_image(R"(adds=peer 'config={"Env": ["PATH=/bin", "RELEASE=)" + release + R"("]}')", release);
    write_engine();
    directory_.write("compose.yaml", R"(services:
  n1: &node { image: 'app:1', build: ., command: "sh -c 'echo is $$RELEASE; exec peer n1'" }
  n2: *node
)");
    directory_.write("it.toml",
                     "extends = 'compose.yaml'\nrun.length = '2s'\nclients.quiet = '2s'\n"
                     "nodes.forbid = 'is old'\nnodes.invariants.up.run = 'true'\n");
  }

  nlohmann::json json_of(const std::string& file, const std::string& option = "--seed=1") const {
    return nlohmann::json::parse(run(file, {"--json=-", option}).out);
  }

  static int caveats_on_image(const nlohmann::json& result) {
    int count = 0;
    for (const nlohmann::json& caveat : result["caveats"]) count += !caveat.dump().contains("app:1") ? 0 : 1;
    return count;
  }
};

using SlowImageSources = ImageSources;

TEST_F(ImageSources, ReplicasWithoutAShellComeFromARegistryOnce) {
  build_peer();
  make_image(R"(adds=peer bare folder 'config={"Entrypoint": ["/bin/peer"], "User": "77:88"}')", "served");
  write_tool("skopeo", R"(case $1 in
  inspect) cat served/manifest.json ;;
  copy) cp -r served "${4#dir:}" ;;
esac)");
  directory_.write(".env", "REGISTRY=127.0.0.1:1\n");
  directory_.write(
      "compose.yaml",
      "services:\n  ring: { image: '${REGISTRY}/ring:1', command: ring, deploy: { replicas: 3 } }");
  const Ended ended = run_only_with(R"(nodes.members = { log = '^up: (\S+)', gone = '^down: (\S+)' })");
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(log_of(2), HasSubstr("runs as 77:88, process 1\n"));
  EXPECT_THAT(text_of(directory_.path("calls")), HasSubstr("docker://127.0.0.1:1/ring:1 dir:"));

  directory_.write("calls", "");
  EXPECT_EQ(run("it.toml").exit_code, 0);
  EXPECT_THAT(text_of(directory_.path("calls")), Not(HasSubstr("dir:")));
}

TEST_F(ImageSources, EachRunBuildsTheCodeAsItIs_AndNoCachedImagePassesUnnamed) {
  write_project_with_two_releases();
  directory_.write("Dockerfile", "new");
  EXPECT_EQ(json_of("it.toml")["verdict"], "pass");

  std::filesystem::remove(directory_.path("built"));
  directory_.write("Dockerfile", "old");
  EXPECT_EQ(caveats_on_image(json_of("it.toml", "--set=nodes.build=false")), 1);
  const nlohmann::json edited = json_of("it.toml");
  EXPECT_EQ(edited["verdict"], "fail");
  EXPECT_EQ(caveats_on_image(edited), 0);
}

TEST_F(ImageSources, WhatCannotBeBuiltIsAnError_UnlessTheOldImageIsAskedFor) {
  write_project_with_two_releases();
  directory_.write("Dockerfile", "new");
  ASSERT_EQ(run("it.toml").exit_code, 0);
  const auto expect_error = [this](const char* why, const std::string& file = "it.toml") {
    const Ended ended = run(file);
    EXPECT_EQ(ended.exit_code, 69) << why;
    EXPECT_THAT(ended.err, ::testing::AllOf(HasSubstr(why), HasSubstr("nodes.build=false")));
  };
  expect_error("its name is that of a file",
               directory_.write("it.yaml", "services: { a: { image: ./new, build: . } }"));
  std::filesystem::remove(directory_.path("docker"));
  expect_error("neither Docker nor Podman answers");
  std::filesystem::remove(directory_.path("Dockerfile"));
  expect_error("Dockerfile is missing");
  EXPECT_EQ(run("it.toml", {"--set=nodes.build=false"}).exit_code, 0);
}

TEST_F(SlowImageSources, TryBuildsAFixFirst_AndOnlyTheSavedFailureSaysThatItRunsTheEarlierImage) {
  write_project_with_two_releases();
  const auto tried = [this](const std::string& release) {
    directory_.write("Dockerfile", release);
    return nlohmann::json::parse(hearsay({"try", "--only=calm", "--json=-", "it.toml"}, surroundings()).out);
  };
  EXPECT_EQ(tried("old")["verdict"], "fail");
  std::filesystem::rename(directory_.path("hearsay-failure"), directory_.path("saved"));
  const nlohmann::json fixed = tried("new");
  EXPECT_EQ(fixed["verdict"], "pass");
  EXPECT_EQ(caveats_on_image(fixed), 0);

  const nlohmann::json replayed = json_of("saved/scenario.toml");
  EXPECT_EQ(replayed["verdict"], "fail");
  EXPECT_EQ(caveats_on_image(replayed), 1);
  EXPECT_EQ(json_of("saved/scenario.toml", "--set=nodes.pinned=false")["verdict"], "pass");
}

TEST_F(ImageSources, EqualBuildsRunOnceAfterTheirBase_AndTheNameOfTheProjectIsNoChange) {
  write_project_with_two_releases();
  directory_.write("Dockerfile", "new");
  const auto checked = [this](const std::string& project, const char* option) {
    directory_.write("compose.yaml", "name: " + project + R"(
services:
  n1: &node { build: { additional_contexts: { core: 'service:base' } }, command: peer n1 }
  n2: *node
  base: { build: ., image: base, profiles: [never] })");
    return hearsay({"check", "it.toml", "--repeat=1", option}, surroundings());
  };
  EXPECT_EQ(checked("shop", "--update").exit_code, 0);
  ASSERT_EQ(shell("grep -E '^(build|save) ' calls >some"), 0);
  EXPECT_THAT(text_of(directory_.path("some")),
              ::testing::MatchesRegex("build --tag base --load [^\n]*\nbuild --tag shop-n1 --tag shop-n2 "
                                      "--load [^\n]*core=docker-image://base [^\n]*\nsave [^\n]*\n"));
  EXPECT_THAT(checked("job17", "--details").out,
              ::testing::AllOf(HasSubstr("verdict"), Not(HasSubstr("job17"))));
}

TEST_F(ImageSources, AnImageThatWasJustBuiltIsNeverSoughtInARegistry) {
  write_tool("docker", "test $1 != image");
  write_tool("skopeo", "false");
  directory_.write("Dockerfile", "");
  const Ended ended = run(
      directory_.write("it.yaml", "services: { a: { image: 'app:latest' }, b: { image: app, build: . } }"));
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("docker has built app"));
  EXPECT_THAT(text_of(directory_.path("calls")), Not(::testing::ContainsRegex("pull |docker://")));
}

TEST_F(ImageSources, AnInlineDockerfileIsBuiltWholeOrNotAtAll) {
  write_tool("docker", "");
  directory_.write("it.yaml",
                   "services: { a: { build: { dockerfile_inline: " + std::string(200'000, 'x') + " } } }");
  Surroundings limited = surroundings();
  limited.most_bytes = 100'000;
  EXPECT_THAT(hearsay({"run", "it.yaml"}, limited).err, HasSubstr("Dockerfile: cannot be written"));
}

TEST_F(ImageSources, WhatGivesNoContainersIsNamed) {
  write_tool("skopeo", "echo manifest unknown >&2; false");
  directory_.write("Dockerfile", "");
  for (const auto& [yaml, exit_code, named] :
       {std::tuple("services: { a: { image: '127.0.0.1:1/absent:1' } }", 69, "127.0.0.1:1/absent:1"),
        {"services: { a: { build: . } }", 69, "build"},
        {"services: { a: { image: it, devices: ['./disk:/dev/disk'] } }", 64, "\"devices\""},
        {"routes: [{ to: mail }]", 64, "it.yaml"}}) {
    directory_.write("it.yaml", yaml);
    const Ended ended = run("it.yaml");
    EXPECT_EQ(ended.exit_code, exit_code) << yaml;
    EXPECT_THAT(ended.err, HasSubstr(named));
  }
}

/// Hearsay names a source after ten seconds. The script answers only after that.
TEST_F(SlowImageSources, OneThatIsSilentIsNamedWhileHearsayWaits) {
  ASSERT_EQ(mkfifo(directory_.path("answer").c_str(), 0600), 0);
  write_tool("skopeo", "timeout 100 cat answer; false");
  directory_.write("compose.yaml", "services: { a: { image: '127.0.0.1:1/silent:1' } }");
  Process waiting({"run", "compose.yaml"}, surroundings());
  waiting.wait_for("127.0.0.1:1/silent:1");
  ASSERT_FALSE(waiting.has_ended());
  directory_.write("answer", "");
  EXPECT_EQ(waiting.wait().exit_code, 69);
}

TEST_F(ImageSources, ATestInAnotherFolderFindsTheComposeFileOfTheWorkingFolder) {
  write_project_with_two_releases();
  directory_.write("Dockerfile", "new");
  std::filesystem::create_directory(directory_.path("tests"));
  std::filesystem::rename(directory_.path("it.toml"), directory_.path("tests/it.toml"));
  EXPECT_EQ(json_of("tests/it.toml")["verdict"], "pass");
}

}  // namespace
}  // namespace hearsay::cli
