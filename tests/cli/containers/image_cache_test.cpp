#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>

#include "base/errors.hpp"
#include "harness/images/cache.hpp"
#include "harness/images/packed.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

TEST(ImageCache, DropsOnlyReplacedImagesThatNobodyNeeds) {
  const Folder home;
  setenv("XDG_CACHE_HOME", home.path("").c_str(), 1);  // NOLINT(concurrency-mt-unsafe)
  const auto add = [&](const std::string& config, bool is_of_release_07) {
    const std::string id = images::digest_of(config);
    const std::string directory = "hearsay/images/" + id.substr(7);
    std::filesystem::create_directories(home.path(directory + "/root"));
    home.write(directory + "/config.json", config);
    home.write(directory + "/root/program", "12345");
    if (!is_of_release_07) home.write(directory + "/extent", "hearsay/image/2 1 5\n");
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
  EXPECT_TRUE(std::filesystem::exists(images::directory_of_image(replaced)));
  images::tidy_cache(1);
  EXPECT_FALSE(std::filesystem::exists(images::directory_of_image(replaced)));
  EXPECT_THAT(kept, ::testing::Each(::testing::Truly(images::is_cached)));
  unsetenv("XDG_CACHE_HOME");  // NOLINT(concurrency-mt-unsafe)
}

TEST(ImageCache, TakesFromAnIndexTheImageForLinuxAndThisProcessor) {
  const Folder directory;
  const auto stored = [&](const std::string& blob) {
    const std::string digest = images::digest_of(blob);
    directory.write(digest.substr(7), blob);
    return nlohmann::json{{"digest", digest}};
  };
  // The configuration of each image is the name of its platform.
  const auto image_for = [&](const std::string& system, const std::string& processor) {
    nlohmann::json entry = stored(nlohmann::json{
        {"config", stored(system + '/' + processor)},
        {"layers",
         nlohmann::json::array()}}.dump());
    entry["platform"] = {{"os", system}, {"architecture", processor}};
    return entry;
  };
  const std::string own = images::own_architecture();
  nlohmann::json index = {
      {"manifests", nlohmann::json::array({image_for("windows", own), image_for("linux", "s390x")})}};
  directory.write("manifest.json", index.dump());
  EXPECT_THAT([&] { images::packed_in_directory(directory.path("")); },
              ::testing::ThrowsMessage<CannotRun>(::testing::HasSubstr("windows/" + own)));

  index["manifests"].push_back(image_for("linux", own));
  index["manifests"].push_back(image_for("freebsd", own));
  directory.write("manifest.json", index.dump());
  EXPECT_EQ(images::packed_in_directory(directory.path("")).config, "linux/" + own);
}

}  // namespace
}  // namespace hearsay::cli
