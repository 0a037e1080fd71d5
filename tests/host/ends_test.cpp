// Crashes and hangs, and their stacks.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <string>
#include <vector>

#include "host/errors.hpp"
#include "host/node.hpp"
#include "host/temp_directory.hpp"
#include "tests/host/machines.hpp"
#include "tests/host/written.hpp"
#include "tests/support/needs.hpp"

namespace hearsay::host {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

struct TracedEnd {
  bool hangs = false;
  std::string stack = {};  // a line for each frame
};

TracedEnd traced_end_of(const std::string& command, Duration hangs_after = 20 * kSecond) {
  const TempDirectory directory;
  net::Directory address_book({"n0"});
  net::Stack network(0, address_book, false);
  Node node({.command = {command},
             .directory = directory.path(),
             .log = "",
             .randomness = RandomKey(1, "test"),
             .network = &network,
             .hangs_after = hangs_after});
  node.trace();
  TracedEnd end;
  try {
    for (node.start(); node.next() != kNever;) node.run(node.next());
  } catch (const NeverPauses&) {
    end.hangs = true;
  }
  for (const Frame& frame : node.take_stack(end.hangs)) end.stack += frame.text() + '\n';
  return end;
}

class ACrash : public ::testing::TestWithParam<const char*> {};

TEST_P(ACrash, HasTheStackOfItsCause) {
  const TracedEnd end = traced_end_of(std::string(HEARSAY_HOST_ENDS " ") + GetParam());
  EXPECT_FALSE(end.hangs);
  EXPECT_THAT(end.stack, HasSubstr("culprit"));
  EXPECT_THAT(end.stack, Not(HasSubstr("harmless()")));
  if (std::string(GetParam()).starts_with("handler")) {
    EXPECT_THAT(end.stack, ::testing::StartsWith("(anonymous namespace)::fault()"));
  }
}

INSTANTIATE_TEST_SUITE_P(All, ACrash,
                         ::testing::Values("aborts_later", "faults_later", "raises_later",
                                           "faults_after_a_child", "handler_returns", "handler_raises",
                                           "handler_signals_its_process", "handler_aborts", "handler_exits"),
                         [](const auto& tested) { return tested.param; });

TEST(AnExit, HasNoStackOfAFaultThatWasSurvived) {
  EXPECT_EQ(traced_end_of(HEARSAY_HOST_ENDS " exits_later").stack, "");
}

TEST(AnExit, ByAPanicOfGoHasTheStackOfItsFault) {
  HEARSAY_NEEDS("go");
  const TempDirectory directory;
  std::ofstream(directory.path() + "/it.go")
      << "package main\nvar nowhere *int\nfunc main() { *nowhere = 1 }";
  const std::string build = "cd " + directory.path() + " && HOME=$PWD go build it.go";
  ASSERT_EQ(std::system(build.c_str()), 0);  // NOLINT(bugprone-command-processor)
  EXPECT_THAT(traced_end_of(directory.path() + "/it").stack, ::testing::StartsWith("main.main"));
}

class ALoop : public ::testing::TestWithParam<const char*> {};

TEST_P(ALoop, HangsAndHasItsStack) {
  const TracedEnd end = traced_end_of(std::string(HEARSAY_HOST_ENDS " ") + GetParam(), 100 * kMillisecond);
  EXPECT_TRUE(end.hangs);
  EXPECT_THAT(end.stack, HasSubstr("culprit"));
  EXPECT_THAT(end.stack, Not(HasSubstr("harmless()")));
}

INSTANTIATE_TEST_SUITE_P(All, ALoop,
                         ::testing::Values("computes", "polls", "fails_to_accept", "crawls", "logs"),
                         [](const auto& tested) { return tested.param; });

TEST(MuchWork, IsNoHangIfItIsOutputThatEnds) {
  const auto writing = [](int mebibytes) {
    return python(fmt::format("import os\nfor _ in range({}): os.write(1, bytes(1 << 20))", mebibytes));
  };
  EXPECT_FALSE(traced_end_of(writing(100)).hangs);
  EXPECT_THAT([&] { traced_end_of(writing(200)); },
              ::testing::ThrowsMessage<NotVirtual>(HasSubstr("writes more than 128 MiB")));
}

TEST(MuchWork, IsNoHangIfItLetsTimePass) {
  const std::string polls =
      python("import os, time\nend = time.time() + 0.1\nwhile time.time() < end: os.getpid()");
  EXPECT_FALSE(traced_end_of(polls, 200 * kMillisecond).hangs);
}

TEST(MuchWork, IsNoHangIfHangsAfterAllowsIt) {
  const std::string calls = python("import os\nfor _ in range(1_010_000): os.getpid()");
  EXPECT_FALSE(traced_end_of(calls, kMinute).hangs);
}

}  // namespace
}  // namespace hearsay::host
