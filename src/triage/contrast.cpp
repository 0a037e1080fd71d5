#include "triage/contrast.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "history/json_log.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::triage {
namespace {

constexpr std::size_t kMaxOfAKind = 3;

/// One event of a node: a start, a log line, a connection event, or an end.
struct RawEvent {
  enum class Category : std::uint8_t { restart, log, connection, end };

  Tick at;
  Category of;
  std::string_view line = {};  // The text of a log line. Points into the run log.
  std::string words = {};      // Hearsay's description of an event that is not a log line.

  std::string_view text() const { return words.empty() ? line : words; }
  LogEvent shown(char sign = ' ') const { return {at, history::readable_line(text()), sign}; }
};

std::vector<RawEvent> raw_events_of(const metrics::RunLog& run_log, NodeId node, Tick since) {
  std::vector<RawEvent> all;
  for (const metrics::RunLog::Line& line : run_log.lines)
    if (line.node == node && line.at >= since && !trimmed(line.text).empty())
      all.push_back({line.at, RawEvent::Category::log, line.text});
  const auto logged = std::ssize(all);
  for (const metrics::RunLog::Message* message : run_log.connection_events())
    if (message->sent >= since && message->from == scenario::name_of_node(node))
      all.push_back({message->sent, RawEvent::Category::connection, "",
                     fmt::format("({} {}, port {})", message->from, message->connection.words(message->to),
                                 message->connection.port)});
  std::ranges::inplace_merge(all, all.begin() + logged, {}, &RawEvent::at);
  return all;
}

/// Inserts into `all` the node's starts and ends after the cluster had formed. A start goes before the log
/// lines of the same instant, and an end after them.
void add_incarnations(const metrics::RunLog& run_log, NodeId node, Tick since, std::vector<RawEvent>& all) {
  const auto add = [&](RawEvent raw_event) {
    const auto place = raw_event.of == RawEvent::Category::end
                           ? std::ranges::upper_bound(all, raw_event.at, {}, &RawEvent::at)
                           : std::ranges::lower_bound(all, raw_event.at, {}, &RawEvent::at);
    if (raw_event.at >= std::max<Tick>(since, 0) && raw_event.at != kNever)
      all.insert(place, std::move(raw_event));
  };
  const metrics::RunLog::ProcessRun* before = nullptr;
  for (const metrics::RunLog::ProcessRun& incarnation : run_log.processes) {
    if (incarnation.node != node) continue;
    const bool is_immediate_restart = before != nullptr && before->ends == incarnation.starts;
    if (before != nullptr && !is_immediate_restart)
      add({before->ends, RawEvent::Category::end, "(the node goes down)"});
    if (before != nullptr || incarnation.starts > 0)
      add({incarnation.starts, RawEvent::Category::restart,
           is_immediate_restart ? "(the node goes down, and starts again)"
           : before != nullptr  ? "(the node starts again)"
                                : "(the node starts)"});
    before = &incarnation;
  }
  if (before != nullptr) add({before->ends, RawEvent::Category::end, "(the node goes down)"});
}

/// Returns the startup banner: the messages that all nodes logged right after their first start. A message
/// that one node logs about several different peers is not part of it.
std::set<std::size_t> banner_in(const metrics::RunLog& run_log, LineKinds& kinds) {
  constexpr Duration kToStart = 100 * kMillisecond;
  std::map<NodeId, Tick> started;
  std::map<std::size_t, std::set<NodeId>> printers;
  std::map<std::pair<std::size_t, NodeId>, std::set<std::size_t>> named;
  for (const metrics::RunLog::Line& line : run_log.lines) {
    if (line.at > 0) break;
    const LineKind kind = kinds.of(line.text);
    if (line.at < started.try_emplace(line.node, line.at).first->second + kToStart)
      printers[kind.message].insert(line.node);
    named[{kind.message, line.node}].insert(kind.nodes);
  }
  std::set<std::size_t> banner;
  for (const auto& [message, nodes] : printers)
    if (nodes.size() == started.size() && std::ranges::all_of(nodes, [&, own = message](NodeId node) {
          return named[{own, node}].size() == 1;
        }))
      banner.insert(message);
  return banner;
}

/// An event that only one of the two runs has.
struct Surplus {
  const RawEvent* raw_event;
  char sign;
  std::size_t more = 0;  // The number of further such events that are omitted.
};

/// `own` and `other` hold the occurrences of one kind of event in the two runs. If `own` has more of them up
/// to the time `end`, adds the extra ones to `found`. A frequent kind counts as a difference only if it is at
/// least three times as frequent in `own`.
void add_surplus(const std::vector<const RawEvent*>& own, const std::vector<const RawEvent*>& other, Tick end,
                 char sign, std::vector<Surplus>& found) {
  const auto count = [end](const std::vector<const RawEvent*>& all) {
    return static_cast<std::size_t>(
        std::ranges::count_if(all, [end](const RawEvent* each) { return each->at <= end; }));
  };
  const std::size_t shared = count(other);
  const std::size_t more = other.empty() ? own.size() : count(own) - std::min(count(own), shared);
  if (shared > kMaxOfAKind && more < 2 * shared) return;
  for (std::size_t i = 0; i < std::min(more, kMaxOfAKind); ++i) found.push_back({own[shared + i], sign});
  if (more > kMaxOfAKind) found.back().more = more - kMaxOfAKind;
}

}  // namespace

