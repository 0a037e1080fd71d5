// Envelopes and services, as Maelstrom's protocol has them.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "harness/maelstrom/protocol.hpp"
#include "harness/maelstrom/services.hpp"

namespace hearsay::harness {
namespace {

Json ask_to_write(int value) { return {{"type", "write"}, {"key", "k"}, {"value", value}}; }
Json ask_to_read() { return {{"type", "read"}, {"key", "k"}}; }

TEST(Envelopes, MayHaveAnyBody) {
  for (const std::string body : {"{}", "[1]", "7", "null", R"({"type": 3})"}) {
    const Envelope envelope = open_envelope(R"({"src": "n0", "dest": "n1", "body": )" + body + "}", 0, 2);
    EXPECT_FALSE(envelope.protocol_error) << body;
    EXPECT_EQ(envelope.to, Envelope::To::node);
  }
}

TEST(Envelopes, NameTheirMistakes) {
  const auto kind = [](const char* line) {
    return open_envelope(line, 0, 2).protocol_error.value_or(metrics::Finding{}).kind.name;
  };
  EXPECT_EQ(kind("hello"), "stray-output");
  EXPECT_EQ(kind(R"({"src": "n0", "dest": "n1"})"), "stray-output");
  EXPECT_EQ(kind(R"({"src": "n0", "dest": "n2", "body": {}})"), "unknown-destination");
  EXPECT_EQ(kind(R"({"src": "zz", "dest": "c12", "body": {}})"), "wrong-source");
}

TEST(Envelopes, GetOneId) {
  const Json wanted = parse(line_of("n0", "n1", {{"id", 1}}, 5));
  EXPECT_EQ(wanted["id"], 5);
  EXPECT_EQ(parse(with_id(R"( {"src": "n0", "dest": "n1", "body": {"id": 1}})", 5)), wanted);
  EXPECT_EQ(parse(with_id(R"({"src": "n0", "dest": "n1", "body": {"id": 1}, "id": 2})", 5)), wanted);
}

TEST(MaelstromServices, HaveTheirOwnStates) {
  Services services(1, 2);
  services.answer("lin-kv", 0, ask_to_write(7));
  EXPECT_EQ(services.answer("lin-kv", 1, ask_to_read())["value"], 7);
  EXPECT_EQ(services.answer("seq-kv", 0, ask_to_read())["code"], 20);
  EXPECT_EQ(services.answer("lww-kv", 0, ask_to_read())["code"], 20);
  EXPECT_EQ(services.answer("lin-tso", 0, {{"type", "ts"}, {"msg_id", 4}}),
            Json({{"type", "ts_ok"}, {"ts", 0}, {"in_reply_to", 4}}));
  EXPECT_EQ(services.answer("lin-tso", 1, {{"type", "ts"}})["ts"], 1);
  EXPECT_EQ(services.answer("lin-kv", 0, 7)["code"], 10);
}

TEST(MaelstromServices, CompareAndSet) {
  Services services(1, 1);
  Json cas = {{"type", "cas"}, {"key", "k"}, {"from", 1}, {"to", 2}};
  EXPECT_EQ(services.answer("lin-kv", 0, cas)["code"], 20);
  cas["create_if_not_exists"] = true;
  EXPECT_EQ(services.answer("lin-kv", 0, cas)["type"], "cas_ok");
  EXPECT_FALSE(services.suspicion(0));
  EXPECT_EQ(services.answer("lin-kv", 0, cas)["code"], 22);
  EXPECT_EQ(services.suspicion(0).value_or(metrics::Finding{}).kind.name, "cas-not-repeated");
}

TEST(MaelstromServices, SeqKvGivesOldValuesButNeverGoesBack) {
  int old = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Services services(seed, 3);
    for (int value = 1; value <= 100; ++value) services.answer("seq-kv", 0, ask_to_write(value));
    EXPECT_EQ(services.answer("seq-kv", 0, ask_to_read())["value"], 100);
    int last = services.answer("seq-kv", 1, ask_to_read())["value"];
    EXPECT_GT(last, 100 - 32);
    EXPECT_EQ(services.suspicion(1).has_value(), last < 100);
    old += last < 100 ? 1 : 0;
    for (int again = 0; again < 40; ++again) {
      const int next = services.answer("seq-kv", 1, ask_to_read())["value"];
      EXPECT_GE(next, std::exchange(last, next));
    }
    EXPECT_EQ(last, 100);
    services.answer("seq-kv", 2, {{"type", "write"}, {"key", "other"}, {"value", 1}});
    EXPECT_EQ(services.answer("seq-kv", 2, ask_to_read())["value"], 100)
        << "a write brings a node up to date";
  }
  EXPECT_GT(old, 15);
}

TEST(MaelstromServices, LwwKvAgreesInTheEnd) {
  Services services(1, 1);
  int old = 0;
  for (int value = 1; value <= 50; ++value) {
    services.answer("lww-kv", 0, ask_to_write(value));
    old += services.answer("lww-kv", 0, ask_to_read()).value("value", 0) < value ? 1 : 0;
  }
  EXPECT_GT(old, 5);
  for (int again = 0; again < 50; ++again) services.answer("lww-kv", 0, ask_to_read());
  for (int again = 0; again < 10; ++again)
    EXPECT_EQ(services.answer("lww-kv", 0, ask_to_read())["value"], 50);
}

}  // namespace
}  // namespace hearsay::harness
