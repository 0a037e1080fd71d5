// Handles `getrandom` with bytes that are derived from the seed.

#include "host/syscalls/random.hpp"

#include <algorithm>
#include <vector>

#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

SyscallResult on_getrandom(Syscall& call) {
  return SyscallResult::give(
      static_cast<std::int64_t>(draw_into(call.process, call.argument(0), call.argument(1))));
}

}  // namespace

std::uint64_t draw_into(Process& process, std::uint64_t address, std::uint64_t max) {
  constexpr std::uint64_t kMax = 32 << 20;  // The limit of Linux before 5.18.
  const std::uint64_t size = std::min(max, kMax);
  std::vector<RandomBlock> blocks(size / sizeof(RandomBlock) + 1);
  for (RandomBlock& block : blocks) block = process.draw();
  process.write(address, blocks.data(), size);
  return size;
}

SyscallFamily random_calls() { return {{HEARSAY_CALL(getrandom), on_getrandom}}; }

}  // namespace hearsay::host
