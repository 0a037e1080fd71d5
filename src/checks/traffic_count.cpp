#include "checks/traffic_count.hpp"

#include <algorithm>
#include <ranges>
#include <span>
#include <utility>
#include <variant>

#include "base/median.hpp"
#include "workload/generator.hpp"

namespace hearsay::checks {
namespace {

/// This bounds the memory. One burst hardly matters in a longer window.
constexpr Duration kTimeToSeeBursts = 30 * kMinute;
/// So soon after a write or a fault, nodes still react to it.
constexpr Duration kTimeToReact = 2 * kSecond;
constexpr std::int64_t kSecondsOfSlowTimer = 5;

std::size_t second_of(Tick at) { return static_cast<std::size_t>(at / kSecond); }

}  // namespace

TrafficCount::TrafficCount(const Context& context) : context_(context), seconds_(context.history.nodes()) {}

void TrafficCount::observe(const history::HistoryEvent& record, Tick begin, Tick end) {
  const history::PhaseChange& phase = context_.history.phase();
  const bool is_running = context_.history.has_begun() && phase.phase < history::Phase::end;
  if (history::enters(record, history::Phase::end)) {
    if (const Tick fault_free = context_.history.disturbances().fault_free_since(); fault_free != kNever)
      idle_since_ = std::max(idle_since_, fault_free);
    for (std::vector<Second>& own : seconds_) own.resize(second_of(std::min(phase.at, kTimeToSeeBursts)) + 1);
  }
  if (const auto* write = std::get_if<history::Operation>(&record);
      write != nullptr && write->writes() && write->purpose == history::Purpose::load && is_running)
    idle_since_ = std::max(idle_since_, write->invoked);

  const auto* message = std::get_if<history::Message>(&record);
  if (message == nullptr || message->what != history::Message::Type::sent) return;
  const auto add_to = [message](Amounts& amounts) {
    ++amounts[kPackets];
    amounts[kBytes] += static_cast<std::int64_t>(message->bytes);
    amounts[kConnections] += message->opens ? 1 : 0;
  };
  const bool counts = begin <= message->at && message->at < end;
  if (counts) add_to(total_);
  if (!is_running || message->from >= seconds_.size() || message->at >= kTimeToSeeBursts) return;
  if (has_started_in_run(message->from) &&
      message->at < context_.history.lifecycles().of(message->from).started + kSecond)
    return;  // An exchange at the start belongs to no timer.
  std::vector<Second>& own = seconds_[message->from];
  own.resize(std::max(own.size(), second_of(message->at) + 1));
  add_to(own[second_of(message->at)].sent);
  if (counts) add_to(own[second_of(message->at)].counted);
}

bool TrafficCount::has_started_in_run(NodeId node) const {
  const history::NodeLifecycles::Lifecycle& incarnation = context_.history.lifecycles().of(node);
  return context_.history.lifecycles().runs(node) && (incarnation.has_gone_down || incarnation.needs_join);
}

/// The timers of a node begin anew when it starts.
bool TrafficCount::has_fixed_phase(NodeId node) const {
  const auto& age = context_.scenario.run.age;
  return !age || age->low == age->high || has_started_in_run(node);
}

std::size_t TrafficCount::first_idle_second() const { return second_of(idle_since_ + kTimeToReact); }

/// A burst is a row of seconds that each add at least half of the peak to the usual traffic. Its size
/// includes the second before it and the one after it. Only idle seconds show that size.
TrafficCount::Bursts TrafficCount::bursts_of(NodeId node, Unit unit, std::int64_t usual,
                                             std::int64_t peak) const {
  const std::vector<Second>& own = seconds_[node];
  const auto is_high = [&](const Amounts& amounts) { return 2 * (amounts.at(unit) - usual) >= peak; };
  Bursts bursts;
  for (auto end = own.begin(); end != own.end();) {
    const auto begin = std::ranges::find_if(end, own.end(), is_high, &Second::sent);
    bursts.pause = std::max(bursts.pause, begin - end);
    if (begin == own.end()) break;
    const auto start = static_cast<std::int64_t>(second_of(context_.history.lifecycles().of(node).started));
    const bool spans_start = has_started_in_run(node) && end - own.begin() <= start + 1;
    if (bursts.all++ > 0 && !spans_start) bursts.gap = std::min(bursts.gap, begin - end);
    end = std::ranges::find_if_not(begin, own.end(), is_high, &Second::sent);
    bursts.count += std::ranges::any_of(begin, end, is_high, &Second::counted) ? 1 : 0;
    if (std::cmp_less(begin - own.begin(), first_idle_second())) continue;
    const Tick started = has_started_in_run(node) ? context_.history.lifecycles().of(node).started
                                                  : -workload::idle_time(context_.scenario);
    bursts.phase = std::min(bursts.phase, (begin - own.begin()) - started / kSecond);
    std::int64_t size = 0;
    for (auto each = begin - 1; each != own.end() && each <= end; ++each)
      size += std::max<std::int64_t>(each->sent.at(unit) - usual, 0);
    bursts.size = std::max(bursts.size, size);
  }
  return bursts;
}

/// A peak is what a node adds in its busiest idle second. Nodes with a far lower peak than others lack their
/// timer.
void TrafficCount::measure_bursts(std::string_view metric, Unit unit, metrics::ProgramResult& found) const {
  if (context_.history.phase().phase < history::Phase::end || first_idle_second() >= seconds_.front().size())
    return;
  std::vector<std::int64_t> usual;
  std::vector<std::int64_t> peaks;
  for (const std::vector<Second>& own : seconds_) {
    std::vector<std::int64_t> idle;
    for (const Second& each : std::span(own).subspan(first_idle_second())) idle.push_back(each.sent.at(unit));
    usual.push_back(upper_median(idle));
    peaks.push_back(std::ranges::max(idle) - usual.back());
  }
  std::erase_if(peaks, [max = std::ranges::max(peaks)](std::int64_t each) { return 4 * each <= max; });
  if (peaks.empty()) return;

  const std::int64_t peak = upper_median(peaks);
  std::int64_t nodes = 0;
  std::int64_t count = 0;
  std::vector<Bursts> all;
  std::optional<std::int64_t> phase;
  for (NodeId node = 0; node < seconds_.size(); ++node) {
    const Bursts own = bursts_of(node, unit, usual[node], peak);
    if (own.size > 0) all.push_back(own);
    nodes += own.all > 0 && has_fixed_phase(node) ? 1 : 0;
    count += has_fixed_phase(node) ? own.count : 0;
    if (!phase && has_fixed_phase(node)) phase = own.phase;
  }
  if (all.empty() || upper_median(all, &Bursts::pause) < kSecondsOfSlowTimer || !phase) return;

  const BurstMetricNames names(metric);
  found.measure(names.nodes).add(nodes);
  found.measure(names.count).add(count);
  found.measure(names.size).add(upper_median(all, &Bursts::size));
  found.measure(names.pause).add(upper_median(all, &Bursts::pause));
  if (*phase != kNever) found.measure(names.phase).add(*phase);
  std::erase_if(all, [](const Bursts& each) { return each.gap == kNever; });
  if (all.empty()) return;
  found.measure(names.period).add(upper_median(all, &Bursts::pause));
  found.measure(names.gap).add(upper_median(all, &Bursts::gap));
}

}  // namespace hearsay::checks
