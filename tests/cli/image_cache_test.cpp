#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>

#include "programs/images/cache.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

TEST(ImageCache, DropsOnlyReplacedImagesThatNobodyNeeds) {
  const Folder home;
  setenv("XDG_CACHE_HOME", home.path("").c_str(), 1);  // NOLINT(concurrency-mt-unsafe)
  const auto add = [&](const std::string& config, bool is_of_release_07) {
    const std::string id = images::digest_of(config);
    const std::string folder = "hearsay/images/" + id.substr(7);
    std::filesystem::create_directories(home.path(folder + "/root"));
    home.write(folder + "/config.json", config);
    home.write(folder + "/root/program", "12345");
    if (!is_of_release_07) home.write(folder + "/extent", "hearsay/image/2 1 5\n");
    return id;
  };
  const std::string replaced = add("replaced", false);
  const std::vector kept = {add("named", false), add("pinned", false), add("in use", false),
                            add("old", true)};
  images::note_name("app", {"stamp", kept[0]});
  images::pin(kept[1]);
  ASSERT_TRUE(images::is_cached(kept[2]));
  const std::string part = home.path("hearsay/images/part-left");
  std::filesystem::create_directory(part);
  std::filesystem::last_write_time(part, std::filesystem::last_write_time(part) - std::chrono::hours(2));

  images::tidy_cache(1'000);
  EXPECT_FALSE(std::filesystem::exists(part));
  EXPECT_TRUE(std::filesystem::exists(images::folder_of_image(replaced)));
  images::tidy_cache(1);
  EXPECT_FALSE(std::filesystem::exists(images::folder_of_image(replaced)));
  EXPECT_THAT(kept, ::testing::Each(::testing::Truly(images::is_cached)));
  unsetenv("XDG_CACHE_HOME");  // NOLINT(concurrency-mt-unsafe)
}

}  // namespace
}  // namespace hearsay::cli
