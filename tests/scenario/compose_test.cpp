#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "scenario/compose/compose.hpp"
#include "scenario/compose/project.hpp"
#include "scenario/compose/variables.hpp"
#include "scenario/compose/yaml.hpp"
#include "scenario/toml.hpp"

namespace hearsay::scenario::compose {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;
using ::testing::ThrowsMessage;

std::optional<std::string> set_or_empty(const std::string& name) {
  return name == "SET"     ? std::optional<std::string>("x")
         : name == "EMPTY" ? std::optional<std::string>("")
                           : std::nullopt;
}

TEST(Compose, VariablesHaveAllFormsOfTheSpecification) {
  std::set<std::string> unset;
  EXPECT_EQ(interpolated("$SET ${SET}y $$SET ${EMPTY:-a} [${EMPTY-a}] ${NONE:-${SET:+b}} [$NONE] 5$",
                         set_or_empty, {}, unset),
            "x xy $SET a [] b [] 5$");
  EXPECT_THAT(unset, ElementsAre("NONE"));
  EXPECT_THAT([&] { interpolated("${NONE:?say it}", set_or_empty, {}, unset); },
              ThrowsMessage<InputError>(HasSubstr("say it")));
}

TEST(Compose, AFileOfVariablesHasQuotesAndComments) {
  EXPECT_THAT(variables_in("# note\r\nexport A=1 # one\r\nB='$A'\nC=\"$A\\n$SET\"\nSET\nNONE\n", ".env",
                           set_or_empty),
              ElementsAre(Pair("A", "1"), Pair("B", "$A"), Pair("C", "1\nx"), Pair("SET", "x")));
}

TEST(Compose, ACommandIsSplitWithoutAShell) {
  EXPECT_THAT(words_of(R"(sh  -c "a; b" c\ d '' $X)", {}), ElementsAre("sh", "-c", "a; b", "c d", "", "$X"));
}

TEST(Compose, ABracketOrAQuoteMayCloseBelowItsKey_AndTheProjectHasItsVariable) {
  const Project project(
      "name: shop\nservices:\n  a:\n    command: [\n      $COMPOSE_PROJECT_NAME\n    ]\n    user: \"x\n    "
      "\"\n",
      "none/it.yaml", {});
  EXPECT_EQ(project["services"]["a"]["command"].items.at(0).text, "shop");
  EXPECT_EQ(project["services"]["a"]["user"].text, "x ");
}

TEST(Compose, ServicesThatShareNoNetworkAreRefused_UnlessOneIsLeftOut) {
  const auto read = [](const std::string& keys_of_web, const std::string& services = "") {
    const std::string yaml = "services:\n  web: { image: it, " + keys_of_web + R"( }
  a: { image: it, networks: [default, front] }
  b: { image: it }
  c: { image: it }
networks: { front: {}, default: { name: back }, same: { name: back } })";
    description_of({yaml, "none/it.yaml", {}}, parse_toml(services, "it.toml"));
  };
  EXPECT_THAT([&] { read("networks: [front]"); },
              ThrowsMessage<InputError>(::testing::AllOf(HasSubstr(R"("web" shares no network with b, c.)"),
                                                         HasSubstr("services.web = false"))));
  EXPECT_THAT([&] { read("network_mode: bridge"); },
              ThrowsMessage<InputError>(HasSubstr("shares no network with a, b, c.")));
  EXPECT_NO_THROW(read("networks: [front]", "web = false"));
  EXPECT_NO_THROW(read("networks: [front, default]"));
  EXPECT_NO_THROW(read("networks: [same]"));
}

TEST(Compose, OwnKeysWinOverMergedOnes) {
  const Yaml yaml =
      parse_yaml("a: &a { x: 1, y: 1 }\nb: &b { y: 2, z: 2 }\nc: { x: 3, <<: [*a, *b] }\n", "it.yaml");
  EXPECT_EQ(yaml["c"]["x"].text + yaml["c"]["y"].text + yaml["c"]["z"].text, "312");
}

TEST(Compose, YamlThatExpandsWithoutEndIsRefused) {
  std::string text = "a0: &a0 [x, x]\n";
  for (int level = 1; level < 50; ++level)
    text += fmt::format("a{0}: &a{0} [*a{1}, *a{1}]\n", level, level - 1);
  EXPECT_THAT([&] { parse_yaml(text, "it.yaml"); }, ThrowsMessage<InputError>(HasSubstr("too large")));
  EXPECT_THAT([] { parse_yaml("a: 1\nb: [\n", "it.yaml"); },
              ThrowsMessage<InputError>(HasSubstr("not valid YAML")));
}

}  // namespace
}  // namespace hearsay::scenario::compose
