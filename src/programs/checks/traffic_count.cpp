#include "programs/checks/traffic_count.hpp"

#include <algorithm>
#include <span>
#include <variant>

namespace hearsay::checks {
namespace {

/// This bounds the memory. One burst hardly matters in a longer window.
constexpr Duration kTimeToSeeBursts = 30 * kMinute;
/// So soon after a write or a fault, nodes still react to it.
constexpr Duration kTimeToReact = 2 * kSecond;
constexpr std::int64_t kSecondsOfSlowTimer = 5;

std::size_t second_of(Tick at) { return static_cast<std::size_t>(at / kSecond); }

std::int64_t median_amount(std::vector<std::int64_t> amounts) {
  const auto middle = amounts.begin() + std::ssize(amounts) / 2;
  std::ranges::nth_element(amounts, middle);
  return *middle;
}

}  // namespace

TrafficCount::TrafficCount(const Context& context) : context_(context), seconds_(context.history.nodes()) {}

void TrafficCount::observe(const history::Record& record, Tick begin, Tick end) {
  const history::PhaseChange& phase = context_.history.phase();
  const bool is_running = context_.history.has_begun() && phase.phase < history::Phase::end;
  if (history::enters(record, history::Phase::end)) {
    if (const Tick calm = context_.history.disturbances().calm_since(); calm != kNever)
      idle_since_ = std::max(idle_since_, calm);
    for (std::vector<Second>& own : seconds_) own.resize(second_of(std::min(phase.at, kTimeToSeeBursts)) + 1);
  }
  if (const auto* write = std::get_if<history::Operation>(&record);
      write != nullptr && write->writes() && write->purpose == history::Purpose::load && is_running)
    idle_since_ = std::max(idle_since_, write->invoked);

  const auto* message = std::get_if<history::Message>(&record);
  if (message == nullptr || message->what != history::Message::What::sent) return;
  const auto add_to = [message](Amounts& amounts) {
    ++amounts[kPackets];
    amounts[kBytes] += static_cast<std::int64_t>(message->bytes);
    amounts[kConnections] += message->opens ? 1 : 0;
  };
  const bool counts = begin <= message->at && message->at < end;
  if (counts) add_to(total_);
  if (!is_running || message->from >= seconds_.size() || message->at >= kTimeToSeeBursts) return;
  std::vector<Second>& own = seconds_[message->from];
  own.resize(std::max(own.size(), second_of(message->at) + 1));
  add_to(own[second_of(message->at)].sent);
  if (counts) add_to(own[second_of(message->at)].counted);
}

/// The timers of a node begin anew when it starts.
bool TrafficCount::has_fixed_phase(NodeId node) const {
  const auto& age = context_.scenario.run.age;
  const history::Lives::Life& life = context_.history.lives().of(node);
  return !age || age->low == age->high ||
         (context_.history.is_up(node) && (life.has_gone_down || life.entered != kNever));
}

/// The size of a burst is what the median node adds in its busiest idle second. Half of that marks a burst,
/// and such seconds in a row are one burst.
void TrafficCount::measure_bursts(std::string_view figure, Unit unit, measure::Programs& found) const {
  const std::size_t first_idle = second_of(idle_since_ + kTimeToReact);
  if (context_.history.phase().phase < history::Phase::end || first_idle >= seconds_.front().size()) return;
  std::vector<std::int64_t> usual;
  std::vector<std::int64_t> peaks;
  for (const std::vector<Second>& own : seconds_) {
    std::vector<std::int64_t> idle;
    for (const Second& each : std::span(own).subspan(first_idle)) idle.push_back(each.sent.at(unit));
    usual.push_back(median_amount(idle));
    peaks.push_back(std::ranges::max(idle) - usual.back());
  }
  const std::int64_t size = median_amount(peaks);

  std::int64_t nodes = 0;
  std::int64_t count = 0;
  std::vector<std::int64_t> pauses(seconds_.size());
  std::vector<std::int64_t> bursts(seconds_.size());
  for (NodeId node = 0; node < seconds_.size(); ++node) {
    const auto is_burst = [&](const Amounts& amounts) {
      return 2 * (amounts.at(unit) - usual[node]) >= size;
    };
    const std::int64_t weight = has_fixed_phase(node) ? 1 : 0;
    std::int64_t pause = 1;
    for (const Second& each : seconds_[node]) {
      if (pause > 0 && is_burst(each.sent)) ++bursts[node];
      if (pause > 0 && is_burst(each.counted)) count += weight;
      pause = is_burst(each.sent) ? 0 : pause + 1;
      pauses[node] = std::max(pauses[node], pause);
    }
    nodes += weight;
  }
  const std::int64_t pause = median_amount(pauses);
  if (size == 0 || nodes == 0 || pause < kSecondsOfSlowTimer) return;

  const BurstTallies names(figure);
  if (found.measure(names.nodes).count == 0) found.measure(names.nodes).add(nodes);
  found.measure(names.count).add(count);
  found.measure(names.size).add(size);
  found.measure(names.pause).add(pause);
  if (median_amount(bursts) > 1) found.measure(names.period).add(pause);
}

}  // namespace hearsay::checks
