#include "triage/passage.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "faults/played.hpp"
#include "report/layout.hpp"
#include "report/table.hpp"
#include "scenario/groups.hpp"
#include "triage/failure_timeline.hpp"
#include "workload/kinds.hpp"

namespace hearsay::triage {
namespace {

using metrics::Event;

std::string named(const scenario::Scenario& scenario, const std::set<NodeId>& nodes) {
  constexpr std::size_t kMaxNamed = 5;
  if (nodes.size() > kMaxNamed) return fmt::format("{} nodes", nodes.size());
  return scenario::nodes_in_words(scenario.programs, nodes);
}

}  // namespace

bool TimelineWording::carries_version(const Event& event) const {
  if (scenario::is_map(scenario_) && version_ != 0 && is_write(event)) return event.key == key_;
  return version_ != 0 && (event.version == version_ || std::ranges::contains(event.more, version_));
}

std::vector<std::string> TimelineWording::lines_of(const TimelinePassage& passage) const {
  constexpr std::size_t kIndent = 9;
  std::string text = sentence(passage);
  if (passage.times > 1 && !is_view_change(*passage.first)) text += fmt::format(", {} times", passage.times);
  if (format_time(passage.last) != format_time(passage.first->at))
    text += " until " + format_time(passage.last);
  std::istringstream wrapped(fmt::format("{:>7}  {}", format_time(passage.first->at),
                                         report::wrapped(text, kIndent, FailureTimeline::kWidth)));
  std::vector<std::string> lines;
  for (std::string line; std::getline(wrapped, line);) lines.push_back(line);
  return lines;
}

std::string TimelineWording::words_of_window(const Event& event) const {
  const scenario::Fault& rule = scenario_.faults.at(event.fault - 1U);
  return scenario::has_trigger(rule) ? event.type : faults::narration_of(rule, scenario_);
}

std::string TimelineWording::sentence(const TimelinePassage& passage) const {
  const Event& event = *passage.first;
  if (is_window(event)) return words_of_window(event);
  if (event.connection.is_event())
    return fmt::format("{} {}{}{}", named(scenario_, {event.from}),
                       event.connection.words(named(scenario_, {event.to})), passage.fate.empty() ? "" : ": ",
                       passage.fate);
  if (!is_send(event) && !event.type.empty())
    return fmt::format("{} {}", named(scenario_, {event.to}), event.type);
  if (event.kind == Event::Kind::down) return fmt::format("{} goes down", named(scenario_, {event.to}));
  if (event.kind == Event::Kind::up)
    return fmt::format("{} is {}", named(scenario_, {event.to}),
                       scenario_.programs.server ? "ready" : "up again");
  if (event.is_outdated)
    return fmt::format("{} knows only an earlier incarnation of {}", named(scenario_, {event.from}),
                       named(scenario_, passage.receivers));
  if (is_view_change(event))
    return fmt::format("{} marks {} as {}", named(scenario_, {event.from}),
                       named(scenario_, passage.receivers),
                       event.kind == Event::Kind::sees_alive ? "alive" : "dead");
  if (is_send(event))
    return fmt::format("{} send{} {} to {}: {}", named(scenario_, passage.senders),
                       passage.senders.size() == 1 ? "s" : "", what_is_sent(passage),
                       named(scenario_, {event.to}), passage.fate.empty() ? "it arrives" : passage.fate);
  const workload::Kind& kind = workload::kind_named(scenario_.programs.workload);
  if (passage.times > 1 && !carries_version(event))
    return scenario::generates_own_writes(scenario_)      ? "the program makes a write"
           : kind.is_sum()                                ? "a client adds a number"
           : version_ == 0 || scenario::is_map(scenario_) ? "a client writes"
                                                          : "a client makes another write";
  if (scenario::is_map(scenario_)) {
    if (!passage.has_same_versions)
      return fmt::format("a client changes key {} at {}", event.key, named(scenario_, {event.to}));
    return fmt::format("a client {} key {} at {}",
                       event.deletes ? "deletes" : fmt::format("writes {} to", event.version), event.key,
                       named(scenario_, {event.to}));
  }
  if (kind.is_sum())
    return fmt::format("a client adds {} at {}", workload::value_of(kind, scenario_, event.version),
                       named(scenario_, {event.to}));
  if (scenario::generates_own_writes(scenario_))
    return fmt::format("{} makes write {}",
                       scenario::has_one_process(scenario_) ? "the program" : named(scenario_, {event.to}),
                       event.version);
  return fmt::format("{} gets {} {} from a client", named(scenario_, {event.to}),
                     report::noun_for_versions(scenario_), event.version);
}

/// Describes the passage's messages, for example: "gossip" with versions 1, 2.
std::string TimelineWording::what_is_sent(const TimelinePassage& passage) const {
  constexpr std::size_t kMaxNamed = 4;
  const Event& event = *passage.first;
  if (event.is_packet) return "a packet";
  const std::string_view noun = report::noun_for_versions(scenario_);
  std::string versions;
  if (passage.has_same_versions && event.version != 0 && event.more.size() < kMaxNamed)
    versions = event.more.empty()
                   ? fmt::format("{} {}", noun, event.version)
                   : fmt::format("{}s {}, {}", noun, event.version, fmt::join(event.more, ", "));
  else if (carries_version(event))
    versions = fmt::format("{} {}", noun, version_);
  else if (event.version != 0)
    versions = fmt::format("{}{}s", version_ == 0 ? "" : "other ", noun);
  if (!passage.has_one_type || event.type.empty()) return versions.empty() ? "a message" : versions;
  return quote(event.type) + (versions.empty() ? "" : " with " + versions);
}

}  // namespace hearsay::triage
