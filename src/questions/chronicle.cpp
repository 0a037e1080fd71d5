#include "questions/chronicle.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "base/units.hpp"
#include "workload/kinds.hpp"

namespace hearsay::questions {
namespace {

using measure::Event;

constexpr std::size_t kMostSentences = 14;

bool is_counter(const scenario::Scenario& scenario) {
  return workload::kind_named(scenario.programs.workload).is_sum();
}

/// Keeps crashes, restarts, the messages that tell `version`, and their answers.
std::vector<Event> events_of(Version version, const std::vector<Event>& all) {
  std::vector<Event> kept;
  std::set<std::pair<NodeId, NodeId>> owes_answer;
  for (const Event& event : all) {
    const bool is_send = event.kind == Event::Kind::send;
    const bool tells = event.version == version || std::ranges::count(event.more, version) > 0;
    const bool answers = is_send && event.version == 0 && owes_answer.erase({event.from, event.to}) > 0;
    if (is_send && tells && event.fate == kGoesOn) owes_answer.insert({event.to, event.from});
    if (tells || answers || event.kind == Event::Kind::down || event.kind == Event::Kind::up)
      kept.push_back(event);
  }
  return kept;
}

/// "gossip" with versions 1, 2
std::string what_is_sent(const Event& event) {
  if (event.version == 0) return event.type.empty() ? "a message without a version" : quote(event.type);
  const std::string type = event.type.empty() ? "" : quote(event.type) + " with ";
  if (event.more.empty()) return fmt::format("{}version {}", type, event.version);
  return fmt::format("{}versions {}, {}", type, event.version, fmt::join(event.more, ", "));
}

}  // namespace

void Chronicle::happened(const Event& event) {
  constexpr std::size_t kMost = 100'000;
  const bool is_told = event.kind == Event::Kind::down || event.kind == Event::Kind::up ||
                       event.kind == (event.from == kInitiator ? Event::Kind::learn : Event::Kind::send);
  if (is_told && events_.size() < kMost) events_.push_back(event);
}

std::vector<std::string> Chronicle::story(const scenario::Scenario& scenario, Version version) const {
  // Hearsay cannot see versions in the messages of a counter.
  const bool tells_all = version == 0 || is_counter(scenario) || events_.size() <= kMostSentences;
  std::vector<Event> told = tells_all ? events_ : events_of(version, events_);
  // If a node acts and goes down in one instant, it acted first.
  std::ranges::stable_sort(
      told, {}, [](const Event& event) { return std::pair(event.at, event.kind == Event::Kind::down); });
  const std::size_t left_out = told.size() > kMostSentences ? told.size() - kMostSentences + 1 : 0;
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < told.size(); ++i) {
    if (i == kMostSentences / 2 && left_out > 0) {
      lines.push_back(fmt::format("{:>7}  {} more like these", "…", left_out));
      i += left_out;
    }
    const Duration at = told[i].at / kMillisecond * kMillisecond;
    lines.push_back(fmt::format("{:>7}  {}", format_duration(at), sentence(told[i], scenario)));
  }
  return lines;
}

std::string Chronicle::sentence(const Event& event, const scenario::Scenario& scenario) const {
  if (event.kind == Event::Kind::down) return fmt::format("node {} goes down", event.to);
  if (event.kind == Event::Kind::up) return fmt::format("node {} is up again", event.to);
  if (event.kind == Event::Kind::send)
    return fmt::format("node {} sends {} to node {}: {}", event.from, what_is_sent(event), event.to,
                       fate_of(event, scenario));
  if (is_counter(scenario))
    return fmt::format(
        "a client adds {} at node {}",
        workload::value_of(workload::kind_named(scenario.programs.workload), scenario, event.version),
        event.to);
  return fmt::format("node {} gets version {} from a client", event.to, event.version);
}

std::string Chronicle::fate_of(const Event& sent, const scenario::Scenario& scenario) const {
  if (sent.fate != kGoesOn) return quote(scenario.faults.at(sent.fate - 1U).name) + " drops it";
  if ((sent.marks & kCut) != 0) return "its connection breaks";
  if ((sent.marks & kGarbled) != 0) return "it is garbled";
  if ((sent.marks & kHeldBack) != 0) return "a fault holds it back";
  // A node that goes down at the instant of arrival may have crashed on this message.
  const auto before_arrival = [&](Event::Kind kind) {
    return std::ranges::count_if(events_, [&](const Event& event) {
      return event.kind == kind && event.to == sent.to &&
             event.at < sent.at + sent.duration + (kind == Event::Kind::up ? 1 : 0);
    });
  };
  if (before_arrival(Event::Kind::down) > before_arrival(Event::Kind::up)) return "that node is down";
  return sent.copy > 0 ? "a copy arrives" : "it arrives";
}

}  // namespace hearsay::questions
