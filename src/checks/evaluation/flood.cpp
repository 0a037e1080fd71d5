#include "checks/evaluation/flood.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <variant>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

constexpr std::int64_t kSecondsOfWindow = history::FaultFreeReference::kWindow / kSecond;
constexpr std::uint64_t kHuge = 50'000;

}  // namespace

bool is_flood(const metrics::Finding& finding) { return finding.kind.name == kFlood.name; }

void FloodMeter::observe(const history::HistoryEvent& record) {
  const auto* packet = std::get_if<history::Message>(&record);
  if (packet == nullptr || packet->what != history::Message::Type::delivered) return;
  if (!history_.has_begun()) {
    usual_ = ++before_begin_ * kSecondsOfWindow /
             static_cast<std::uint64_t>(std::max(packet->at / kSecond, kSecondsOfWindow));
    return;
  }
  const auto second = static_cast<std::size_t>(packet->at / kSecond);
  arrivals_.resize(std::max(arrivals_.size(), second + 1));
  ++arrivals_[second];
  ++arrivals_since_poll_;
}

bool FloodMeter::is_obvious_flood(Tick now) {
  constexpr std::uint64_t kPollInterval = 2'000;
  constexpr std::uint64_t kFast = 1'000;  // Packets per second.
  constexpr std::int64_t kLong = 30;      // In seconds.
  if (arrivals_since_poll_ < kPollInterval) return false;
  arrivals_since_poll_ = 0;
  std::uint64_t arrived = arrivals_in(now / kSecond);
  std::int64_t seconds = 1;
  for (; arrivals_in(now / kSecond - seconds) >= kFast; ++seconds)
    arrived += arrivals_in(now / kSecond - seconds);
  return arrived >= kHuge && (seconds > kLong || messages_.in_flight >= kHuge) && last_flood(usual_, now);
}

std::uint64_t FloodMeter::arrivals_in(std::int64_t second) const {
  return second >= 0 && second < std::ssize(arrivals_) ? arrivals_[static_cast<std::size_t>(second)] : 0;
}

/// Returns the packets delivered in the window of `kSecondsOfWindow` that ends with `second`.
std::uint64_t FloodMeter::arrivals_up_to(std::int64_t second) const {
  std::uint64_t sum = 0;
  for (std::int64_t age = 0; age < kSecondsOfWindow; ++age) sum += arrivals_in(second - age);
  return sum;
}

/// Returns the last second of the latest window with a flood. `usual` is the normal number of packets in a
/// window.
///
/// Some bursts are legitimate. A cluster may catch up on all writes together, so that each write crosses each
/// link and gets a response. So a flood must exceed the normal traffic by more than two packets for each
/// write and link. The transfer of a snapshot is a burst, too. So a flood must also be huge, be multiplying,
/// or have lasted for five seconds.
///
/// A fault may interrupt a flood. So an earlier window also counts if the nodes are busy again, and most
/// packets of the run arrived in busy seconds.
std::optional<std::int64_t> FloodMeter::last_flood(std::uint64_t usual, Tick now) const {
  constexpr std::uint64_t kMinPackets = 2'000;
  // Traffic is multiplying if this many packets have arrived, and as many are in flight.
  constexpr std::uint64_t kMultiplying = 10'000;
  constexpr std::uint64_t kTimesOfUsual = 30;
  const std::uint64_t links = std::uint64_t{history_.nodes()} * history_.nodes();
  const std::uint64_t max = std::max(kMinPackets, kTimesOfUsual * usual);
  const auto is_busy = [max](std::uint64_t in_second) { return in_second > max / kSecondsOfWindow; };
  std::array<std::uint64_t, 2> packets = {};  // The packets in idle seconds, and those in busy seconds.
  for (const std::uint64_t each : arrivals_) packets.at(is_busy(each) ? 1 : 0) += each;
  const bool continues = is_busy(arrivals_in(now / kSecond)) || is_busy(arrivals_in(now / kSecond - 1));
  const std::int64_t first = continues && packets[1] > packets[0] ? 0 : now / kSecond;
  for (std::int64_t second = now / kSecond; second >= first; --second) {
    const std::uint64_t arrived = arrivals_up_to(second);
    bool lasts = true;
    for (std::int64_t age = 1; age <= kSecondsOfWindow / 2; ++age)
      lasts &= is_busy(arrivals_in(second - age));
    const bool multiplies = std::min(arrived, messages_.in_flight) >= kMultiplying;
    if (arrived > max + 2 * links * history_.observed_versions().versions() &&
        (lasts || multiplies || arrived >= kHuge))
      return second;
  }
  return {};
}

std::optional<metrics::Finding> FloodMeter::flood_compared_with(const history::FaultFreeReference& fault_free,
                                                                Tick now) const {
  const std::optional<std::int64_t> second = last_flood(fault_free.packets, now);
  if (!second) return {};
  const Tick end = std::min(now, (*second + 1) * kSecond);
  return metrics::Finding{
      .text = fmt::format("the nodes flood each other: {} arrived in the {} before {}. Without faults, they "
                          "send {} in such a time",
                          format_count(arrivals_up_to(*second), "packet"),
                          format_time(history::FaultFreeReference::kWindow), format_time(end),
                          fault_free.packets == 0 ? "none" : fmt::format("at most {}", fault_free.packets)),
      .kind = {kFlood.name, kEndlessExchange.should},
      .at = now,
      .scope = {{metrics::Symptom::crash}}};
}

}  // namespace hearsay::checks
