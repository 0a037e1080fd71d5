#include "checks/flood.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "base/shown.hpp"
#include "checks/flaws.hpp"

namespace hearsay::checks {

bool is_flood(const metrics::Finding& finding) { return finding.flaw.kind == kFlood.kind; }

void FloodMeter::observe(const history::Record& record) {
  if (const auto* packet = std::get_if<history::Message>(&record);
      packet != nullptr && packet->what == history::Message::What::delivered && history_.has_begun()) {
    arrivals_.push_back(packet->at);
    while (arrivals_.front() <= packet->at - history::Calm::kWindow) arrivals_.pop_front();
  }
}

std::uint64_t FloodMeter::arrivals_after(Tick at) const {
  return static_cast<std::uint64_t>(arrivals_.end() - std::ranges::upper_bound(arrivals_, at));
}

/// A cluster may catch up on all writes at once. Each of them may then pass each link, and get an answer. A
/// snapshot is a burst, too. So a flood must be huge, or have gone on in each of the last seconds.
bool FloodMeter::exceeds(std::uint64_t usual, Tick now) const {
  constexpr std::uint64_t kLeastPackets = 2'000;
  constexpr std::uint64_t kHuge = 50'000;
  constexpr std::uint64_t kTimesOfUsual = 30;
  constexpr Duration kWindow = history::Calm::kWindow;
  const std::uint64_t links = std::uint64_t{history_.nodes()} * history_.nodes();
  const std::uint64_t most = std::max(kLeastPackets, kTimesOfUsual * usual);
  const std::uint64_t arrived = arrivals_after(now - kWindow);
  if (arrived <= most + 2 * links * history_.holdings().versions()) return false;
  bool lasts = true;
  for (Tick end = now; end > now - kWindow / 2; end -= kSecond)
    lasts &= arrivals_after(end - kSecond) - arrivals_after(end) > most / (kWindow / kSecond);
  return lasts || arrived >= kHuge;
}

std::optional<metrics::Finding> FloodMeter::flood_beside(const history::Calm& calm, Tick now) const {
  if (!exceeds(calm.packets, now)) return {};
  metrics::Finding flood = {
      .text =
          fmt::format("the nodes flood each other: {} arrived in the {} before {}, when the run had spent "
                      "its budget of steps. Without faults, they send {} in such a time",
                      shown_count(arrivals_after(now - history::Calm::kWindow), "packet"),
                      shown_time(history::Calm::kWindow), shown_time(now),
                      calm.packets == 0 ? "none" : fmt::format("at most {}", calm.packets)),
      .flaw = {kFlood.kind, kEndlessExchange.should},
      .at = now,
      .scope = {{metrics::Symptom::crash}}};
  flood.set_former_signature(kEndlessExchange.kind);
  return flood;
}

}  // namespace hearsay::checks
