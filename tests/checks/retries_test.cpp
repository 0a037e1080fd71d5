#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

TEST(EndlessRetries, AreToldFromHeartbeatsAndAntiEntropy) {
  const auto warnings = [](int retries) {
    Written run;
    run.add(history::PhaseChange{0, history::Phase::wait, 10 * kSecond});
    const auto send = [&](NodeId from, const nlohmann::json& body) {
      run.add(history::Message{.at = 9 * kSecond,
                               .from = from,
                               .to = 1 - from,
                               .what = history::Message::Type::sent,
                               .body = &body});
    };
    for (int round = 0; round < 100; ++round) {
      send(0, {{"type", "state"}, {"all", {1, 2, 3}}});
      send(0, {{"type", "beat"}, {"round", round}});
    }
    for (int id = 0; id < retries; ++id) send(1, {{"type", "tell"}, {"value", id % 20}, {"msg_id", id}});
    return run.end().findings_of(kWarning);
  };
  EXPECT_TRUE(warnings(0).empty());
  EXPECT_THAT(warnings(60).at(0).text,
              ::testing::HasSubstr("node 1 still sends node 0 the same 20 messages"));
}

}  // namespace
}  // namespace hearsay::checks
