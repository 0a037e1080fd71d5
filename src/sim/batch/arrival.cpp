#include "sim/batch/arrival.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace hearsay::batch {
namespace {

/// One pass of a radix sort, by the byte of the offset at `shift`.
void sort_by_byte(const std::vector<Arrival>& from, std::vector<Arrival>& to, unsigned shift) {
  std::array<std::uint32_t, 256> places = {};
  for (const Arrival arrival : from) ++places[arrival.offset() >> shift & 255];
  std::uint32_t index = 0;
  for (std::uint32_t& count : places) index += std::exchange(count, index);
  for (const Arrival arrival : from) to[places[arrival.offset() >> shift & 255]++] = arrival;
}

}  // namespace

void sort(std::vector<Arrival>& arrivals, std::vector<Arrival>& spare) {
  constexpr std::size_t kFew = 64;
  if (arrivals.size() < kFew) {
    std::ranges::sort(arrivals, {}, &Arrival::offset);
    return;
  }
  spare.resize(arrivals.size());
  sort_by_byte(arrivals, spare, 0);
  sort_by_byte(spare, arrivals, 8);
}

}  // namespace hearsay::batch
