// Each bad value of a parameter, or of a key that all faults have, gives an error with its place in the body.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <set>
#include <string>

#include "http_nodes/control/api.hpp"
#include "http_nodes/control/json_tree.hpp"
#include "scenario/toml.hpp"
#include "tests/control/fake_cluster.hpp"
#include "tests/support/bad_faults.hpp"
#include "tests/support/written.hpp"

namespace hearsay::control {
namespace {

/// A fault as JSON. Numbers that JSON cannot represent become null.
std::string posted(std::string_view kind, const testing::Lines& lines) {
  std::string text = "name = 'it'\nkind = '" + std::string(kind) + "'\n";
  for (const auto& [key, value] : lines) text.append(key).append(" = ").append(value).append("\n");
  return to_json(scenario::parse_toml(text, "it.toml")).dump();
}

class BadFault : public ::testing::Test {
 protected:
  Response post(const std::string& body) {
    return api_.answer({.method = "POST",
                        .path = "/faults",
                        .host = "127.0.0.1:9000",
                        .authorization = "Bearer secret",
                        .body = body});
  }

  void expect_told(const faults::Kind& kind, const std::string& key, const std::string& value) {
    const std::string body = posted(kind.known.declaration.name, testing::bad_lines(kind, key, value));
    const Response response = post(body);
    ASSERT_EQ(response.status, 400) << body;
    const nlohmann::json errors = nlohmann::json::parse(response.body)["errors"];
    EXPECT_EQ(errors.size(), 1U) << body << response.body;
    EXPECT_NE(errors[0]["what"], "") << body;
    EXPECT_NE(errors[0]["allowed"], "") << body;
    EXPECT_THAT(errors[0]["where"].get<std::string>(), ::testing::StartsWith("/" + key)) << body;
  }

  scenario::Scenario scenario_ = testing::written("cluster.nodes = 10");
  FakeCluster cluster_{10};
  Api api_{scenario_, testing::all_known(), "secret", cluster_};
};

// Checking all keys would stop the cluster for too long.
TEST_F(BadFault, WithVeryManyKeysIsNotLookedThrough) {
  std::string body = "{";
  for (int i = 0; i < 70'000; ++i) body += "\"k" + std::to_string(i) + "\":1,";
  const Response response = post(body + "\"name\":\"a\"}");
  EXPECT_EQ(response.status, 400);
  EXPECT_THAT(response.body, ::testing::HasSubstr("has over 5000 keys"));
}

TEST_F(BadFault, KindsAreTakenWithWhatTheyNeed) {
  for (const auto& [kind, lines] : testing::needed_lines()) {
    const std::set<std::string_view> of_programs = {"hold", "upgrade", "action", "join", "power-off",
                                                    "stop", "settle",  "dns",    "stall", "disk", "idle-timeout", "slice", "stray-connection"};
    EXPECT_EQ(post(posted(kind, lines)).status, of_programs.contains(kind) ? 400 : 201) << kind;
    api_.answer({.method = "DELETE",
                 .path = "/faults/it",
                 .host = "127.0.0.1:9000",
                 .authorization = "Bearer secret"});
  }
}

TEST_F(BadFault, IsToldForEveryParameterOfEveryKind) {
  testing::each_bad_parameter([this](const auto&... what) { expect_told(what...); });
  EXPECT_EQ(cluster_.replaced, 0);
}

TEST_F(BadFault, IsToldForTheKeysThatAllHave) {
  testing::each_bad_common([this](const auto&... what) { expect_told(what...); });
  EXPECT_EQ(cluster_.replaced, 0);
}

}  // namespace
}  // namespace hearsay::control
