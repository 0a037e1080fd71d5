// The limit: the least work that any simulation of gossip must do. For each message it draws a target, with
// the code that Hearsay uses for that, and checks whether the target already knows the version.

#include <array>
#include <numeric>
#include <stdexcept>

#include "base/bits.hpp"
#include "base/message_batch.hpp"
#include "tools/bench/exchange.hpp"
#include "tools/bench/process.hpp"
#include "tools/bench/sim/contestant.hpp"

namespace hearsay::bench::sim {
namespace {

constexpr std::uint32_t kFanout = 4;  // one block of the generator

BitSet every_third(std::uint32_t nodes) {
  BitSet bits(nodes);
  for (std::uint32_t node = 0; node < nodes; node += 3) bits.set(node);
  return bits;
}

MessageBatch full_batch() {
  std::array<NodeId, 256> from;
  std::iota(from.begin(), from.end(), NodeId{0});
  const std::array<Incarnation, 256> life = {};
  const std::array<Tick, 256> at = {};
  MessageBatch batch;
  batch.start(0, 1, 1, kFanout, from, life, at);
  return batch;
}

std::uint64_t count_known(MessageBatch& batch, const RandomKey& key, UniformBelow any_node,
                          const BitSet& known) {
  std::uint64_t count = 0;
  batch.draw(key);
  for (const std::uint32_t draw : batch.drawn()) {
    const NodeId to = any_node(draw);
    count += to != kDrawAgain && known.test(to);
  }
  return count;
}

}  // namespace

Sample run_limit(const Work& work) {
  const std::uint64_t messages = std::uint64_t{15} * work.nodes * work.seeds;
  const RandomKey key(1, "limit");
  const UniformBelow any_node(work.nodes);
  const BitSet known = every_third(work.nodes);
  MessageBatch batch = full_batch();
  std::uint64_t done = 0;
  std::uint64_t hits = 0;
  const double begin = cpu_seconds();
  for (; done < messages; done += batch.size()) hits += count_known(batch, key.with(done), any_node, known);
  const Sample sample = {done, cpu_seconds() - begin, peak_bytes()};
  if (hits == 0) throw std::runtime_error("no bit was found set");
  return sample;
}

}  // namespace hearsay::bench::sim
