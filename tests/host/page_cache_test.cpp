#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <random>
#include <string>

#include "base/read_file.hpp"
#include "host/guard.hpp"
#include "host/page_cache.hpp"
#include "host/temp_directory.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;
using Texts = std::map<std::string, std::string>;

/// A folder whose file "state" is synced, and says "old".
class PowerLoss : public ::testing::Test {
 protected:
  PowerLoss() {
    fs::create_directory(root_);
    append("state", "old");
    disk_.emplace(NodeDirectory(root_));
  }

  void append(const std::string& name, const std::string& text) const {
    std::ofstream(root_ / name, std::ios::app) << text;
  }
  void overwrite(const std::string& name, off_t at, const std::string& text) {
    disk_.value().before_write(root_ / name, {at, at + std::ssize(text)});
    std::fstream(root_ / name).seekp(at) << text;
  }
  void sync(const std::string& name) { disk_.value().sync(root_ / name); }
  void rename(const std::string& from, const std::string& to) const { fs::rename(root_ / from, root_ / to); }

  Texts left() {
    lost_ = disk_.value().lose_power();
    Texts texts;
    for (const fs::path& path : fs::recursive_directory_iterator(root_))
      if (!fs::is_directory(path)) std::getline(std::ifstream(path), texts[path.lexically_relative(root_)]);
    return texts;
  }

  TempDirectory directory_;
  fs::path root_ = directory_.path() + "/node";
  std::optional<PageCache> disk_;
  std::string lost_;
};

TEST_F(PowerLoss, TakesWhatWasAppendedAfterTheLastSync) {
  append("state", "+a");
  sync("state");
  append("state", "+b");
  append("other", "x");
  EXPECT_EQ(left(), (Texts{{"state", "old+a"}}));
  EXPECT_EQ(lost_, R"(all of "other", the last 2 bytes of "state")");
  EXPECT_EQ(left(), (Texts{{"state", "old+a"}}));
  EXPECT_EQ(lost_, "");
}

TEST_F(PowerLoss, EmptiesAFileThatWasRenamedWithoutASync) {
  append("tmp", "new");
  rename("tmp", "state");
  sync(".");
  EXPECT_EQ(left(), (Texts{{"state", ""}}));
}

TEST_F(PowerLoss, UndoesARenameUntilItsFolderIsSynced) {
  for (const bool syncs_folder : {false, true}) {
    append("tmp", syncs_folder ? "" : "new");
    sync("tmp");
    rename("tmp", "state");
    if (syncs_folder) sync(".");
    EXPECT_EQ(left(), (syncs_folder ? Texts{{"state", "new"}} : Texts{{"state", "old"}, {"tmp", "new"}}));
  }
}

TEST_F(PowerLoss, BringsBackAFileWhoseRemovalWasNotSynced) {
  fs::remove(root_ / "state");
  EXPECT_EQ(left(), (Texts{{"state", "old"}}));
  fs::remove(root_ / "state");
  sync(".");
  EXPECT_EQ(left(), Texts());
}

TEST_F(PowerLoss, LeavesASyncedFileItsWholePath) {
  fs::create_directories(root_ / "a/b");
  fs::permissions(root_ / "a", fs::perms::owner_all);
  append("a/b/deep", "1");
  append("a/beside", "2");
  sync("a/b/deep");
  EXPECT_EQ(left(), (Texts{{"state", "old"}, {"a/b/deep", "1"}}));
  EXPECT_EQ(fs::status(root_ / "a").permissions(), fs::perms::owner_all);
  rename("a", "c");
  sync(".");
  EXPECT_EQ(left(), (Texts{{"state", "old"}, {"c/b/deep", "1"}}));
}

TEST_F(PowerLoss, NeverLosesBothNamesOfARenamedFile) {
  rename("state", "state.1");
  append("state", "new");
  sync("state");
  EXPECT_EQ(left(), (Texts{{"state", "new"}, {"state.1", "old"}}));
  fs::create_directory(root_ / "done");
  sync(".");
  fs::create_directory(root_ / "done/a");
  rename("state", "done/a/state");
  sync(".");
  EXPECT_EQ(left(), (Texts{{"done/a/state", "new"}, {"state.1", "old"}}));
}

