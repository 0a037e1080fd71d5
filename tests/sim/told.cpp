#include "tests/sim/told.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/simulation.hpp"
#include "tests/support/written.hpp"

namespace hearsay::sim {
namespace {

std::string told(const metrics::Event& event) {
  static constexpr const char* kNames[] = {"open", "close", "up",     "down", "deliver",
                                           "fail", "learn", "commit", "send", "publish"};
  return fmt::format(
      "{}us {} version {} and {} more, from {} life {} round {} index {} to {} fate {} duration {} copy {} "
      "marks {} left {}",
      event.at, kNames[static_cast<int>(event.kind)], event.version, event.more.size(), event.from,
      event.incarnation, event.round, event.index, event.to, event.fault, event.duration, event.copy,
      event.marks, event.left);
}

std::string told(const metrics::VersionRecord& version) {
  std::string line = fmt::format(
      "version {} end {} published {} committed {} required {} holding {} learnings {} sent {} last_learned "
      "{} refused {} coverage {}",
      version.version, static_cast<int>(version.end), version.published, version.committed, version.required,
      version.holding, version.deliveries, version.sent, version.last_learned, version.refused,
      version.coverage.value());
  for (const metrics::DroppedMessages& taken : version.dropped)
    line += fmt::format(" fault {} took {}", taken.fault, taken.messages);
  return line;
}

}  // namespace

metrics::Outcome run_text(const std::string& toml) {
  engine::Observer observer;
  return run(testing::written(toml), observer);
}

std::string told(const metrics::Outcome& outcome) {
  const metrics::MessageCounts& messages = outcome.messages;
  std::string text = fmt::format(
      "duration {}\nunit {}\nsent {} delivered {} dropped {} failed {} in_flight {} delayed {} "
      "duplicated {} rejected {} bytes {}\n",
      outcome.duration, static_cast<int>(outcome.unit), messages.sent, messages.delivered, messages.dropped,
      messages.failed, messages.in_flight, messages.delayed, messages.duplicated, messages.rejected,
      messages.bytes);
  for (const metrics::VersionRecord& version : outcome.versions) text += told(version) + '\n';
  for (const metrics::FaultHits& fault : outcome.faults)
    text += fmt::format("fault {} eligible {} hit {} off {} opened {} shared {} expected {} times {}\n",
                        fault.name, fault.eligible, fault.hit, fault.off, fault.opened, fault.shared,
                        fault.expected_hits, fmt::join(fault.times, " "));
  if (outcome.recovery)
    text += fmt::format("recovery {} unhealed {}\n", outcome.recovery->longest, outcome.recovery->unhealed);
  return text + fmt::format("learned {}\n", to_string(outcome.learned_digest));
}

std::string difference(const std::vector<metrics::Event>& one, const std::vector<metrics::Event>& other) {
  const auto [here, there] = std::ranges::mismatch(one, other);
  if (here == one.end() && there == other.end()) return {};
  return fmt::format("  {}\n  {}\n", here == one.end() ? "(no event)" : told(*here),
                     there == other.end() ? "(no event)" : told(*there));
}

}  // namespace hearsay::sim