Contrast::Contrast(const metrics::RunLog& failing, Tick since, Tick until)
    : failing_(failing), since_(since), until_(until), banner_(banner_in(failing, kinds_)) {}

std::vector<LogEvent> Contrast::differences(const PassingRun& passing, NodeId node) {
  constexpr std::size_t kMaxEvents = 12;
  const std::vector<RawEvent> failed = raw_events_of(failing_, node, since_);
  const std::vector<RawEvent> passed = raw_events_of(*passing.run_log, node, since_);
  std::map<LineKind, std::pair<std::vector<const RawEvent*>, std::vector<const RawEvent*>>> by_kind;
  for (const RawEvent& each : failed) by_kind[kinds_.of(each.text())].first.push_back(&each);
  for (const RawEvent& each : passed) by_kind[kinds_.of(each.text())].second.push_back(&each);
  std::vector<Surplus> found;
  for (const auto& [kind, both] : by_kind) {
    if (banner_.contains(kind.message)) continue;
    add_surplus(both.first, both.second, passing.end, '+', found);
    add_surplus(both.second, both.first, passing.end, '-', found);
  }
  // The events of one run are stored in one vector, so comparing their addresses preserves their order.
  std::ranges::sort(found, {}, [](const Surplus& each) {
    return std::tuple(each.raw_event->at, each.sign, each.raw_event);
  });
  std::vector<LogEvent> kept;
  for (std::size_t events = 0; const auto& [raw_event, sign, more] : found) {
    if (raw_event->at > until_ || (raw_event->of == RawEvent::Category::connection && ++events > kMaxEvents))
      continue;
    kept.push_back(raw_event->shown(sign));
    if (more > 0) kept.back().text += fmt::format("  (and {} more like this)", more);
  }
  return kept;
}

std::vector<LogEvent> Contrast::last_lines(NodeId node) {
  constexpr std::size_t kMaxLast = 20;
  constexpr std::size_t kMaxAfterStart = 16;
  std::vector<RawEvent> all = raw_events_of(failing_, node, since_);
  add_incarnations(failing_, node, since_, all);
  all.erase(std::ranges::upper_bound(all, until_, {}, &RawEvent::at), all.end());
  std::set<std::size_t> chosen;
  std::map<std::size_t, std::size_t> times;
  const auto choose = [&](std::size_t index) {
    const std::size_t message = kinds_.of(all[index].text()).message;
    const bool is_first_banner = all[index].at <= 0 && banner_.contains(message);
    if (!is_first_banner && ++times[message] <= kMaxOfAKind) chosen.insert(index);
  };
  const auto restart =
      std::ranges::find(all.rbegin(), all.rend(), RawEvent::Category::restart, &RawEvent::of);
  if (restart != all.rend()) {
    const auto first = static_cast<std::size_t>(all.rend() - restart - 1);
    for (std::size_t index = first;
         index < all.size() && all[index].at < restart->at + kSecond && chosen.size() < kMaxAfterStart;
         ++index)
      choose(index);
    times.clear();
  }
  const std::size_t max = chosen.size() + kMaxLast;
  for (std::size_t index = all.size(); index > 0 && chosen.size() < max; --index) choose(index - 1);
  std::vector<LogEvent> last;
  last.reserve(chosen.size());
  for (const std::size_t index : chosen) last.push_back(all[index].shown());
  return last;
}

bool Contrast::has_started(NodeId node) const {
  return std::ranges::any_of(failing_.processes, [&](const metrics::RunLog::ProcessRun& incarnation) {
    return incarnation.node == node && incarnation.starts > 0 && incarnation.starts >= since_ &&
           incarnation.starts <= until_;
  });
}

}  // namespace hearsay::triage
