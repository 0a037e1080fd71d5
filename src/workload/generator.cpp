#include "workload/generator.hpp"

#include <functional>
#include <numeric>
#include <variant>

#include "scenario/fault_times.hpp"

namespace hearsay::workload {
namespace {

// The default limit on the number of reads. They are expensive, since each read of a set returns all values
// written so far.
constexpr std::uint64_t kUsualReads = 1'000;
// A read that is overdue by more than this is dropped, so that unanswered reads do not delay the writes.
constexpr Duration kLatestRead = 2 * kSecond;

bool has_jitter(const scenario::Scenario& scenario) {
  return is_timed(kind_of(scenario), scenario) && !aims_at_writes(scenario);
}

/// Returns the windows of the faults that must each overlap a write. This applies only if the scenario leaves
/// the number of writes at its default. The result is sorted by descending end time, so the window that ends
/// first is at the back.
std::vector<Generator::FaultSpan> spans_to_meet(const scenario::Scenario& scenario) {
  std::vector<Generator::FaultSpan> spans;
  for (const scenario::Fault& fault : scenario.faults)
    if (const Duration length = scenario::length_of_turn(fault);
        scenario.publish.has_default_versions && length != kNever && !scenario::has_trigger(fault))
      spans.push_back({fault.window.at, fault.window.at + length});
  std::ranges::sort(spans, std::greater<>(), &Generator::FaultSpan::until);
  return spans;
}

}  // namespace

bool aims_at_writes(const scenario::Scenario& scenario) {
  if (scenario.plan.follows) return scenario.plan.follows->is_aimed;
  return std::ranges::any_of(scenario.faults, [](const scenario::Fault& fault) {
    return fault.window.at != 0 || fault.window.length != kNever || fault.window.every != 0 ||
           fault.effect == scenario::Effect::stops;
  });
}

/// The wait varies with the seed, so that across seeds the writes meet the program's timers in every phase.
/// If writes come at exact multiples of their interval, and not at random times, that needs a range of waits
/// as long as one interval.
Duration idle_time(const scenario::Scenario& scenario) {
  constexpr Duration kUnit = 5 * kSecond;  // A multiple of the periods of most timers.
  constexpr Duration kMax = kMinute;
  constexpr std::uint64_t kGoldenRatio = 0x9E3779B97F4A7C15;
  const auto within = [&](Duration range) {
    return static_cast<Duration>(
        scaled(static_cast<std::uint64_t>(range),
               static_cast<std::uint32_t>((scenario.seed - 1) * kGoldenRatio >> 32)));
  };
  if (const std::optional<DurationModel>& age = scenario.run.age)
    return age->low + within(age->high - age->low);
  if (scenario.publish.versions == 0 || !is_timed(kind_of(scenario), scenario)) return 0;
  const Duration units = has_jitter(scenario) ? 1 : (scenario.publish.interval + kUnit - 1) / kUnit;
  return within(std::clamp(units * kUnit, kUnit, kMax));
}

std::vector<NodeId> nodes_with_clients(const scenario::Scenario& scenario) {
  std::vector<NodeId> all;
  for (NodeId node = 0; node < std::min(clients_of(scenario), scenario.cluster.nodes); ++node)
    if (scenario::requirements_of(scenario.programs, node).takes_writes) all.push_back(node);
  return all;
}

using history::Operation;

Generator::Generator(const scenario::Scenario& scenario, const history::History& history)
    : scenario_(scenario),
      history_(history),
      key_(scenario.seed, "entries"),
      has_jitter_(has_jitter(scenario)),
      next_client_(scenario.cluster.nodes),
      asked_(nodes_with_clients(scenario)),
      free_(scenario.cluster.nodes),
      reads_(scenario.clients.reads.value_or(std::min(scenario_.publish.versions, kUsualReads))),
      faults_without_write_(spans_to_meet(scenario)) {
  for (std::uint32_t i = 0; i < (scenario.programs.server ? asked_.size() : clients_of(scenario)); ++i)
    free_[asked_[i % asked_.size()]].push_back(next_client_++);
  for (std::uint32_t i = 0; i < reads_.size(); ++i)
    reads_[i] = static_cast<double>(scenario_.publish.versions) * key_.block(i, 1, 0, 0)[0] * 0x1p-32;
  std::ranges::sort(reads_, std::greater<>());
}

/// Whether the next write of a map is concurrent with the previous one, on the same key.
bool Generator::races_next() const {
  return scenario::is_map(scenario_) && access_of(scenario_, Version{written_} + 1).races;
}

/// Returns when the next write is due, in units of the write interval. A racing write is due at the same time
/// as the previous write.
double Generator::place_of_write() const {
  const VersionIndex next = written_ + (races_next() ? 0 : 1);
  return next - (has_jitter_ ? key_.block(next, 3, 0, 0)[0] * 0x1p-32 : 0);
}

bool Generator::reads_next() const { return !reads_.empty() && reads_.back() < place_of_write(); }

/// If the run repeats the timing of an earlier run, and the next operation is a write, returns the time and
/// node that this write had in that run. Otherwise returns null.
const Schedule::Write* Generator::scheduled() const {
  const std::optional<Schedule>& schedule = scenario_.plan.follows;
  return schedule && written_ < schedule->writes.size() && !reads_next() ? &schedule->writes[written_]
                                                                         : nullptr;
}

Tick Generator::due() const {
  if (!history_.has_begun() || is_stopped_ || is_paused_ || makes_messages_ ||
      written_ == scenario_.publish.versions)
    return kNever;
  constexpr std::uint32_t kMaxLag = 10 * kMillisecond;
  const Duration lag = races_next() ? key_.block(written_ + 1, 3, 0, 0)[1] % kMaxLag : 0;
  Tick own = static_cast<Tick>((reads_next() ? reads_.back() : place_of_write()) *
                               static_cast<double>(scenario_.publish.interval)) +
             std::min(lag, scenario_.publish.interval);
  // Move the next operation forward if a fault would otherwise end without overlapping a write.
  if (!faults_without_write_.empty() && own >= faults_without_write_.back().until)
    own = std::midpoint(faults_without_write_.back().from, faults_without_write_.back().until);
  own += delay_;
  return scheduled() == nullptr ? own : std::max(own, scheduled()->at);
}

/// Returns the first index in `asked_` whose node accepts writes and has an idle client. The search starts at
/// `first`, and wraps around.
std::optional<NodeId> Generator::free_place(NodeId first) const {
  for (std::size_t i = 0; i < asked_.size(); ++i)
    if (const auto place = static_cast<NodeId>((first + i) % asked_.size());
        !free_[asked_[place]].empty() && history_.takes_writes(asked_[place]))
      return place;
  return {};
}

/// Returns when the run stops waiting for the next write of a program that makes its writes itself, or
/// `kNever`.
Tick Generator::gives_up_at() const {
  return awaits_messages() && history_.has_begun() && !is_paused_
             ? last_message_ + wait_for_message(scenario_)
             : kNever;
}

Tick Generator::next() const {
  if (makes_messages_) return gives_up_at();
  const Tick gives_up = waiting_.empty() ? kNever : waiting_.begin()->second.invoked + kClientWaits;
  return std::min(gives_up, due() != kNever && free_place(0) ? due() : kNever);
}

/// Times out the requests that have waited for `kClientWaits`. A write that timed out may still take effect,
/// so its client is replaced by a new one, as in Maelstrom.
void Generator::give_up(Tick now) {
  while (!waiting_.empty() && waiting_.begin()->second.invoked + kClientWaits <= now) {
    const Operation open = waiting_.extract(waiting_.begin()).mapped();
    free_[open.node].push_back(open.writes() ? next_client_++ : open.client);
  }
}

std::optional<Operation> Generator::take(Tick now) {
  is_stopped_ |= gives_up_at() <= now;
  give_up(now);
  while (reads_next() && due() < now - kLatestRead) reads_.pop_back();
  if (due() > now) return {};
  const bool reads = reads_next();
  const RandomBlock drawn = reads ? key_.block(static_cast<std::uint32_t>(reads_.size()), 2, 0, 0)
                                  : key_.block(written_ + 1, 0, 0, 0);
  const auto others = static_cast<NodeId>(std::max<std::size_t>(asked_.size(), 2) - 1);
  const std::optional<NodeId> place =
      free_place(scheduled() != nullptr
                     ? static_cast<NodeId>(std::ranges::find(asked_, scheduled()->node) - asked_.begin())
                 : races_next() ? last_place_ + (scenario_.programs.owned ? 0 : 1 + drawn[0] % others)
                                : drawn[0]);
  if (!place) return {};
  const NodeId node = asked_[*place];
  Operation operation = {.function = reads ? Operation::Function::read : Operation::Function::write,
                         .node = node,
                         .client = free_[node].front(),
                         .number = history_.operations() + 1,
                         .invoked = now};
  free_[node].pop_front();
  if (reads) {
    reads_.pop_back();
  } else {
    operation.version = ++written_;
    std::erase_if(faults_without_write_, [&](const FaultSpan& span) { return span.from + delay_ < now; });
    operation.value = value_of(kind_of(scenario_), scenario_, operation.version);
    keys_.give_key(operation, *place);
    last_place_ = *place;
  }
  return waiting_[operation.number] = operation;
}

void Generator::observe(const history::HistoryEvent& record) {
  const auto* operation = std::get_if<Operation>(&record);
  if (operation != nullptr && makes_messages_ && operation->result == Operation::Result::ok) {
    ++written_;
    last_message_ = operation->completed;
  }
  if (operation != nullptr && operation->result != Operation::Result::open &&
      waiting_.erase(operation->number) > 0)
    free_[operation->node].push_back(operation->client);
}

}  // namespace hearsay::workload
