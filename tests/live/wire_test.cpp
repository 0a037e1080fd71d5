#include "gossip/wire/body.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <set>
#include <string>
#include <vector>

namespace hearsay::http_nodes {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(Wire, APlainNumberTellsThatVersion) {
  for (const char* body : {"7", " 7\n", "\t007\r\n"}) {
    const std::optional<wire::Body> said = wire::read_body(body);
    ASSERT_TRUE(said) << body;
    EXPECT_EQ(said->only, 7);
    EXPECT_THAT(said->carries, ElementsAre(wire::Range{7, 7}));
  }
  EXPECT_EQ(wire::read_body("9223372036854775807")->only, kMaxVersion);
}

TEST(Wire, JsonListsVersionsAndRanges) {
  const std::optional<wire::Body> said =
      wire::read_body(R"( {"tells": [7, [9, 12]], "holds": [[1, 6]], "wants": [8]} )");
  ASSERT_TRUE(said);
  EXPECT_EQ(said->only, std::nullopt);
  EXPECT_THAT(said->carries, ElementsAre(wire::Range{7, 7}, wire::Range{9, 12}));
  EXPECT_THAT(said->holds, ElementsAre(wire::Range{1, 6}));
  EXPECT_THAT(said->wants, ElementsAre(wire::Range{8, 8}));
}

TEST(Wire, AListMayBeLeftOut) {
  const std::optional<wire::Body> said = wire::read_body(R"({"holds": [3]})");
  ASSERT_TRUE(said);
  EXPECT_THAT(said->carries, IsEmpty());
  EXPECT_THAT(said->wants, IsEmpty());
  EXPECT_TRUE(wire::read_body("{}"));
}

TEST(Wire, EveryVersionUpToTheLargestIsOne) {
  const std::optional<wire::Body> said = wire::read_body(R"({"tells": [[1, 9223372036854775807]]})");
  ASSERT_TRUE(said);
  EXPECT_THAT(said->carries, ElementsAre(wire::Range{1, kMaxVersion}));
}

class WrongBody : public ::testing::TestWithParam<std::string> {};

TEST_P(WrongBody, IsNoMessage) { EXPECT_FALSE(wire::read_body(GetParam())); }

INSTANTIATE_TEST_SUITE_P(Numbers, WrongBody,
                         ::testing::Values("", " ", "0", "-1", "+1", "1.0", "1e3", "0x10", "7 8", "seven",
                                           "9223372036854775808", std::string("7\0", 2)));

INSTANTIATE_TEST_SUITE_P(Json, WrongBody,
                         ::testing::Values("[7]", "null", "true", "\"7\"", R"({"tells": [7])",
                                           R"({"tells": [7]} {})", R"({"tells": 7})", R"({"tells": null})",
                                           R"({"tells": [0]})", R"({"tells": [-1]})", R"({"tells": [7.0]})",
                                           R"({"tells": ["7"]})", R"({"tells": [true]})",
                                           R"({"tells": [9223372036854775808]})",
                                           R"({"tells": [18446744073709551616]})"));

INSTANTIATE_TEST_SUITE_P(Ranges, WrongBody,
                         ::testing::Values(R"({"tells": [[]]})", R"({"tells": [[7]]})",
                                           R"({"tells": [[7, 8, 9]]})", R"({"tells": [[9, 7]]})",
                                           R"({"tells": [[0, 7]]})", R"({"tells": [[[7, 8], 9]]})"));

INSTANTIATE_TEST_SUITE_P(UnknownKeys, WrongBody,
                         ::testing::Values(R"({"tell": [7]})", R"({"tells": [7], "more": []})",
                                           R"({"Tells": [7]})", R"({"": []})"));

/// A recursive parser would overflow its stack here.
TEST(Wire, DeepJsonIsRefused) {
  constexpr std::size_t kDeep = 500'000;
  EXPECT_FALSE(wire::read_body(std::string(kDeep, '[')));
  EXPECT_FALSE(wire::read_body(R"({"tells": )" + std::string(kDeep, '[') + std::string(kDeep, ']') + "}"));
}

/// The version at an index. Versions need not be in order.
Version version_at(VersionIndex slot) { return slot % 2 == 0 ? Version{slot} + 1 : kMaxVersion - slot; }

Versions set_of(const std::set<VersionIndex>& slots) {
  Versions versions;
  for (const VersionIndex slot : slots) versions.add(slot);
  return versions;
}

std::set<Version> versions_in(const std::vector<wire::Range>& ranges) {
  std::set<Version> versions;
  for (const wire::Range& range : ranges)
    for (Version version = range.first; version <= range.last; ++version) versions.insert(version);
  return versions;
}

std::set<Version> versions_of(const std::set<VersionIndex>& slots) {
  std::set<Version> versions;
  for (const VersionIndex slot : slots) versions.insert(version_at(slot));
  return versions;
}

RC_GTEST_PROP(Wire, WhatIsWrittenIsRead, ()) {
  const auto some = rc::gen::container<std::set<VersionIndex>>(rc::gen::inRange<VersionIndex>(0, 300));
  const auto tells = *some;
  const auto holds = *some;
  const auto wants = *some;
  const protocol::Payload payload = {
      .carries = set_of(tells), .holds = set_of(holds), .wants = set_of(wants)};
  const auto contents = [](VersionIndex slot) { return wire::VersionContents{version_at(slot)}; };
  const std::string body = wire::body_of(payload, contents);
  const std::optional<wire::Body> said = wire::read_body(body);
  RC_ASSERT(said.has_value());
  RC_ASSERT(versions_in(said->carries) == versions_of(tells));
  RC_ASSERT(versions_in(said->holds) == versions_of(holds));
  RC_ASSERT(versions_in(said->wants) == versions_of(wants));
}

TEST(Wire, WritesARowOfVersionsAsARange) {
  const auto next = [](VersionIndex slot) { return wire::VersionContents{Version{slot} + 1}; };
  EXPECT_EQ(wire::body_of({.carries = set_of({4, 6, 7}), .holds = set_of({0, 1, 2, 3})}, next),
            R"({"tells":[5,7,8],"holds":[[1,4]]})");
  EXPECT_EQ(wire::body_of({}, next), "{}");
}

// An outside client brought version 1005 early. So the initiator later skips this number.
TEST(Wire, LooksUpOnlyTheFirstVersionOfARow) {
  Versions all;
  for (VersionIndex slot = 0; slot < 2'000; ++slot) all.add(slot);
  int lookups = 0;
  const auto contents = [&](VersionIndex slot) {
    ++lookups;
    if (slot == 1'000) return wire::VersionContents{1'005};
    if (slot < 1'000) return wire::VersionContents{Version{slot} + 1, nullptr, 1'000 - slot};
    if (slot < 1'005) return wire::VersionContents{Version{slot}, nullptr, 1'005 - slot};
    return wire::VersionContents{Version{slot} + 1, nullptr, 2'000 - slot};
  };
  EXPECT_EQ(wire::body_of({.holds = all - Versions(7)}, contents), R"({"holds":[[1,7],[9,2000]]})");
  EXPECT_EQ(lookups, 5);
}

TEST(Wire, AVersionIsToldWithWhatItCarries) {
  const Write write = {.stamp = {1'200'000, 3, 6}, .entries = {{"old"}, {"timeout", "5 \"s\""}}};
  const auto contents = [&](VersionIndex slot) {
    return wire::VersionContents{Version{slot} + 1, slot == 5 ? &write : nullptr};
  };
  const protocol::Payload payload = {.carries = set_of({3, 4, 5, 6}), .wants = set_of({5})};
  const std::string body = wire::body_of(payload, contents);
  EXPECT_EQ(
      body,
      R"({"tells":[4,5,{"version":6,"time":1200000,"count":3,"entries":{"old":null,"timeout":"5 \"s\""}},7],)"
      R"("wants":[6]})");
  const std::optional<wire::Body> said = wire::read_body(body);
  ASSERT_TRUE(said.has_value());
  ASSERT_EQ(said->writes.size(), 1U);
  EXPECT_EQ(said->writes[0].stamp, write.stamp);
  EXPECT_TRUE(said->writes[0].entries == write.entries);
  EXPECT_EQ(versions_in(said->carries), (std::set<Version>{4, 5, 7}));
}

TEST(Wire, EntriesThatAreNoneAreRefused) {
  for (const char* told :
       {R"({"version":6,"time":1,"count":0,"entries":{}})", R"({"version":6,"time":1,"count":0})",
        R"({"version":0,"time":1,"count":0,"entries":{"a":"b"}})",
        R"({"version":6,"time":-1,"count":0,"entries":{"a":"b"}})",
        R"({"version":6,"time":1,"count":4294967296,"entries":{"a":"b"}})",
        R"({"version":6,"time":1,"count":0,"entries":{"a":7}})",
        R"({"version":6,"time":1,"count":0,"entries":{"":"b"}})",
        R"({"version":6,"time":1,"count":0,"more":1,"entries":{"a":"b"}})"}) {
    EXPECT_FALSE(wire::read_body(fmt::format(R"({{"tells":[{}]}})", told))) << told;
    EXPECT_FALSE(wire::read_body(fmt::format(R"({{"holds":[{}]}})", told))) << told;
  }
}

}  // namespace
}  // namespace hearsay::http_nodes
