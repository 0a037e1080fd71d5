#include "http_nodes/decoder.hpp"

#include <gtest/gtest.h>

#include <string>

#include "tests/live/running.hpp"

namespace hearsay::http_nodes {
namespace {

class DecoderTest : public ::testing::Test {
 protected:
  /// Decodes a body, and encodes what the node has understood.
  std::string understood(const std::string& body, Sender sender = Sender::peer) {
    const auto payload = decoder_.decode(wire::read_response(body).value(), sender, 0);
    return payload ? engine_.encode_body(*payload) : "refused";
  }

  scenario::Scenario scenario_ = idle_scenario("cluster.nodes = 3");
  engine::Observer observer_;
  engine::Engine engine_{scenario_, {.has_sockets = true}, observer_};
  BodyDecoder decoder_{engine_};
};

TEST_F(DecoderTest, FindsTheKnownVersionsInAnyRanges) {
  understood(R"({"tells":[[20,25],[3,8],9223372036854775807,9,1]})");
  EXPECT_EQ(understood(R"({"holds":[[7,22],[5,9],2],"wants":[[25,9223372036854775807]]})"),
            R"({"holds":[[5,9],[20,22]],"wants":[25,9223372036854775807]})");
  EXPECT_EQ(understood("Server 1 (port 80) already saw 21"), R"({"holds":[21]})");
}

TEST_F(DecoderTest, OnlyAPeerMayTellAllVersionsAtOnce) {
  understood(R"({"tells":[[1,10000]]})");
  EXPECT_EQ(understood(R"({"tells":[[1,10001]]})", Sender::external), "refused");
  EXPECT_EQ(understood(R"({"tells":[[1,10001]]})"), R"({"tells":[[1,10001]]})");
  EXPECT_EQ(understood(R"({"tells":[[1,900000]]})"), "refused");
}

TEST_F(DecoderTest, AnAlteredValueIsOneForeignVersionThatTheNodeServes) {
  const auto write = [](const std::string& value) {
    return R"({"tells":[{"version":7,"time":5,"count":0,"entries":{"a":")" + value + R"("}}]})";
  };
  for (const std::string value : {"old", "new", "new", "old"})
    EXPECT_EQ(understood(write(value)), write(value));
  EXPECT_EQ(engine_.commit_counter().count_opened(), 2U);
  for (const VersionIndex slot : {1U, 0U}) {
    engine_.receive_external(0, 2, {.carries = Versions(slot)});
    EXPECT_EQ(engine_.commit_counter().state().value("a", 2, engine_.commit_counter().holds_function()),
              "new");
  }
}

}  // namespace
}  // namespace hearsay::http_nodes
