// Hearsay changes only the node's own files, whatever links the node leaves. "real" stands for the machine.

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "base/errors.hpp"
#include "host/node_directory.hpp"
#include "host/own_files.hpp"
#include "host/page_cache.hpp"
#include "host/temp_directory.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

class OwnFiles : public ::testing::Test {
 protected:
  OwnFiles() {
    fs::create_directories(real_ / "n0");
    for (const char* name : {"app.conf", "n0/app.conf"}) std::ofstream(real_ / name) << "real";
    node_.make();
  }

  void TearDown() override {
    EXPECT_EQ(text_in(real_ / "app.conf"), "real");
    EXPECT_EQ(text_in(real_ / "n0/app.conf"), "real");
    EXPECT_EQ(std::distance(fs::recursive_directory_iterator(real_), {}), 3);
  }

  static std::string text_in(const fs::path& path) {
    std::string text;
    std::getline(std::ifstream(path), text);
    return text;
  }

  static void link(const fs::path& path, const fs::path& target) {
    fs::remove_all(path);
    fs::create_symlink(target, path);
  }

  fs::path place(const fs::path& seen) const { return node_.place_of(seen).value(); }

  TempDirectory directory_;
  fs::path top_ = directory_.path();
  fs::path real_ = top_ / "real";
  fs::path own_ = top_ / "run/n0";
  NodeDirectory node_{own_, {top_ / "etc", top_ / "data"}};
};

TEST_F(OwnFiles, AFileTakesThePlaceOfALinkToTheMachine) {
  for (const fs::path& target :
       {real_ / "app.conf", real_ / "new", fs::path("../../real/app.conf"), own_ / "a"}) {
    link(own_ / "a", target);
    node_.write("a", "own");
    EXPECT_EQ(text_in(own_ / "a"), "own") << target;
  }
  fs::create_hard_link(real_ / "app.conf", own_ / "b");
  node_.write("b", "own");
  EXPECT_EQ(text_in(own_ / "b"), "own");
}

TEST_F(OwnFiles, ALinkToAPrivatePathLeadsWhereItDoesForTheNode) {
  link(place(top_ / "etc/a"), top_ / "data/a");
  link(place(top_ / "etc/more"), "../data/more");
  EXPECT_FALSE(node_.has(top_ / "etc/a"));
  node_.write(top_ / "etc/a", "one");
  node_.write(top_ / "etc/more/b", "two");
  EXPECT_TRUE(node_.has(top_ / "etc/a"));
  EXPECT_EQ(text_in(place(top_ / "data/a")), "one");
  EXPECT_EQ(text_in(place(top_ / "data/more/b")), "two");
  EXPECT_FALSE(fs::exists(top_ / "data"));
}

TEST_F(OwnFiles, AFolderTakesThePlaceOfALinkAtAnyLevel) {
  const fs::path file = top_ / "etc/more/app.conf";
  node_.write(file, "old");
  for (fs::path directory = place(file).parent_path(); directory != top_;
       directory = directory.parent_path()) {
    link(directory, real_);
    node_.make();
    node_.write(file, directory.string());
    EXPECT_EQ(fs::canonical(place(file)), place(file));
    EXPECT_EQ(text_in(place(file)), directory);
  }
}

TEST_F(OwnFiles, ANamedPipeIsAnErrorAndNoWait) {
  ASSERT_EQ(mkfifo((own_ / "a").c_str(), 0600), 0);
  EXPECT_THROW(node_.write("a", "own"), CannotRun);
}

TEST_F(OwnFiles, ARemovalFollowsNoLink) {
  link(own_ / "inner", real_);
  remove_tree(own_);
  EXPECT_FALSE(fs::exists(own_));
  link(own_.parent_path(), real_);
  remove_tree(own_);
  EXPECT_TRUE(fs::is_symlink(own_.parent_path()));
}

TEST_F(OwnFiles, ALossOfPowerCutsNoFileThatTheMachineHasToo) {
  PageCache disk(node_);
  fs::create_hard_link(real_ / "app.conf", own_ / "a");
  disk.sync(own_);
  EXPECT_EQ(disk.lose_power(), R"(all 4 bytes of "a")");
  EXPECT_EQ(fs::file_size(own_ / "a"), 0);
}

TEST_F(OwnFiles, ALossOfPowerFollowsNoLink) {
  node_.write("a", "own");
  for (const fs::path& path : {fs::path(own_.string() + ".synced"), own_}) {
    PageCache disk(node_);
    std::ofstream(own_ / "unsynced") << "text";
    link(path, real_);
    EXPECT_NE(disk.lose_power(), "");
    EXPECT_EQ(text_in(own_ / "a"), "own");
    EXPECT_FALSE(fs::exists(own_ / "unsynced"));
  }
}

}  // namespace
}  // namespace hearsay::host
