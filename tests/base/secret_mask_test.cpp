#include "base/secret_mask.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>

namespace hearsay {
namespace {

using Scope = SecretMask::Scope;

std::string masked_by(const std::string& secret, std::string_view text, Scope scope = Scope::data) {
  return SecretMask(std::set{secret}).text(text, scope);
}

std::string json_masked_by(const std::string& secret, std::string_view json) {
  return SecretMask(std::set{secret}).json(json, Scope::data, [](std::string_view key) {
    return key != "kept";
  });
}

TEST(SecretMask, FindsEachEscapedForm) {
  for (const char* const form :
       {R"(<a"b\c'd/é 😀&)", R"(<a\"b\\c'd\/\u00e9 \ud83d\ude00&)", R"(\u003ca\\\"b\\\\c'd/é 😀\u0026)",
        R"(&lt;a&quot;b\c&apos;d/é 😀&amp;)", R"(<a""b\c'd/é 😀&)", R"(<a"b\c'\''d/é 😀&)",
        R"(\<a"b\\c'd/\xc3\xa9 😀\&)", "%3Ca%22b%5Cc%27d%2F%C3%A9+%F0%9F%98%80%26",
        "%3ca%22b%5cc&#39;d/%c3%a9%20&#x1F600;%26"})
    EXPECT_EQ(masked_by(R"(<a"b\c'd/é 😀&)", fmt::format("is {}.", form)), "is ***.") << form;
  EXPECT_EQ(masked_by("%25&amp;", "is %25&amp;."), "is ***.");
}

/// These are "mel0n42", "a:mel0n42" and "adm:mel0n42". A digit at an edge has bits of the neighbouring byte.
TEST(SecretMask, FindsBase64AtEachAlignment) {
  EXPECT_EQ(masked_by("mel0n42", "Basic bWVsMG40Mg=="), "Basic ***g==");
  EXPECT_EQ(masked_by("mel0n42", "Basic YTptZWwwbjQy"), "Basic YTp***");
  EXPECT_EQ(masked_by("mel0n42", "Basic YWRtOm1lbDBuNDI="), "Basic YWRtOm***I=");
  EXPECT_EQ(masked_by("ab?cd>", "YWI/Y2Q+ YWI_Y2Q-"), "*** ***");
}

TEST(SecretMask, FindsAShortSecretOnlyAsAWholeWordOrNumber) {
  EXPECT_EQ(masked_by("kill", R"(kill pthread_kill killed \nkill %20kill)"),
            R"(*** pthread_kill killed \n*** %20***)");
  EXPECT_EQ(masked_by("4711", "pin 4711, at 0.4711, id 147112"), "pin ***, at 0.4711, id 147112");
  EXPECT_EQ(masked_by("abc", "abc"), "abc");
}

TEST(SecretMask, FindsTheLargerPieceWhereverAPacketEnds) {
  for (const std::string secret : {"Zq8kLm3", "Zq8kLm3vXw", "Zq8kLm3vXw7"})
    for (std::size_t cut = 1; cut < secret.size(); ++cut) {
      const bool is_first = 2 * cut >= secret.size();
      EXPECT_EQ(masked_by(secret, is_first ? "=" + secret.substr(0, cut) : secret.substr(cut) + "="),
                is_first ? "=***" : "***=");
    }
}

TEST(SecretMask, FindsAWrappedOrTruncatedSecret_ButNotInAName) {
  EXPECT_EQ(masked_by("0123456789abcdefgh", "a 0123456789\n  abcdefgh, b 0123456…, c 0123456789abcd e"),
            "a ***\n  ***, b ***…, c *** e");
  EXPECT_EQ(masked_by("replicated", "no replica", Scope::name), "no replica");
}

TEST(SecretMask, MergesOverlappingSecrets) {
  EXPECT_EQ(SecretMask({"made-up-one", "one-made-two"}).text("is made-up-one-made-two."), "is ***.");
}

TEST(SecretMask, FindsEachLineOfALongKey) {
  const auto line = [](unsigned number) { return fmt::format("{:08x}+made/up", number * 2'654'435'761U); };
  std::string key;
  for (unsigned number = 0; number < 1'900; ++number) key += line(number) + "\r\n";
  const SecretMask mask(std::set{key});
  EXPECT_EQ(mask.text("has " + key), "has ***");
  for (const unsigned number : {0U, 950U, 1'899U}) EXPECT_EQ(mask.text("has " + line(number)), "has ***");
}

TEST(SecretMask, KeepsTheLengthOfAPacket) {
  EXPECT_EQ(SecretMask(std::set<std::string>{"mel0n42"}).bytes("\377mel0n42\1"), "\377*******\1");
}

TEST(SecretMask, KeepsJsonValid) {
  EXPECT_EQ(json_masked_by("4711", R"({"t_us":4711,"text":"a\n4711","kept":"4711","4711":["4711"]})"),
            R"({"t_us":4711,"text":"a\n***","kept":"4711","***":["***"]})");
  EXPECT_EQ(json_masked_by("u001b-word", R"(["\u001b-word"])"), R"(["***"])");
  EXPECT_EQ(json_masked_by(R"(made-up\)", R"(["made-up\\\"a"])"), R"(["***a"])");
}

TEST(SecretMask, LeavesOwnWordsAndFiguresInAReport) {
  EXPECT_EQ(masked_by("partition", "Partition, partition", Scope::report), "Partition, partition");
  EXPECT_EQ(masked_by("partition", "partition"), "***");
  EXPECT_EQ(masked_by("root", "a root: serve --password root TOKEN=root db://me:root@n0", Scope::report),
            "a root: serve --password *** TOKEN=*** db://me:***@n0");
  EXPECT_EQ(masked_by("1000", "1000 runs", Scope::report), "1000 runs");
  EXPECT_EQ(masked_by("node 1", "cut off node 1", Scope::report), "cut off node 1");
  EXPECT_EQ(masked_by("UTF-8", "encoding='UTF-8'", Scope::report), "encoding='UTF-8'");
  // These secrets are computed, since a literal would be a word of this executable.
  const std::string number = fmt::format("{0}{1}{0}", "471", "1");
  EXPECT_EQ(masked_by(number, fmt::format("1{0} {0}", number), Scope::report), "14711471 ***");
  const std::string word = fmt::format("{0}{1}{0}", "zu", "quok");
  EXPECT_EQ(masked_by(word, "is " + word, Scope::report), "is ***");
}

TEST(SecretMask, LeavesThePathOfAnExistingFileInAReport) {
  const std::string secret = fmt::format("{}{}", "elf/", "stat");  // A literal would be an own word.
  EXPECT_EQ(masked_by(secret, fmt::format("see /proc/s{0}us. or /proc/s{0}ue", secret), Scope::report),
            fmt::format("see /proc/s{}us. or /proc/s***ue", secret));
}

}  // namespace
}  // namespace hearsay
