#include "metrics/event_digest.hpp"

#include <gtest/gtest.h>

#include <functional>
#include <set>
#include <string>
#include <vector>

namespace hearsay::metrics {
namespace {

std::string digest_of(const std::vector<Event>& events) {
  EventDigest digest;
  for (const Event& event : events) digest.happened(event);
  return to_string(digest.digest());
}

TEST(EventDigest, TheOrderInWhichEventsAreToldDoesNotMatter) {
  const Event learn = {.at = 5, .kind = Event::Kind::learn, .version = 1, .to = 3};
  const Event publish = {.at = 5, .kind = Event::Kind::publish, .version = 2};
  EXPECT_EQ(digest_of({learn, publish}), digest_of({publish, learn}));
  EXPECT_NE(digest_of({learn, publish}), digest_of({learn}));
  EXPECT_NE(digest_of({learn, learn}), digest_of({learn}));
}

// So two runs with the same digest have the same trace, in every detail.
TEST(EventDigest, EveryPartOfAnEventChangesIt) {
  const std::vector<std::function<void(Event&)>> changes = {
      [](Event&) {},
      [](Event& e) { e.at = 1; },
      [](Event& e) { e.kind = Event::Kind::learn; },
      [](Event& e) { e.version = 1; },
      [](Event& e) { e.version = Version{1} << 32; },
      [](Event& e) { e.more = {1}; },
      [](Event& e) {
        e.more = {1, 2};
      },
      [](Event& e) { e.from = 1; },
      [](Event& e) { e.incarnation = 1; },
      [](Event& e) { e.round = 1; },
      [](Event& e) { e.index = 1; },
      [](Event& e) { e.to = 1; },
      [](Event& e) { e.fault = 1; },
      [](Event& e) { e.duration = 1; },
      [](Event& e) { e.copy = 1; },
      [](Event& e) { e.marks = 1; },
      [](Event& e) { e.left = 1; },
  };
  std::set<std::string> digests;
  for (const auto& change : changes) {
    Event event;
    change(event);
    digests.insert(digest_of({event}));
  }
  EXPECT_EQ(digests.size(), changes.size());
}

}  // namespace
}  // namespace hearsay::metrics
