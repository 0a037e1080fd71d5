#include "scenario/secrets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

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

TEST(Secrets, AreNoSwitchesOrModes) {
  EXPECT_THAT(secrets_in("serve --auth=optional --client-auth ldap --partition-key=region"),
              ::testing::IsEmpty());
}

TEST(Secrets, AreAllPassedVariablesExceptPlainValues) {
  for (const char* value : {"Zq81xkT0aa77bQ", "sesame", "48213977", "/no/such/file"})
    EXPECT_TRUE(is_passed_secret("CLUSTER_PSK", value)) << value;
  for (const char* value : {"8080", "true", "500ms", "/proc"})
    EXPECT_FALSE(is_passed_secret("LIMIT", value)) << value;
  EXPECT_TRUE(is_passed_secret("DB_PASSWORD", "8080"));
  EXPECT_FALSE(is_passed_secret("PATH", std::getenv("PATH")));
}

TEST(Secrets, OfAVariableAreOnlyItsCredentials) {
  EXPECT_THAT(secrets_in_variable("CLUSTER_PSK", "Zq81xkT0aa77bQ"), ::testing::IsEmpty());
  EXPECT_THAT(secrets_in_variable("TOKEN_BUCKET", "fast"), ::testing::IsEmpty());
  EXPECT_THAT(secrets_in_variable("API_TOKEN", "fast"), ::testing::ElementsAre("fast"));
}

}  // namespace
}  // namespace hearsay::scenario
