#include "harness/cluster.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "harness/event_log.hpp"

namespace hearsay::harness {
namespace {

// The program prints its clock each second. For ten seconds, the clock runs at double speed, then at half
// speed.
TEST(Machines, SeeTheirSkewedClocks) {
  const std::string program = R"(
import time
start = round(time.monotonic() * 1000)
while True:
    time.sleep(1)
    print(round(time.monotonic() * 1000) - start, flush=True))";
  Cluster nodes({}, 1, {.randomness = RandomKey(1, "test")});
  nodes.set_command(0, "python3 -c '" + program + "'");
  nodes.start(0);
  struct Clock final : Cluster::Listener {
    void wrote(NodeId, std::string&& line) override {
      const Tick shown = std::stoll(line);
      EXPECT_LE(std::abs(shown - std::exchange(last, shown) - 1000), 2) << "the clock never jumps";
      ++lines;
    }
    Tick last = 0;
    int lines = 0;
  } clock;
  const auto lines_until = [&](Tick end) {
    while (nodes.now() < end) {
      nodes.wait(end);
      nodes.run(clock);
    }
    return std::exchange(clock.lines, 0);
  };
  EXPECT_EQ(lines_until(10'500 * kMillisecond), 10);
  nodes.faults().skew(0, 2, nodes.now());
  EXPECT_EQ(lines_until(20'500 * kMillisecond), 20);
  nodes.faults().skew(0, .25, nodes.now());
  EXPECT_EQ(lines_until(40'500 * kMillisecond), 10);
  nodes.faults().unskew(0, .25, nodes.now());
  nodes.faults().unskew(0, 2, nodes.now());
  EXPECT_EQ(lines_until(50'500 * kMillisecond), 10);
}

// A client's write is acknowledged at once. The page forgets what happens to a version before its publish.
TEST(EventLog, TellsThePublishOfAVersionFirst) {
  using metrics::Event;
  struct Kinds final : metrics::EventSink {
    void happened(const Event& event) override { all.push_back(event.kind); }
    std::vector<Event::Kind> all;
  } sink;
  EventLog events(&sink);
  events.add({.at = 5, .kind = Event::Kind::learn, .version = 1});
  events.add({.at = 5, .kind = Event::Kind::publish, .version = 1});
  events.flush();
  EXPECT_EQ(sink.all, (std::vector{Event::Kind::publish, Event::Kind::learn}));
}

}  // namespace
}  // namespace hearsay::harness
