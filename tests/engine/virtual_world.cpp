#include "tests/engine/virtual_world.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace hearsay::engine {
namespace {

WorldTraits world_of(bool for_clients) {
  return {.latency = DurationModel{.low = kMillisecond, .high = kMillisecond},
          .min_latency = kMicrosecond,
          .has_sockets = for_clients};
}

}  // namespace

VirtualWorld::VirtualWorld(scenario::Scenario scenario, bool for_clients)
    : scenario_(std::move(scenario)), engine_(scenario_, world_of(for_clients), *this) {}

bool VirtualWorld::take_next(Tick last) {
  const std::span<Event> due = engine_.take_due(last);
  if (due.empty()) return false;
  now_ = due.front().at;
  engine_.apply_events(now_, due);
  return true;
}

void VirtualWorld::pass(Tick until) {
  while (take_next(until)) continue;
  now_ = until;
}

metrics::Outcome VirtualWorld::run() {
  while (!engine_.is_done() && take_next(engine_.end())) continue;
  return engine_.finish(false);
}

bool VirtualWorld::tell(NodeId node, Version version) {
  const std::optional<VersionIndex> known = engine_.commit_counter().find(version);
  const VersionIndex slot = known ? *known : engine_.open_foreign(version, now_).value();
  engine_.receive_external(now_, node, {.carries = Versions(slot)});
  return !engine_.reply().known;
}

std::vector<metrics::Event> VirtualWorld::all(metrics::Event::Kind kind) const {
  std::vector<metrics::Event> events;
  std::ranges::copy_if(events_, std::back_inserter(events),
                       [kind](const metrics::Event& event) { return event.kind == kind; });
  return events;
}

std::vector<Change> VirtualWorld::changes() const {
  std::vector<Change> changes;
  for (const metrics::Event& event : events_)
    if (event.kind == metrics::Event::Kind::down || event.kind == metrics::Event::Kind::up)
      changes.push_back({event.at, event.to, event.kind == metrics::Event::Kind::up});
  return changes;
}

void VirtualWorld::learned(Version version, Tick at, NodeId holders, bool commits) {
  learned_.push_back({at, version, holders, commits});
}

}  // namespace hearsay::engine
