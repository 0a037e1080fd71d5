// A store that many threads use at once.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <atomic>
#include <thread>
#include <vector>

#include "tests/store/filled.hpp"

namespace hearsay::store {
namespace {

class StoreAtOnce : public InAFolder {};

TEST_F(StoreAtOnce, IsFilledAndReadByAnyThread) {
  constexpr std::size_t kRows = 32;
  SweepPlan plan = three_rows();
  plan.rows.clear();
  for (std::size_t row = 0; row < kRows; ++row) plan.rows.push_back(fanout(fmt::to_string(row)));
  Store store(path(), plan);
  std::atomic<std::size_t> next = 0;
  const auto use = [&] {
    for (std::size_t row = next++; row < kRows; row = next++) {
      EXPECT_FALSE(store.has(row));
      store.keep(row, all_kinds(row));
      EXPECT_TRUE(store.has(row));
      EXPECT_EQ(loaded(store, row).outcome.seed, row);
      EXPECT_GT(store.finished(), 0U);
    }
  };
  {
    std::vector<std::jthread> threads;
    for (int i = 0; i < 4; ++i) threads.emplace_back(use);
  }
  EXPECT_EQ(store.finished(), kRows);
  EXPECT_EQ(Store(path()).finished(), kRows);
}

}  // namespace
}  // namespace hearsay::store
