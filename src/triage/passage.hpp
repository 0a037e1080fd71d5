#pragma once

// Puts the selected events of a failure's timeline into sentences.

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "metrics/event.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::triage {

inline bool is_write(const metrics::Event& event) {
  return event.kind == metrics::Event::Kind::learn && event.from == kInitiator;
}
inline bool is_send(const metrics::Event& event) { return event.kind == metrics::Event::Kind::send; }
inline bool is_view_change(const metrics::Event& event) {
  return event.kind == metrics::Event::Kind::sees_alive || event.kind == metrics::Event::Kind::sees_dead;
}
inline bool is_window(const metrics::Event& event) { return event.kind == metrics::Event::Kind::open; }

/// How much an event matters to the timeline, from most to least.
enum class EventWeight : std::uint8_t { essential, cause, context, none };

/// A group of similar events that share one sentence.
struct TimelinePassage {
  EventWeight weight;
  const metrics::Event* first;
  std::string fate;  // What happened to the messages. Empty if they arrived normally.
  Tick last = 0;
  std::size_t times = 0;
  std::set<NodeId> senders = {};
  std::set<NodeId> receivers = {};
  bool has_one_type = true;
  bool has_same_versions = true;
};

/// Puts into words the timeline that traces how one version spread. If the version is 0, the timeline is not
/// about any version.
class TimelineWording {
 public:
  /// For a key-value workload, `key` is the key that `version` writes.
  TimelineWording(const scenario::Scenario& scenario, Version version, std::uint32_t key)
      : scenario_(scenario), version_(version), key_(key) {}

  /// Whether the event carries the traced version. For a key-value workload, any write to the same key
  /// counts.
  bool carries_version(const metrics::Event& event) const;

  /// Describes the start of a fault. A fault that waits for a trigger, such as a log line, gets its nodes
  /// only at run time, so its text comes from the event.
  std::string words_of_window(const metrics::Event& event) const;

  /// Returns the passage's time and sentence, wrapped into lines.
  std::vector<std::string> lines_of(const TimelinePassage& passage) const;

 private:
  std::string sentence(const TimelinePassage& passage) const;
  std::string what_is_sent(const TimelinePassage& passage) const;

  const scenario::Scenario& scenario_;
  Version version_;
  std::uint32_t key_;
};

}  // namespace hearsay::triage
