// An image keeps its own command as in Docker, and a failed build says why.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/images.hpp"

namespace hearsay::cli {
namespace {

using ImagesAsInDocker = WithImages;

TEST_F(ImagesAsInDocker, AnEmptyEntryPointKeepsTheCommandOfTheImage) {
  make_image(R"('config={"Entrypoint": ["false"], "Cmd": ["sh", "/node.sh"]}')");
  write_compose("echo is its own");
  directory_.write("compose.yaml", R"(services:
  n1: &node { image: box.tar, volumes: ['./node.sh:/node.sh'], entrypoint: [] }
  n2: *node
)");
  const Ended ended = run_with("");
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(log_of(0), ::testing::HasSubstr("is its own"));
}

TEST_F(ImagesAsInDocker, AFailedBuildShowsTheEndOfALongLastLine) {
  write_tool("docker", R"(test $1 != build || { printf 'ERROR: %03000d exit code: 7\n' 0; exit 1; })");
  directory_.write("Dockerfile", "");
  const Ended ended = run(directory_.write("it.yaml", "services: { a: { build: . } }"));
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, ::testing::HasSubstr("exit code: 7"));
}

}  // namespace
}  // namespace hearsay::cli
