#include "scenario/stretch.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "scenario/fault_times.hpp"

namespace hearsay::scenario {
namespace {

struct FaultScaling {
  double factor = 1;
  bool is_full = false;  ///< Whether each fault is also lengthened to at least `run.stretch`.
  /// Whether the write interval grows, so that the last write keeps its position among the faults. Otherwise
  /// all writes keep their times.
  bool moves_writes = false;
};

// The ways to lengthen, or *stretch*, the faults of a regression test. Consecutive seeds cycle through them,
// and {} changes nothing. Some bugs occur only if a step falls between two timeouts of the program, so the
// factors are close together.
constexpr auto kStretches = std::to_array<FaultScaling>({{},
                                                         {4, true, true},
                                                         {2, false, true},
                                                         {},
                                                         {1, true},
                                                         {2},
                                                         {},
                                                         {3, false, true},
                                                         {1.4, false, true},
                                                         {}});

FaultScaling stretch_of(const RunConfig& run, std::uint64_t seed) {
  return run.stretch && run.exact_seed ? kStretches.at((seed - *run.exact_seed) % kStretches.size())
                                       : FaultScaling();
}

/// Returns how long `fault` lasts, or 0 if it repeats or has no end. For a fault that takes nodes down one
/// after the other, this is the time for one node, which is called a *turn*.
Duration span_of(const Fault& fault) {
  const Duration length = length_of_turn(fault);
  return fault.window.every != 0 || length == kNever ? 0 : length;
}

Tick end_of_last_turn(const Fault& fault, NodeId nodes) {
  return fault.window.at + (span_of(fault) == 0 ? 0 : length_of_opening(fault, nodes));
}

void set_downtime(Fault& fault, const DurationModel& downtime) {
  fault.parameters.insert_or_assign(std::string(fault.traits().downtime_key), downtime);
}

void lengthen(Fault& fault, Duration more) {
  if (more == 0) return;
  if (fault.window.length != kNever) {
    fault.window.length += more;
  } else if (DurationModel longer = fault.traits().downtime.value(); longer.high != kNever) {
    longer.low += more;
    longer.high += more;
    set_downtime(fault, longer);
  }
}

/// The piecewise linear mapping from original times to stretched times.
class StretchedTime {
 public:
  StretchedTime(const std::vector<Fault>& faults, NodeId nodes, double factor, Duration min) {
    for (const Fault& fault : faults)
      spans_.insert({{fault.window.at, {}}, {end_of_last_turn(fault, nodes), {}}});
    const auto extra = [factor](const Span& span) {
      return static_cast<Duration>((factor - 1) * static_cast<double>(span.length) / kMillisecond) *
             kMillisecond;
    };
    for (auto span = spans_.begin(); span != spans_.end() && std::next(span) != spans_.end(); ++span) {
      span->second.length = std::next(span)->first - span->first;
      if (span->second.length >= kSecond) span->second.more = extra(span->second);
    }
    for (const Fault& fault : faults) {
      if (span_of(fault) == 0) continue;
      Span& longest =
          std::ranges::max_element(spans_.find(fault.window.at), spans_.find(end_of_last_turn(fault, nodes)),
                                   {}, [](const auto& each) { return each.second.length; })
              ->second;
      longest.more =
          std::max({longest.more, extra(longest), count_turns(fault, nodes) * (min - span_of(fault))});
    }
  }

  /// Returns by how much the instant `time` is delayed.
  Duration shift_of(Tick time) const {
    Duration shift = 0;
    for (const auto& [begin, span] : spans_)
      if (span.more > 0)
        shift += static_cast<Duration>(
            static_cast<double>(span.more) *
            std::clamp(static_cast<double>(time - begin) / static_cast<double>(span.length), 0.0, 1.0));
    return shift;
  }

  Tick last_step() const { return spans_.empty() ? 0 : spans_.rbegin()->first; }

 private:
  struct Span {
    Duration length = 0;
    Duration more = 0;
  };
  // The intervals between consecutive starts and ends of faults, by their original start times.
  std::map<Tick, Span> spans_;
};

}  // namespace

void apply_stretch(Scenario& scenario) {
  constexpr Duration kUsualEnding = 30 * kSecond;
  RunConfig& run = scenario.run;
  const FaultScaling stretch = stretch_of(run, scenario.seed);
  if (stretch.factor == 1 && !stretch.is_full) return;
  const NodeId nodes = scenario.cluster.nodes;
  const StretchedTime time(scenario.faults, nodes, stretch.factor,
                           stretch.is_full ? run.stretch.value_or(0) : 0);
  run.unstretched = std::make_shared<const Scenario>(scenario);
  for (Fault& fault : scenario.faults) {
    const Duration shift = time.shift_of(fault.window.at);
    lengthen(fault, (time.shift_of(end_of_last_turn(fault, nodes)) - shift) / count_turns(fault, nodes));
    fault.window.at += shift;
  }
  if (const auto writes = static_cast<Duration>(scenario.publish.versions);
      stretch.moves_writes && writes > 0)
    scenario.publish.interval +=
        time.shift_of(writes * scenario.publish.interval) / writes / kMillisecond * kMillisecond;
  const Tick last = time.last_step();
  if (!scenario.programs.server) {
    scenario.publish.deadline += time.shift_of(last);
    return;
  }
  // The time after the last step is stretched, too, since a bug may appear only one timeout later.
  const Duration ending = std::max<Duration>(run.length - last, 0) + kUsualEnding;
  run.length = last + time.shift_of(last) +
               static_cast<Duration>(stretch.factor * static_cast<double>(ending)) - kUsualEnding;
}

void undo_stretch(Scenario& scenario) {
  const std::shared_ptr<const Scenario> before = std::exchange(scenario.run.unstretched, nullptr);
  if (before == nullptr) return;
  scenario.run.length = before->run.length;
  scenario.publish.interval = before->publish.interval;
  scenario.publish.deadline = before->publish.deadline;
  for (Fault& fault : scenario.faults)
    if (const auto same = std::ranges::find(before->faults, fault.name, &Fault::name);
        same != before->faults.end()) {
      fault.window = same->window;
      if (const auto downtime = same->traits().downtime) set_downtime(fault, *downtime);
    }
}

bool is_fully_stretched(const RunConfig& run, std::uint64_t seed) { return stretch_of(run, seed).is_full; }

Duration longest_stretch(const std::string& fault, const Scenario& scenario, std::uint64_t seed,
                         std::uint32_t runs) {
  if (!scenario.run.stretch) return 0;
  Scenario each = scenario;
  Duration longest = 0;
  for (std::uint32_t run = 0; run < runs; ++run) {
    set_seed(each, seed + run);
    if (const auto own = std::ranges::find(each.faults, fault, &Fault::name);
        own != each.faults.end() && each.run.unstretched)
      longest = std::max(longest, span_of(*own));
  }
  return longest;
}

}  // namespace hearsay::scenario
