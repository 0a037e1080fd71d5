#include "programs/processes.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "programs/event_log.hpp"

namespace hearsay::programs {
namespace {

// The program prints its clock each second. For ten seconds, the clock runs at double speed, then at half
// speed.
TEST(Processes, SeeTheirSkewedClocks) {
  const std::string program = R"(
import time
start = round(time.monotonic() * 1000)
while True:
    time.sleep(1)
    print(round(time.monotonic() * 1000) - start, flush=True))";
  Processes nodes({.command = "python3 -c '" + program + "'"}, 1, Key(1, "test"));
  nodes.start(0);
  Tick last = 0;
  const auto lines_until = [&](Tick end) {
    int lines = 0;
    const auto hear = [&](NodeId, const std::string& line) {
      const Tick shown = std::stoll(line);
      EXPECT_LE(std::abs(shown - std::exchange(last, shown) - 1000), 2) << "the clock never jumps";
      ++lines;
    };
    while (nodes.now() < end) {
      nodes.wait(end - nodes.now());
      nodes.run(hear, [](NodeId, const std::string&) {});
    }
    return lines;
  };
  EXPECT_EQ(lines_until(10'500 * kMillisecond), 10);
  nodes.skew(0, 2);
  EXPECT_EQ(lines_until(20'500 * kMillisecond), 20);
  nodes.skew(0, .25);
  EXPECT_EQ(lines_until(40'500 * kMillisecond), 10);
  nodes.unskew(0, .25);
  nodes.unskew(0, 2);
  EXPECT_EQ(lines_until(50'500 * kMillisecond), 10);
}

// A client's write is acknowledged at once. The page forgets what happens to a version before its publish.
TEST(EventLog, TellsThePublishOfAVersionFirst) {
  using measure::Event;
  struct Kinds final : measure::EventSink {
    void happened(const Event& event) override { all.push_back(event.kind); }
    void reached(Tick) override {}
    std::vector<Event::Kind> all;
  } sink;
  EventLog events(&sink);
  events.add({.at = 5, .kind = Event::Kind::learn, .version = 1});
  events.add({.at = 5, .kind = Event::Kind::publish, .version = 1});
  events.tell();
  EXPECT_EQ(sink.all, (std::vector{Event::Kind::publish, Event::Kind::learn}));
}

}  // namespace
}  // namespace hearsay::programs
