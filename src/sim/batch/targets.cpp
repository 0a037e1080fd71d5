#include "sim/batch/targets.hpp"

#include "base/wide.hpp"

namespace hearsay::batch {
namespace {

HEARSAY_WIDE void compare(std::size_t count, const NodeId* a, const NodeId* b, std::uint32_t* clashes) {
  for (std::size_t i = 0; i < count; ++i) clashes[i] |= static_cast<std::uint32_t>(a[i] == b[i]);
}

}  // namespace

// The batch is ordered in columns: the first message of every sender, then the second message of every
// sender, and so on. Most senders get distinct receivers at the first draw, and only the others need the
// slower `PeerSelector::choose`. With a small fanout, comparing each pair of columns finds those senders.
// With a large one, all senders take the slow path.
void BatchPeerSelector::address(MessageBatch& batch, std::size_t senders) {
  constexpr std::size_t kFewColumns = 8;
  batch.draw(peers_.key());
  const std::size_t size = batch.size();
  const bool few = size <= kFewColumns * senders;
  clashes_.assign(size, few ? 0 : 1);
  any_node_.map(size, batch.drawn().data(), batch.to().data(), clashes_.data());
  for (std::size_t column = senders; few && column < size; column += senders) {
    const NodeId* const to = batch.to().data() + column;
    for (std::size_t other = 0; other < column; other += senders)
      compare(senders, to, batch.to().data() + other, clashes_.data());
    for (std::size_t i = 0; i < senders; ++i) clashes_[i] |= clashes_[column + i];
  }
  for (std::size_t sender = 0; sender < senders; ++sender)
    if (clashes_[sender] != 0) peers_.choose(batch, sender, senders);
}

}  // namespace hearsay::batch
