// A masked file lacks its secrets in each spelling, and is still valid in its format.

#include "report/masking.hpp"

#include <gtest/gtest.h>

#include <string>

namespace hearsay::report {
namespace {

std::string masked_by(const std::string& secret, std::string_view format, const std::string& text) {
  return masked_file(format, text, scenario::SecretMask({secret}));
}

TEST(MaskedFile, LacksASecretInEachSpelling) {
  for (const char* const spelling :
       {R"(<a"b\c'd/é 😀&)", R"(<a\"b\\c'd\/\u00e9 \ud83d\ude00&)", R"(\u003ca\\\"b\\\\c'd/é 😀\u0026)",
        R"(&lt;a&quot;b\c&apos;d/é 😀&amp;)", R"(<a""b\c'd/é 😀&)", R"(<a"b\c'\''d/é 😀&)",
        R"(\<a"b\\c'd/\xc3\xa9 😀\&)", "%3Ca%22b%5Cc%27d%2F%C3%A9+%F0%9F%98%80%26"})
    EXPECT_EQ(masked_by(R"(<a"b\c'd/é 😀&)", "log", std::string("is ") + spelling + '.'), "is ***.")
        << spelling;
  EXPECT_EQ(masked_by("%25&amp;", "log", "is %25&amp;."), "is ***.");
}

TEST(MaskedFile, LacksThePiecesOfALongSecret_AndSecretsThatOverlap) {
  const std::string secret = "Zk3mQ9xTb7LwP2vR";
  EXPECT_EQ(masked_by(secret, "jsonl", R"(["a Zk3mQ9xT","b7LwP2vR b","Zk3mQ9…"])"),
            R"(["a ***","*** b","***…"])");
  EXPECT_EQ(scenario::SecretMask({"made-up-one", "one-made-two"}).text("is made-up-one-made-two."),
            "is ***.");
}

TEST(MaskedFile, LacksATokenInAUrlThatEndsLikeAScenario) {
  EXPECT_EQ(masked_by("Zk3mQ9xTb7", "md", "get https://host/Zk3mQ9xTb7/peers.yaml"),
            "get https://host/\\*\\*\\*/peers.yaml");
}

TEST(MaskedFile, LacksANameInAnyScript_IfItHasNineLetters) {
  EXPECT_EQ(scenario::SecretMask({"Секретный", "Пароль"}).name("Секретный Пароль"), "*** Пароль");
}

TEST(MaskedFile, KeepsItsNumbers) {
  EXPECT_EQ(masked_by("4711", "json", R"({"t_us":4711,"text":"pin 4711, at 0.4711, id 147112"})"),
            R"({"t_us":4711,"text":"pin ***, at 0.4711, id 147112"})");
  EXPECT_EQ(masked_by("4711", "svg", R"(<text x="4711">pin 4711</text>)"),
            R"(<text x="4711">pin ***</text>)");
  EXPECT_EQ(masked_by("471147114", "csv", "471147114,\"a,\"\"471147114\"\r\n"),
            "471147114,\"a,\"\"***\"\r\n");
}

TEST(MaskedFile, KeepsWhatProgramsReadBack) {
  const std::string kept = R"({"kill":1,"kind":"kill","counts":{"fault kill":1},"signature":"stuck: kill",)"
                           R"("scenario":"kind = \"kill\"","repeat":"hearsay run kill.toml",)";
  EXPECT_EQ(masked_by("kill", "json", kept + R"("new":["kill"],"body":{"kind":"kill"}})"),
            kept + R"("new":["***"],"body":{"kind":"***"}})");
  EXPECT_EQ(masked_by("secret", "toml", "a = '<secret:A>'"), "a = '<secret:A>'");
  EXPECT_EQ(masked_by("made-up-4711", "json", R"({"assertion made-up-4711":1})"), R"({"assertion ***":1})");
}

TEST(MaskedFile, KeepsEscapesAndMarkupWhole) {
  EXPECT_EQ(masked_by("u001b-word", "json", R"(["\u001b-word\nu001b-word"])"), R"(["\u001b-word\n***"])");
  EXPECT_EQ(masked_by("quot", "junit", R"(<quot message="&quot;quot&quot;">&lt;quot</quot>)"),
            R"(<quot message="&quot;***&quot;">&lt;***</quot>)");
  EXPECT_EQ(masked_by("root", "html", "<style>a > b, :root {}</style><a href=\"root\">root</a>"),
            "<style>a > b, :root {}</style><a href=\"root\">***</a>");
  EXPECT_EQ(masked_by("a_b1", "md", "a\\_b1\n```\nrun a_b1.toml a_b1\n```\na\\_b1\n"),
            "\\*\\*\\*\n```\nrun a_b1.toml ***\n```\n\\*\\*\\*\n");
}

}  // namespace
}  // namespace hearsay::report
