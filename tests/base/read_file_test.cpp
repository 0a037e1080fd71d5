#include "base/read_file.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "base/errors.hpp"

namespace hearsay {
namespace {

TEST(ReadFile, ReturnsAllBytesOrTheFirstOnes) {
  const std::string path = fmt::format("{}hearsay-read-{}", ::testing::TempDir(), getpid());
  const std::string bytes = std::string(100'000, '\0') + "\r\n\xFF";
  std::ofstream(path, std::ios::binary) << bytes;
  EXPECT_EQ(read_file(path), bytes);
  EXPECT_EQ(read_file(path, 100'001), bytes.substr(0, 100'001));
  std::filesystem::remove(path);
}

TEST(ReadFile, ReadsAFileThatTellsNoSize) {
  EXPECT_THAT(read_file("/proc/self/stat"), ::testing::StartsWith(fmt::format("{} (", getpid())));
}

TEST(ReadFile, SaysWhyItFails) {
  EXPECT_THAT([] { read_file("/no/such/file"); },
              ::testing::ThrowsMessage<CannotRun>(
                  ::testing::StrEq("/no/such/file: cannot be read: No such file or directory")));
  std::error_code error;
  EXPECT_EQ(read_file("/", error), "");
  EXPECT_EQ(error, std::errc::is_a_directory);
  EXPECT_EQ(read_file("/dev/null", error), "");
  EXPECT_FALSE(error);
}

}  // namespace
}  // namespace hearsay
