#include <gtest/gtest.h>

#include "host/net/stack.hpp"

namespace hearsay::host::net {
namespace {

// An idle server with one thread would otherwise count as deadlocked if a run ends while a client connects.
TEST(UnreadInput, HasNoConnectionOfAClient) {
  const Directory address_book({"n0"});
  Stack stack(0, address_book, false);
  const auto listener = stack.open(Protocol::tcp);
  ASSERT_EQ(listener->bind(address_book.address(0, 8000)), 0);
  ASSERT_EQ(listener->listen(5), 0);

  const auto client = stack.open(Protocol::tcp, false, true);
  client->connect(address_book.address(0, 8000));
  ASSERT_TRUE(listener->has_waiting());
  EXPECT_FALSE(stack.has_unread_input());

  const auto program = stack.open(Protocol::tcp);
  program->connect(address_book.address(0, 8000));
  EXPECT_TRUE(stack.has_unread_input());
}

}  // namespace
}  // namespace hearsay::host::net