TEST_F(PowerLoss, LeavesAnOldVersionOfAFileThatIsReplacedAllTheTime) {
  for (int second = 0; second < 100; second += 10) {
    disk_.value().pass_time(second * kSecond);
    append("tmp", std::to_string(second));
    rename("tmp", "state");
  }
  disk_.value().pass_time(100 * kSecond);
  EXPECT_EQ(left(), (Texts{{"state", "50"}}));
}

TEST_F(PowerLoss, FollowsTheNamesOfALargeFolder) {
  Texts synced = {{"state", "old"}};
  for (int number = 0; number < 150; ++number) {
    append(std::to_string(number), "");
    synced[std::to_string(number)];
    sync(".");
  }
  rename("7", "seven");
  fs::remove(root_ / "8");
  sync(".");
  fs::remove(root_ / "9");
  synced.erase("7");
  synced.erase("8");
  synced["seven"];
  EXPECT_EQ(left(), synced);
}

TEST_F(PowerLoss, KeepsLinks) {
  fs::create_symlink("state", root_ / "link");
  sync(".");
  append("state", "+a");
  EXPECT_EQ(left(), (Texts{{"link", "old"}, {"state", "old"}}));
}

TEST_F(PowerLoss, TakesOverwrittenBytesUnlessTheyAreSynced) {
  overwrite("state", 0, "O");
  overwrite("state", 0, "OLD");
  disk_.value().sync(root_ / "state", {1, 2});
  EXPECT_EQ(left(), (Texts{{"state", "oLd"}}));
  EXPECT_EQ(lost_, R"(2 changed bytes of "state")");
  overwrite("state", 0, "oLd");
  EXPECT_EQ(left(), (Texts{{"state", "oLd"}}));
  EXPECT_EQ(lost_, "");
}

TEST_F(PowerLoss, UndoesATruncation) {
  disk_.value().before_write(root_ / "state");
  std::ofstream(root_ / "state") << "n";
  EXPECT_EQ(left(), (Texts{{"state", "old"}}));
  EXPECT_EQ(lost_, R"(the truncation of "state")");
}

TEST_F(PowerLoss, TakesWhatAMappingHasWrittenUnseen) {
  const auto write_unseen = [&](const char* text) { std::fstream(root_ / "state") << text; };
  disk_.value().before_mapping(root_ / "state");
  write_unseen("one");
  sync("state");
  write_unseen("two");
  EXPECT_EQ(left(), (Texts{{"state", "one"}}));
}

/// The model is the text that the file has on the disk. Its zeros lie in holes at first.
TEST_F(PowerLoss, LeavesExactlyTheSyncedBytesAfterAnyWritesAndSyncs) {
  constexpr std::size_t kSize = 200'000;
  std::minstd_rand random(1);  // NOLINT(bugprone-random-generator-seed): the test must repeat
  fs::resize_file(root_ / "state", kSize);
  sync("state");
  std::string on_disk = read_file(root_ / "state");
  for (int step = 1; step <= 300; ++step) {
    const std::size_t from = random() % kSize;
    const std::size_t size = 1 + random() % std::min<std::size_t>(kSize - from, 1U << random() % 18);
    if (random() % 3 != 0) {
      overwrite("state", static_cast<off_t>(from), std::string(size, static_cast<char>(step % 5)));
    } else {
      disk_.value().sync(root_ / "state", {static_cast<off_t>(from), static_cast<off_t>(from + size)});
      on_disk.replace(from, size, read_file(root_ / "state"), from, size);
    }
    if (step % 20 != 0) continue;
    disk_.value().lose_power();
    ASSERT_TRUE(read_file(root_ / "state") == on_disk) << step;
  }
}

}  // namespace

}  // namespace hearsay::host
