// Random numbers come from the seed.

#include "host/syscalls/random.hpp"

#include <algorithm>
#include <vector>

#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

Answer on_getrandom(Call& call) {
  return Answer::give(static_cast<std::int64_t>(draw_into(call.process, call.argument(0), call.argument(1))));
}

}  // namespace

std::uint64_t draw_into(Process& process, std::uint64_t address, std::uint64_t most) {
  const std::uint64_t size = std::min<std::uint64_t>(most, 1 << 20);
  std::vector<Block> blocks(size / sizeof(Block) + 1);
  for (Block& block : blocks) block = process.draw();
  process.write(address, blocks.data(), size);
  return size;
}

Family random_calls() { return {{HEARSAY_CALL(getrandom), on_getrandom}}; }

}  // namespace hearsay::host
