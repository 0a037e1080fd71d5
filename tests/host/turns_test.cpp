// The seed chooses which thread goes next, and where a node stops.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>
#include <vector>

#include "host/guard.hpp"
#include "host/node.hpp"
#include "host/temp_directory.hpp"
#include "tests/host/written.hpp"
#include "tests/support/needs.hpp"

namespace hearsay::host {
namespace {

/// The last lines of a program under several seeds. Each seed must give the same run twice.
std::set<std::string> last_lines_of(const std::string& command, std::uint64_t seeds) {
  std::set<std::string> all;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const std::vector<Line> lines = written_by(command, seed);
    EXPECT_EQ(lines, written_by(command, seed)) << "seed " << seed;
    all.insert(lines.empty() ? "" : lines.back().text);
  }
  return all;
}

TEST(Turns, ShowARaceUnderSomeSeeds) {
  const std::string race = python(R"(
import os, threading
values, start = [], threading.Barrier(2)
def add():
    start.wait()
    if not values:
        os.write(2, b' \n')
        values.append(1)
threads = [threading.Thread(target=add) for _ in range(2)]
for thread in threads: thread.start()
for thread in threads: thread.join()
print(len(values)))");
  EXPECT_THAT(last_lines_of(race, 16), ::testing::ElementsAre("1", "2"));
}

// Go before 1.22 seeds the order of a map with the processor's cycle counter. With one processor, a goroutine
// waits until the runtime's monitor thread takes the processor from a blocked read.
TEST(Turns, OfGoRepeatAndComeInTime) {
  HEARSAY_NEEDS("go");
  const TempDirectory directory;
  std::ofstream(directory.path() + "/it.go") << R"(package main
import ("fmt"; "os"; "time")
func main() {
	go os.Stdin.Read(make([]byte, 1))
	for i := 0; i < 5; i++ { time.Sleep(time.Second); fmt.Println("tick") }
	keys, order := map[int]bool{}, ""
	for i := 0; i < 30; i++ { keys[i] = true }
	for key := range keys { order += fmt.Sprint(key, " ") }
	fmt.Println(order)
})";
  const std::string build = "cd " + directory.path() + " && HOME=$PWD go build it.go";
  ASSERT_EQ(std::system(build.c_str()), 0);  // NOLINT(bugprone-command-processor)
  EXPECT_EQ(last_lines_of(directory.path() + "/it", 3).size(), 3);
  for (const std::string processors : {"", "GOMAXPROCS=1 "}) {
    const std::vector<Line> lines = written_by(processors + directory.path() + "/it");
    ASSERT_EQ(lines.size(), 6);
    EXPECT_NEAR(static_cast<double>(lines[4].at - lines[1].at), 3 * kSecond, 50 * kMillisecond) << processors;
  }
}

TEST(Turns, GiveProgramsAProcessIdFromTheSeed) { EXPECT_EQ(last_lines_of("echo $$; true", 3).size(), 3); }

TEST(Turns, MayEndRightAfterAWrite) {
  const TempDirectory directory;
  Node node({{"read line; echo first; echo answer; touch $NODE_DIR/stored"},
             directory.path(),
             directory.path() + "/log",
             RandomKey(1, "test")});
  node.start();
  node.stop_after([](std::string_view bytes) { return bytes == "answer\n"; });
  node.standard().give("request\n");
  node.run(1);
  EXPECT_TRUE(node.has_stopped());
  EXPECT_EQ(node.standard().untaken(), "first\nanswer\n");
  EXPECT_EQ(node.next(), kNever);
  EXPECT_FALSE(std::filesystem::exists(directory.path() + "/stored"));
}

TEST(Turns, EndWhenTheCallerGivesUp) {
  const TempDirectory directory;
  Node node(
      {{"while :; do :; done"}, directory.path(), directory.path() + "/log", RandomKey(1, "test"), 0, [] {
         return true;
       }});
  EXPECT_THROW(node.start(), Abandoned);
}

}  // namespace
}  // namespace hearsay::host
