#include "tools/bench/faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <string>
#include <vector>

#include "faults/fault_layer.hpp"
#include "tools/bench/exchange.hpp"

namespace hearsay::bench {
namespace {

using scenario::Fault;

constexpr NodeId kNodes = 1'000;
constexpr std::uint32_t kFanout = 3;
constexpr Duration kWindow = kSecond;
constexpr int kTimes = 5;

Fault rule(const std::string& kind, std::map<std::string, scenario::Value, std::less<>> parameters) {
  Fault fault;
  fault.name = kind;
  fault.kind = kind;
  fault.parameters = std::move(parameters);
  return fault;
}

Fault drop(const std::string& name = "drop") {
  Fault fault = rule("drop", {{"probability", 0.1}, {"what", std::string("request")}});
  fault.name = name;
  return fault;
}

std::vector<Fault> without_memory() {
  const DurationModel range{.low = kMillisecond, .high = 5 * kMillisecond};
  const scenario::PartitionSides halves{
      {.kind = scenario::Selector::Kind::ids, .ranges = {{0, kNodes / 2 - 1}}},
      {.kind = scenario::Selector::Kind::ids, .ranges = {{kNodes / 2, kNodes - 1}}}};
  return {drop(),
          rule("delay", {{"delay", range}, {"correlation", 0.0}}),
          rule("corrupt", {{"probability", 0.1}}),
          rule("duplicate", {{"probability", 0.1}, {"copies", std::uint64_t{1}}}),
          rule("reorder", {{"probability", 0.1}, {"delay", range}}),
          rule("reset", {{"probability", 0.1}}),
          rule("partition", {{"between", std::vector{halves}}, {"direction", std::string("both")}})};
}

std::vector<Fault> with_memory() {
  const DurationModel range{.low = kMillisecond, .high = 5 * kMillisecond};
  const std::pair<const std::string, scenario::Value> scope{"scope", std::string("to")};
  return {rule("burst", {{"probability", 0.1}, {"burst_length", 4.0}, {"1-h", 1.0}, {"1-k", 0.0}, scope}),
          rule("delay", {{"delay", range}, {"correlation", 0.5}}),
          rule("reorder", {{"probability", 0.1}, {"behind", std::uint64_t{2}}, {"at_most", kSecond}, scope}),
          rule("throttle", {{"rate", 1e6}, {"queue", std::uint64_t{100}}, scope})};
}

/// One batch each millisecond, with messages from all senders. After a hundred seconds, time starts again.
class Load {
 public:
  explicit Load(std::uint32_t senders) : from_(senders), life_(senders), at_(senders) {
    std::iota(from_.begin(), from_.end(), NodeId{0});
    for (std::uint32_t i = 0; i < senders * kFanout; ++i) to_.push_back((i * 331 + 13) % kNodes);
  }

  MessageBatch& next() {
    now_ = (now_ + kMillisecond) % (100 * kWindow);
    std::ranges::fill(at_, now_);
    batch_.start(0, 1, 1, kFanout, from_, life_, at_);
    std::ranges::copy(to_, batch_.to().begin());
    return batch_;
  }

 private:
  std::vector<NodeId> from_;
  std::vector<Incarnation> life_;
  std::vector<Tick> at_;
  std::vector<NodeId> to_;
  MessageBatch batch_;
  Tick now_ = 0;
};

/// Nanoseconds for each message that `work` takes on batches of `senders` senders: the least of several
/// measurements.
template <typename Work>
double nanoseconds(std::uint32_t senders, Work work) {
  const std::uint64_t batches = std::max<std::uint64_t>(2'000, 400'000 / senders);
  double least = 1e9;
  for (int time = 0; time < kTimes; ++time) {
    Load load(senders);
    const double begin = cpu_seconds();
    for (std::uint64_t i = 0; i < batches; ++i) work(load.next());
    least = std::min(least, (cpu_seconds() - begin) * 1e9 / static_cast<double>(batches * senders * kFanout));
  }
  return least;
}

/// What a fault layer with these rules adds to the cost of a batch.
double cost(const std::vector<Fault>& rules, std::uint32_t senders) {
  faults::FaultLayer layer(rules, 1, kNodes);
  const double alone = nanoseconds(senders, [](MessageBatch&) {});
  MessageBatch gone;
  const double judged = nanoseconds(senders, [&](MessageBatch& batch) {
    layer.apply(batch);
    if (batch.has_marks()) layer.holds().keep(batch);
    while (layer.next_copies() != nullptr) continue;
    while (layer.holds().depart(gone)) continue;
  });
  return std::max(0.0, judged - alone);
}

void show(const std::string& what, double measured, double bound, const char* unit = " ns") {
  const std::string figure = fmt::format("{:.2f}{}", measured, unit);
  const std::string demanded = fmt::format("<= {}{}", bound, unit);
  fmt::print("{:<52}{:>12}{:>14}{}\n", what, figure, demanded, measured <= bound ? "" : "  missed");
}

std::vector<Fault> open_ones(std::size_t count) {
  std::vector<Fault> rules;
  for (std::size_t i = 0; i < count; ++i) rules.push_back(drop(fmt::format("drop {}", i)));
  return rules;
}

/// A hundred rules, one of which is open at any time.
std::vector<Fault> one_after_the_other() {
  std::vector<Fault> rules = open_ones(100);
  for (std::size_t i = 0; i < rules.size(); ++i)
    rules[i].window = {.at = static_cast<Tick>(i) * kWindow, .length = kWindow};
  return rules;
}

std::vector<Fault> closed() {
  std::vector<Fault> rules = open_ones(1);
  rules[0].window.at = kHour;
  return rules;
}

}  // namespace

void run_faults() {
  constexpr std::uint32_t kFull = 256;
  fmt::print("{:<52}{:>12}{:>14}\n", "a message, of batches that are full", "measured", "demanded");
  show("no rule is open", cost(closed(), kFull), 1);
  for (const Fault& each : without_memory()) show(each.kind, cost({each}, kFull), 10);
  fmt::print("\na message, in batches of one sender\n");
  show("no rule is open", cost(closed(), 1), 100);
  for (const Fault& each : without_memory()) show(each.kind, cost({each}, 1), 100);
  for (const Fault& each : with_memory()) show(each.kind + ", with a memory", cost({each}, 1), 100);
  fmt::print("\nrules that are open, and others\n");
  const double one = cost(open_ones(1), kFull);
  for (const std::size_t count : {2, 4, 8, 16, 32})
    show(fmt::format("{} open ones: of so many times one", count),
         cost(open_ones(count), kFull) / (static_cast<double>(count) * one), 1.2, "x");
  show("100, of which one is open: of that one alone", cost(one_after_the_other(), kFull) / one, 1.2, "x");
}

}  // namespace hearsay::bench
