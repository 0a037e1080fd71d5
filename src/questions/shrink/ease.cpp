// How much it takes to make a program fail: which faults, how long, how many nodes and writes.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/units.hpp"
#include "questions/shrink/shrinker.hpp"
#include "workload/generator.hpp"
#include "workload/kinds.hpp"

namespace hearsay::questions {
namespace {

/// A round number between two, if they are more than a fifth apart.
std::optional<std::int64_t> round_between(std::int64_t low, std::int64_t high, std::int64_t unit) {
  if (5 * (high - low) <= high) return {};
  while (20 * unit <= high - low) unit *= 10;
  const std::int64_t middle = (low + high + unit) / 2 / unit * unit;
  return low < middle && middle < high ? std::optional(middle) : std::nullopt;
}

class Easing {
 public:
  Easing(Shrinker& shrinker, bool keeps_nodes)
      : shrinker_(shrinker),
        keeps_nodes_(keeps_nodes),
        is_dear_(scenario::never_rests(shrinker.scenario())) {}

  /// If runs are dear, what makes the next ones cheaper comes first.
  std::vector<Threshold> run() {
    using Step = void (Easing::*)();
    const std::vector<Step> dear = {&Easing::write_less, &Easing::shorten_faults, &Easing::speed_up_links,
                                    &Easing::take_fewer_nodes};
    const std::vector<Step> cheap = {&Easing::begin_at_once,       &Easing::speed_up_links,
                                     &Easing::take_fewer_nodes,    &Easing::shorten_faults,
                                     &Easing::write_less,          &Easing::wait_less,
                                     &Easing::make_deltas_distinct};
    shrinker_.leave_out_faults();
    for (const Step step : is_dear_ ? dear : cheap) (this->*step)();
    return std::move(found_);
  }

 private:
  using End = Shrinker::End;
  using Of = Threshold::Of;
  using Change = std::function<Draft(std::int64_t value)>;

  const scenario::Scenario& now() const { return shrinker_.scenario(); }

  /// Tries those of the ascending `values` that are less than the one that fails, and moves the bounds.
  void narrow(Threshold& bounds, std::vector<std::int64_t> values, const Change& change) {
    std::erase_if(values, [&](std::int64_t value) { return value >= bounds.fails; });
    std::vector<Draft> milder;
    std::ranges::transform(values, std::back_inserter(milder), change);
    const std::vector<End> ends = shrinker_.take_first(milder);
    for (std::size_t i = 0; i < ends.size(); ++i) {
      if (ends[i] == End::fails) bounds.fails = values[i];
      if (ends[i] == End::passes) bounds.passes = values[i];
    }
  }

  /// Tries `values`, and then bisects. All values are multiples of `unit`.
  void find(Threshold bounds, const std::vector<std::int64_t>& values, std::int64_t unit,
            const Change& change) {
    narrow(bounds, values, change);
    while (const auto middle = round_between(bounds.passes.value_or(bounds.fails), bounds.fails, unit)) {
      narrow(bounds, {*middle}, change);
      if (bounds.passes != middle && bounds.fails != *middle) break;
    }
    bounds.is_least = bounds.fails <= values.front();
    found_.push_back(std::move(bounds));
  }

  /// A fault that is open before the first write that it hits would seem to need more time than it does.
  void begin_at_once() {
    Draft sooner = shrinker_.draft();
    if (sooner.faults() != 1 || shrinker_.length_key(0) != "for" || !sooner.time_of(0, "for")) return;
    shrinker_.take(
        sooner.set_time(0, "at", 0)
            .set("publish", "interval", format_duration(std::min(now().publish.interval, kMillisecond))));
  }

  void speed_up_links() {
    constexpr Duration kFast = 5 * kMillisecond;
    const Duration slowest = now().network.latency.value_or(DurationModel()).high;
    if (slowest > kFast && slowest != kNever &&
        shrinker_.take(shrinker_.draft().set("network", "latency", "1ms..5ms")) == End::passes)
      found_.push_back({.of = Of::latency, .fails = slowest, .passes = kFast});
  }

  /// Many servers refuse to form a cluster of two.
  void take_fewer_nodes() {
    std::vector<std::int64_t> values = {2, 3, 4, 5, 6, 7, 8, 9, 12, 16};
    if (is_dear_) values.erase(values.begin());
    if (!keeps_nodes_)
      find({Of::nodes, now().cluster.nodes}, values, 1,
           [this](std::int64_t nodes) { return shrinker_.with_nodes(static_cast<NodeId>(nodes)); });
  }

  void shorten_faults() {
    std::vector<Duration> values = {10 * kMillisecond, 300 * kMillisecond, 2 * kSecond, 8 * kSecond,
                                    30 * kSecond};
    const Duration unit = is_dear_ ? kSecond : kMillisecond;
    std::erase_if(values, [unit](Duration value) { return value < unit; });
    for (std::size_t i = 0; i < now().faults.size(); ++i) {
      const std::string key = shrinker_.length_key(i);
      if (const std::optional<Duration> length = shrinker_.draft().time_of(i, key))
        find({.of = Of::length, .fails = *length, .fault = now().faults[i].name}, values, unit,
             [&](Duration less) { return shrinker_.draft().set_time(i, key, less); });
    }
  }

  /// The writes take as long as before. Few writes often pass by chance, so that is no threshold.
  void write_less() {
    constexpr std::int64_t kFew = 50;
    const auto versions = static_cast<std::int64_t>(now().publish.versions);
    if (versions <= kFew) return;
    const Duration writing = now().publish.interval * versions;
    find({Of::writes, versions}, {20, kFew, 150, 400}, 1, [&](std::int64_t less) {
      return shrinker_.draft()
          .set("publish", "versions", less)
          .set("publish", "interval", format_duration(writing / less));
    });
    if (found_.back().passes < kFew) found_.pop_back();
  }

  /// Some programs lose versions when they are left alone. But a slow program needs the long time, so a
  /// shorter one counts only if the usual one passes.
  void wait_less() {
    const Duration quiet = now().clients.quiet.value_or(0);
    const auto with_quiet = [this](Duration less) {
      return shrinker_.draft().set("clients", "quiet", format_duration(less));
    };
    if (quiet <= workload::kMaelstromWaits) return;
    const Draft before = shrinker_.draft();
    const End end = shrinker_.take(with_quiet(workload::kMaelstromWaits));
    if (end == End::fails) shrinker_.take(before);
    if (end == End::passes) find({Of::quiet, quiet, workload::kMaelstromWaits}, {quiet}, kSecond, with_quiet);
  }

  /// With distinct deltas, a wrong sum shows which adds it lacks.
  void make_deltas_distinct() {
    const workload::Kind& kind = workload::kind_of(now());
    if (!kind.is_sum() || workload::has_distinct_deltas(kind, now()) ||
        now().publish.versions > static_cast<std::uint64_t>(kind.usual_versions))
      return;
    if (shrinker_.take(shrinker_.draft().set("clients", "deltas", "distinct")) == End::passes)
      found_.push_back({.of = Of::deltas, .passes = 0});
  }

  Shrinker& shrinker_;
  bool keeps_nodes_;
  bool is_dear_;
  std::vector<Threshold> found_;
};

}  // namespace

std::vector<Threshold> ease(Shrinker& shrinker, bool keeps_nodes) {
  return Easing(shrinker, keeps_nodes).run();
}

}  // namespace hearsay::questions
