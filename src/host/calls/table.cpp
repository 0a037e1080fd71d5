#include "host/calls/table.hpp"

#include <algorithm>
#include <array>
#include <atomic>

#include "base/check.hpp"

namespace hearsay::host {
namespace {

constexpr std::size_t kCallNumbers = 512;

std::array<std::atomic<std::uint64_t>, kCallNumbers> call_counts;

}  // namespace

const std::vector<TrappedCall>& trapped_calls() {
// Declares the function of a family, and calls it.
#define ROW(name)                 \
  [] {                            \
    extern Family name##_calls(); \
    return name##_calls();        \
  }()
  static const std::vector<TrappedCall> table = [] {
    std::vector<TrappedCall> all;
    for (const Family& family : {ROW(time), ROW(timer), ROW(futex), ROW(file), ROW(stream), ROW(poll),
                                 ROW(socket), ROW(thread), ROW(signal), ROW(identity), ROW(random)})
      all.insert(all.end(), family.begin(), family.end());
    std::ranges::sort(all, {}, &TrappedCall::number);
    return all;
  }();
#undef ROW
  return table;
}

const TrappedCall& trapped_call(int number) {
  const auto found = std::ranges::lower_bound(trapped_calls(), number, {}, &TrappedCall::number);
  HEARSAY_CHECK(found != trapped_calls().end() && found->number == number, "a trapped call has a handler");
  return *found;
}

void count_call(int number) {
  call_counts.at(static_cast<std::size_t>(number)).fetch_add(1, std::memory_order_relaxed);
}

std::uint64_t count_of_call(int number) { return call_counts.at(static_cast<std::size_t>(number)); }

}  // namespace hearsay::host
