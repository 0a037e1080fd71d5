// The host against Linux: one program of small cases prints the same lines on both.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdio>
#include <filesystem>
#include <random>
#include <string>

#include "host/guard.hpp"
#include "tests/host/machines.hpp"
#include "tests/host/written.hpp"
#include "tests/support/needs.hpp"

namespace hearsay::host {
namespace {

/// What a shell command prints, and "failed" if its exit code is not 0.
std::string printed_by(const std::string& command) {
  FILE* output =
      popen((command + " 2>&1 || echo failed").c_str(), "r");  // NOLINT(bugprone-command-processor)
  if (output == nullptr) return "failed";
  std::string text;
  for (std::array<char, 4096> bytes; std::fgets(bytes.data(), bytes.size(), output) != nullptr;)
    text += bytes.data();
  pclose(output);
  return text;
}

class Cases : public ::testing::TestWithParam<const char*> {};

TEST_P(Cases, PrintTheSameAsOnLinux) {
  const std::string command = std::string(HEARSAY_HOST_CASES) + " " + GetParam();
  const TempDirectory directory;
  const std::string on_linux = printed_by("NODE_DIR=" + directory.path() + " " + command);
  ASSERT_THAT(on_linux, ::testing::EndsWith("the end\n"));
  for (const std::uint64_t seed : {1, 2, 3, 4, 5}) {
    std::string in_virtual_time;
    for (const Line& line : written_by(command, seed)) in_virtual_time += line.text + '\n';
    EXPECT_EQ(in_virtual_time, on_linux) << "seed " << seed;
  }
}

INSTANTIATE_TEST_SUITE_P(All, Cases,
                         ::testing::Values("clocks", "interrupted_waits", "signals", "timers", "futexes",
                                           "files", "sockets", "full_queues", "processes"),
                         [](const auto& tested) { return tested.param; });

TEST(Sockets, PrintTheSameAsOnLinux) {
  const bool has_ipv6 = std::filesystem::exists("/proc/net/if_inet6");
  const std::string command = std::string("python3 -S -B " HEARSAY_HOST_SOCKETS) + (has_ipv6 ? " ipv6" : "");
  const std::string on_linux = printed_by(command);
  ASSERT_THAT(on_linux, ::testing::EndsWith("the end\n"));
  for (const unsigned seed : {0U, 1U}) {
    const bool has_links = seed != 0;
    Machines machines(1, has_links);
    machines.passes = [random = std::minstd_rand(seed)](const net::Packet& packet) mutable {
      return packet.protocol == net::Protocol::udp || packet.rst || random() % 20 != 0;
    };
    machines.start(0, command);
    machines.run();
    EXPECT_EQ(machines.text(), on_linux) << (has_links ? "over links that lose packets" : "on localhost");
  }
}

TEST(Sockets, WaitForAFullQueueAsOnLinux) {
  const TempDirectory directory;
  const std::string command = HEARSAY_HOST_CASES " full_queues";
  Machines machines(1);
  machines.start(0, command);
  machines.run();
  EXPECT_EQ(machines.text(), printed_by("NODE_DIR=" + directory.path() + " " + command));
}

/// Runs other tests of this program again, under the limits of `confined`.
void expect_to_pass_in(const std::string& place, const std::string& tests, int count) {
  const std::string self = std::filesystem::read_symlink("/proc/self/exe");
  const std::string printed =
      printed_by("env -u GTEST_TOTAL_SHARDS -u GTEST_SHARD_INDEX " HEARSAY_HOST_CONFINED " " + place + " " +
                 self + " --gtest_filter='" + tests + "'");
  EXPECT_THAT(printed, ::testing::EndsWith("[  PASSED  ] " + std::to_string(count) + " tests.\n"));
}

TEST(Confined, VirtualTimeWorksInDockerWithoutRoot) {
  HEARSAY_NEEDS("go");
  HEARSAY_NEEDS("node");
  HEARSAY_NEEDS("ruby");
  expect_to_pass_in("docker",
                    "All/Cases.*:VirtualTime.GivesTheSameRun*:VirtualTime.RunsNodeJs:VirtualTime.RunsRuby:"
                    "Turns.OfGo*:Sockets.*:OnANetwork.*",
                    26);
}

TEST(Confined, VirtualTimeWorksOnAnOlderKernel) {
  expect_to_pass_in(
      "5.15", "All/Cases.*/clocks:All/Cases.*/files:All/Cases.*/sockets:VirtualTime.GivesTheSameRun*", 4);
}

}  // namespace
}  // namespace hearsay::host
