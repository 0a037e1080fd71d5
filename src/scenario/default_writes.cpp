#include "scenario/default_writes.hpp"

#include <algorithm>

#include "scenario/fault_times.hpp"

namespace hearsay::scenario {
namespace {

/// Returns the time until which clients must write to cover `fault`. A fault without an end is covered by a
/// few writes after its start.
Tick writes_until(const Fault& fault, const Scenario& scenario) {
  constexpr int kWritesOfEndless = 5;
  const Tick end = latest_end(fault, scenario.cluster.nodes, 0);
  if (fault.window.every != 0)
    return fault.limit && !fault.is_on_messages
               ? end + (static_cast<Tick>(std::min(
                            *fault.limit, static_cast<std::uint64_t>(kLongest / fault.window.every))) -
                        1) *
                           fault.window.every
               : std::max(end + fault.window.every, scenario.run.length);
  if (length_of_turn(fault) != kNever) return end;
  return end + std::max(fault.ramp ? fault.ramp->over : 0, kWritesOfEndless * scenario.publish.interval);
}

}  // namespace

PublishConfig writes_for_faults(const Scenario& scenario, bool has_interval) {
  constexpr Duration kMaxUsual = 200;
  PublishConfig publish = scenario.publish;
  if (publish.interval == 0) return publish;
  Tick end = 0;
  for (const Fault& fault : scenario.faults)
    end = std::max(end, writes_until(fault, scenario) + scenario.run.settle);
  if (!has_interval && end > kMaxUsual * publish.interval)
    publish.interval = (end / kMaxUsual / kSecond + 1) * kSecond;
  // If a fault would begin and end between two writes, the clients make the next write early, so that it
  // overlaps the fault. So each fault that is no longer than the interval needs one more write.
  const auto short_faults = std::ranges::count_if(
      scenario.faults, [&](const Fault& fault) { return length_of_turn(fault) <= publish.interval; });
  const Duration needed = (end + publish.interval - 1) / publish.interval + short_faults;
  publish.versions = std::max(publish.versions, static_cast<std::uint64_t>(needed));
  return publish;
}

}  // namespace hearsay::scenario
