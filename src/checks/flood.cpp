#include "checks/flood.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {

bool is_flood(const metrics::Finding& finding) { return finding.kind.name == kFlood.name; }

void FloodMeter::observe(const history::HistoryEvent& record) {
  if (const auto* packet = std::get_if<history::Message>(&record);
      packet != nullptr && packet->what == history::Message::Type::delivered && history_.has_begun()) {
    arrivals_.push_back(packet->at);
    while (arrivals_.front() <= packet->at - history::FaultFreeReference::kWindow) arrivals_.pop_front();
  }
}

std::uint64_t FloodMeter::arrivals_after(Tick at) const {
  return static_cast<std::uint64_t>(arrivals_.end() - std::ranges::upper_bound(arrivals_, at));
}

/// A cluster may catch up on all writes at once. Each of them may then pass each link, and get an answer. A
/// snapshot is a burst, too. So a flood must be huge, or have gone on in each of the last seconds.
bool FloodMeter::exceeds(std::uint64_t usual, Tick now) const {
  constexpr std::uint64_t kMinPackets = 2'000;
  constexpr std::uint64_t kHuge = 50'000;
  constexpr std::uint64_t kTimesOfUsual = 30;
  constexpr Duration kWindow = history::FaultFreeReference::kWindow;
  const std::uint64_t links = std::uint64_t{history_.nodes()} * history_.nodes();
  const std::uint64_t max = std::max(kMinPackets, kTimesOfUsual * usual);
  const std::uint64_t arrived = arrivals_after(now - kWindow);
  if (arrived <= max + 2 * links * history_.observed_versions().versions()) return false;
  bool lasts = true;
  for (Tick end = now; end > now - kWindow / 2; end -= kSecond)
    lasts &= arrivals_after(end - kSecond) - arrivals_after(end) > max / (kWindow / kSecond);
  return lasts || arrived >= kHuge;
}

std::optional<metrics::Finding> FloodMeter::flood_beside(const history::FaultFreeReference& fault_free,
                                                         Tick now) const {
  if (!exceeds(fault_free.packets, now)) return {};
  metrics::Finding flood = {
      .text =
          fmt::format("the nodes flood each other: {} arrived in the {} before {}, when the run had spent "
                      "its budget of steps. Without faults, they send {} in such a time",
                      format_count(arrivals_after(now - history::FaultFreeReference::kWindow), "packet"),
                      format_time(history::FaultFreeReference::kWindow), format_time(now),
                      fault_free.packets == 0 ? "none" : fmt::format("at most {}", fault_free.packets)),
      .kind = {kFlood.name, kEndlessExchange.should},
      .at = now,
      .scope = {{metrics::Symptom::crash}}};
  flood.set_former_signature(kEndlessExchange.name);
  return flood;
}

}  // namespace hearsay::checks
