#include "host/net/directory.hpp"

#include <gtest/gtest.h>

namespace hearsay::host::net {
namespace {

TEST(Directory, FindsAMachineByItsAddress) {
  const Directory address_book({"n0", "n1"});
  EXPECT_EQ(address_book.address(1, 80).text(), "127.0.1.2:80");
  EXPECT_EQ(address_book.machine_at(address_book.address(1, 80)), 1U);
  EXPECT_EQ(address_book.machine_at(Address::localhost()), std::nullopt);
  const Address free = Address::v4({127, 0, 1, 3});
  EXPECT_EQ(address_book.machine_at(free), std::nullopt);
  EXPECT_TRUE(address_book.is_for_machines(free)) << "it is nobody's localhost";
}

TEST(Directory, FitsFixedAndFreeAddressesIntoAFullSubnet) {
  constexpr std::uint32_t kNetwork = 10U << 24;
  const auto last_bytes = [&](int prefix) {
    Directory address_book({"a", "b", "c", "d", "e"}, Subnet{kNetwork, prefix, 1});
    address_book.fix_address(0, kNetwork + 2);
    address_book.fix_address(1, kNetwork + 4);
    std::vector<int> all;
    for (std::size_t machine = 0; machine < address_book.size(); ++machine) {
      all.push_back(address_book.address(machine).ip.back());
      EXPECT_EQ(address_book.machine_at(address_book.address(machine)), machine);
    }
    return all;
  };
  EXPECT_EQ(last_bytes(29), (std::vector{2, 4, 3, 5, 6}));
  EXPECT_EQ(last_bytes(24), (std::vector{2, 4, 6, 7, 8}));  // Saved failures rely on these.
}

TEST(Directory, FindsAMachineAtTheBeginningOfAText) {
  const Directory address_book({"n0", "n1"});
  for (const char* text : {"n1", "n1.dc1", "127.0.1.2", "127.0.1.2:7946"})
    EXPECT_EQ(address_book.machine_in(text), 1U) << text;
  for (const char* text : {"", "n10", "n1x", "127.0.1.20", "127.0.1.3", "an1"})
    EXPECT_EQ(address_book.machine_in(text), std::nullopt) << text;
}

}  // namespace
}  // namespace hearsay::host::net
