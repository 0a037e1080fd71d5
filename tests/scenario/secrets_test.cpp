#include "scenario/secrets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hearsay::scenario {
namespace {

TEST(Secrets, AreTheValuesOfNamesThatSuggestOne) {
  EXPECT_THAT(
      secrets_in("serve --encrypt=/Ab+c9Zz== --token a&b-1234 --key-file=/etc/key --auth --peer n1 "
                 "redis://me:hunter22@n0\n# Without auth nodes trust each other.\nrequirepass sesame"),
      ::testing::UnorderedElementsAre("/Ab+c9Zz==", "a&b-1234", "hunter22", "sesame"));
}

TEST(Secrets, IncludeThePasswordAfterAUser) {
  EXPECT_THAT(secrets_in("curl -u me:hunter22 --proxy-user='you:sesame' --user redis:redis"),
              ::testing::UnorderedElementsAre("hunter22", "sesame"));
}

TEST(Secrets, MayShowInANameAlone) {
  for (const char* name : {"API_TOKEN", "SECRET_OF_PEERS"}) EXPECT_TRUE(may_name_a_secret(name)) << name;
  for (const char* name : {"FANOUT", "TOKEN_FILE"}) EXPECT_FALSE(may_name_a_secret(name)) << name;
}

TEST(Secrets, LoseTheLargerPieceWhereverAPacketEnds) {
  for (const std::string secret : {"Zq8kLm3", "Zq8kLm3vXw", "Zq8kLm3vXw7"})
    for (std::size_t cut = 1; cut < secret.size(); ++cut) {
      const bool is_first = 2 * cut >= secret.size();
      EXPECT_EQ(without_secrets(is_first ? "=" + secret.substr(0, cut) : secret.substr(cut) + "=", {secret}),
                is_first ? "=***" : "***=");
    }
}

TEST(Secrets, AreMaskedAlsoIfWrappedOrCutButNotInsideOfAWord) {
  EXPECT_EQ(without_secrets("a 0123456789\n  abcdefgh, b 0123456789abcd…, kill pthread_kill",
                            {"0123456789abcdefgh", "kill"}),
            "a ***, b ***…, *** pthread_kill");
}

}  // namespace
}  // namespace hearsay::scenario
