// What --from does with an image.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/images.hpp"

namespace hearsay::cli {
namespace {

class OldImage : public WithImages {
 protected:
  void describe_new_image() const {
    make_image();
    directory_.write("new.toml", R"(cluster.nodes = 2
[nodes]
image = "box.tar"
command = "httpd -f -p 80"
port = 80
invariants.fine = { run = "true" }
)");
  }
};

TEST_F(OldImage, IsRefusedSinceNoNodeWouldRunIt) {
  make_image("layered", "old.tar");
  describe_new_image();
  directory_.write("old.toml", "extends = 'new.toml'\nnodes.image = 'old.tar'\n");
  const Ended ended = hearsay({"try", "--only=upgrade", "--from", "old.toml", "new.toml"}, surroundings());
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, ::testing::HasSubstr("differ in \"image\" of [nodes]"));
}

TEST_F(OldImage, AWrittenUpgradeBeginsWithTheOldCommand) {
  describe_new_image();
  const Ended ended = hearsay(
      {"init", "--from", "httpd -p 80 -f", "--with", "upgrade", "--node", "new.toml", "-"}, surroundings());
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(ended.out, ::testing::HasSubstr("command = \"httpd -p 80 -f\""));
}

}  // namespace
}  // namespace hearsay::cli
