#include "scenario/secret_references.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "scenario/keys.hpp"
#include "scenario/load.hpp"
#include "scenario/secrets.hpp"
#include "scenario/toml.hpp"
#include "scenario/written.hpp"

namespace hearsay::scenario {
namespace {

void forget_references(Node& node) {
  if (auto* const text = std::get_if<Text>(&node.value)) text->concealed.clear();
  if (auto* const array = std::get_if<Array>(&node.value)) std::ranges::for_each(*array, forget_references);
  if (auto* const table = std::get_if<Table>(&node.value))
    for (Member& each : table->members) forget_references(each.node);
}

std::string with_plain_secrets(Table tree) {
  forget_references(tree.find("nodes")->node);
  return to_toml(tree);
}

TEST(SecretReferences, AreSavedInThePlaceOfSecrets_AndReadBackWhereTheSourceExists) {
  const std::filesystem::path directory = ::testing::TempDir() + fmt::format("hearsay-secrets-{}", getpid());
  std::filesystem::create_directory(directory);
  std::ofstream(directory / ".env") << "MY_TOKEN=\"it's{4711}\"\nMY_WORD=word-4712\nMY_FLAGS=--password "
                                       "flag-4713\nMY_LEVEL=debug\nMY_SALT=x\n";
  std::ofstream(directory / "own.env")
      << "MY_URL=db://me:url-4714@host\nMY_PASSWORD_PROD=built-4715-${MY_SALT}\n";
  std::ofstream(directory / "compose.yaml") << R"(
services:
  app:
    image: app
    command: serve --requirepass ${MY_WORD} ${MY_FLAGS} --log ${MY_LEVEL}
    env_file: own.env
    environment: [MY_TOKEN]
    healthcheck: { test: [CMD, ping, "${MY_TOKEN}"] }
)";
  const Table loaded = load(directory / "compose.yaml").tree;
  const std::string saved = to_toml(loaded);
  for (const char* const part : {"{4711", "'4711", "word-4712", "flag-4713", "url-4714", "built-4715"}) {
    EXPECT_THAT(with_plain_secrets(loaded), ::testing::HasSubstr(part));
    EXPECT_THAT(saved + ::testing::PrintToString(keys_of(loaded)),
                ::testing::Not(::testing::HasSubstr(part)));
  }
  EXPECT_THAT(saved, ::testing::HasSubstr("\"debug\""));
  Table again = parse_toml(saved, "saved.toml");
  reveal_secrets(again);
  EXPECT_EQ(to_toml(again), saved);
  EXPECT_EQ(with_plain_secrets(again), with_plain_secrets(loaded));

  std::filesystem::remove_all(directory);
  again = parse_toml(saved, "saved.toml");
  EXPECT_THAT(reveal_secrets(again).at(0).what, ::testing::HasSubstr("MY_FLAGS"));
  EXPECT_EQ(to_toml(again), saved);
}

TEST(SecretReferences, AMaskedSignatureStillNamesItsBug) {
  EXPECT_TRUE(is_masked_form("forbidden-line: (bad) word ***", "forbidden-line: (bad) word swordfish"));
  EXPECT_FALSE(is_masked_form("forbidden-line: (bad) word ***", "forbidden-line: (bad) word in a file"));
  EXPECT_FALSE(is_masked_form("crash", "crash: SIGSEGV"));
}

}  // namespace
}  // namespace hearsay::scenario
