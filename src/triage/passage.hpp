#pragma once

// Puts the events that a timeline has chosen into sentences.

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

/// How much an event matters to the timeline.
enum class EventWeight : std::uint8_t { essential, cause, context, none };

/// Events that share a sentence.
struct TimelinePassage {
  EventWeight weight;
  const metrics::Event* first;
  std::string fate;  // of messages
  Tick last = 0;
  std::size_t times = 0;
  std::set<NodeId> senders = {};
  std::set<NodeId> receivers = {};
  bool has_one_type = true;
  bool has_same_versions = true;
};

/// The words of a timeline about one version. 0: it is about none.
class TimelineWording {
 public:
  /// In a map, the version has written `key`.
  TimelineWording(const scenario::Scenario& scenario, Version version, std::uint32_t key)
      : scenario_(scenario), version_(version), key_(key) {}

  /// Whether the event has that version. The timeline of a map is that of one key.
  bool carries_version(const metrics::Event& event) const;

  /// A fault that waits for a cue gets its nodes only in the run, so its event has the words.
  std::string words_of_window(const metrics::Event& event) const;

  /// The time and the sentence, wrapped.
  std::vector<std::string> lines_of(const TimelinePassage& passage) const;

 private:
  std::string sentence(const TimelinePassage& passage) const;
  std::string what_is_sent(const TimelinePassage& passage) const;

  const scenario::Scenario& scenario_;
  Version version_;
  std::uint32_t key_;
};

}  // namespace hearsay::triage
