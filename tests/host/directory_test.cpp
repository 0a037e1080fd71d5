#include "host/net/directory.hpp"

#include <gtest/gtest.h>

namespace hearsay::host::net {
namespace {

TEST(Directory, FindsAMachineByItsAddress) {
  const Directory directory({"n0", "n1"});
  EXPECT_EQ(directory.address(1, 80).text(), "127.0.1.2:80");
  EXPECT_EQ(directory.machine_at(directory.address(1, 80)), 1U);
  EXPECT_EQ(directory.machine_at(Address::localhost()), std::nullopt);
  const Address free = Address::v4({127, 0, 1, 3});
  EXPECT_EQ(directory.machine_at(free), std::nullopt);
  EXPECT_TRUE(directory.is_for_machines(free)) << "it is nobody's localhost";
}

TEST(Directory, FindsAMachineAtTheBeginningOfAText) {
  const Directory directory({"n0", "n1"});
  for (const char* text : {"n1", "n1.dc1", "127.0.1.2", "127.0.1.2:7946"})
    EXPECT_EQ(directory.machine_in(text), 1U) << text;
  for (const char* text : {"", "n10", "n1x", "127.0.1.20", "127.0.1.3", "an1"})
    EXPECT_EQ(directory.machine_in(text), std::nullopt) << text;
}

}  // namespace
}  // namespace hearsay::host::net
