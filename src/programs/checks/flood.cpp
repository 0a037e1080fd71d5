#include "programs/checks/flood.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "base/shown.hpp"
#include "programs/checks/flaws.hpp"

namespace hearsay::checks {

bool is_flood(const measure::Finding& finding) { return finding.flaw.kind == kFlood.kind; }

void FloodMeter::observe(const history::Record& record) {
  if (const auto* packet = std::get_if<history::Message>(&record);
      packet != nullptr && packet->what == history::Message::What::delivered && history_.has_begun()) {
    arrivals_.push_back(packet->at);
    while (arrivals_.front() <= packet->at - history::Calm::kWindow) arrivals_.pop_front();
  }
}

/// A cluster may catch up on all writes at once. Each of them may then pass each link, and get an answer.
bool FloodMeter::exceeds(std::uint64_t usual) const {
  constexpr std::uint64_t kLeastPackets = 2'000;
  constexpr std::uint64_t kTimesOfUsual = 30;
  const std::uint64_t links = std::uint64_t{history_.nodes()} * history_.nodes();
  return arrivals_.size() >
         std::max(kLeastPackets, kTimesOfUsual * usual) + 2 * links * history_.holdings().versions();
}

std::optional<measure::Finding> FloodMeter::flood_beside(const history::Calm& calm) const {
  if (!exceeds(calm.packets)) return {};
  measure::Finding flood = {
      .text = fmt::format(
          "the nodes flood each other: {} arrived in the {} before {}, when the run had spent "
          "its budget of steps. Without faults, they send {} in such a time",
          shown_count(arrivals_.size(), "packet"), shown_time(history::Calm::kWindow),
          shown_time(arrivals_.back()), calm.packets == 0 ? "none" : fmt::format("at most {}", calm.packets)),
      .flaw = {kFlood.kind, kEndlessExchange.should},
      .at = arrivals_.back(),
      .scope = {{measure::Symptom::crash}}};
  flood.set_former_signature(kEndlessExchange.kind);
  return flood;
}

}  // namespace hearsay::checks
