#include "questions/try/thresholds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "base/units.hpp"
#include "questions/try/servers.hpp"
#include "workload/kinds.hpp"

namespace hearsay::questions {
namespace {

/// Sets one quantity of an attempt.
using SetQuantity = std::function<void(Attempt& attempt, std::int64_t value)>;

/// Between which values a quantity makes the program fail.
struct Bounds {
  std::optional<std::int64_t> survives;
  std::int64_t fails;
};

/// A round number between two, if they are more than a fifth apart.
std::optional<std::int64_t> round_between(std::int64_t low, std::int64_t high, std::int64_t unit) {
  if (5 * (high - low) <= high) return {};
  while (20 * unit <= high - low) unit *= 10;
  const std::int64_t middle = (low + high + unit) / 2 / unit * unit;
  return low < middle && middle < high ? std::optional(middle) : std::nullopt;
}

class Easing {
 public:
  Easing(runner::Runner& runner, const Subject& subject, const Attempt& failing, Duration most,
         runner::Listener& listener)
      : runner_(runner), subject_(subject), limit_(most), progress_(listener), found_{failing, {}} {}

  Thresholds run() {
    progress_.say("finding out how much it takes");
    leave_out_faults();
    if (subject_.server) return ease_servers();
    begin_at_once();
    speed_up_links();
    take_fewer_nodes();
    shorten_faults();
    write_less();
    wait_less();
    make_deltas_distinct();
    return std::move(found_);
  }

 private:
  const Attempt& now() const { return found_.mildest; }

  /// Their runs are dear. So what makes the next ones cheaper comes first.
  Thresholds ease_servers() {
    write_less();
    shorten_faults();
    speed_up_links();
    take_fewer_nodes();
    return std::move(found_);
  }

  /// Goes on with the first of these attempts that fails. Returns, for it and those before it, whether it
  /// failed; nothing for a run that judged nothing.
  std::vector<std::optional<bool>> take_first(const std::vector<Attempt>& milder) {
    std::vector<scenario::Scenario> scenarios;
    scenarios.reserve(milder.size());
    for (const Attempt& attempt : milder) scenarios.push_back(scenario_of(attempt, subject_));
    std::vector<std::optional<bool>> failed;
    const auto take = [&](std::size_t i, const runner::Runs& run) {
      const measure::Outcome* const outcome = runner::outcome_unless_refused(run);
      const bool fails = outcome != nullptr && questions::fails(subject_, *outcome);
      const bool has_verdict = fails || (outcome != nullptr && is_judged(*outcome));
      failed.push_back(has_verdict ? std::optional(fails) : std::nullopt);
      if (fails) found_.mildest = milder[i];
      return !fails;
    };
    runner_.run_each(scenarios, take, limit_);
    return failed;
  }

  std::optional<bool> fails(const Attempt& milder) {
    const auto failed = take_first({milder});
    return failed.empty() ? std::nullopt : failed.front();
  }

  /// Tries those of the ascending `values` that lie between the bounds, and moves the bounds.
  void narrow(Bounds& bounds, std::vector<std::int64_t> values, const SetQuantity& change) {
    std::erase_if(values, [&](std::int64_t value) { return value >= bounds.fails; });
    std::vector<Attempt> milder(values.size(), now());
    for (std::size_t i = 0; i < values.size(); ++i) change(milder[i], values[i]);
    const auto failed = take_first(milder);
    for (std::size_t i = 0; i < failed.size(); ++i) {
      if (failed[i] == true) bounds.fails = values[i];
      if (failed[i] == false) bounds.survives = values[i];
    }
  }

  /// Tries `values`, and then bisects. All values are multiples of `unit`.
  Bounds find_bounds(std::int64_t failing, const std::vector<std::int64_t>& values, std::int64_t unit,
                     const SetQuantity& change) {
    Bounds bounds = {std::nullopt, failing};
    narrow(bounds, values, change);
    while (const auto middle = round_between(bounds.survives.value_or(bounds.fails), bounds.fails, unit)) {
      narrow(bounds, {*middle}, change);
      if (bounds.survives != middle && bounds.fails != *middle) break;
    }
    return bounds;
  }

  void leave_out_faults() {
    for (std::size_t i = now().faults.size(); i-- > 0;) {
      Attempt milder = now();
      milder.faults.erase(milder.faults.begin() + static_cast<std::ptrdiff_t>(i));
      fails(milder);
    }
    if (now().faults.empty()) found_.lines.emplace_back("fails without any fault");
  }

  /// A fault that is open before the first write that it hits would seem to need more time than it does.
  void begin_at_once() {
    if (now().faults.size() != 1 || !now().faults[0].length || now().faults[0].kind == "kill" ||
        now().faults[0].kind == "upgrade")
      return;
    Attempt sooner = now();
    sooner.faults[0].at = 0;
    sooner.interval = std::min(sooner.interval, kMillisecond);
    fails(sooner);
  }

  void speed_up_links() {
    if (now().latency == kFastLinks || now().latency == "1ms") return;
    Attempt milder = now();
    milder.latency = kFastLinks;
    if (fails(milder) == false)
      found_.lines.push_back(
          fmt::format("survives a latency of {}, fails with {}", kFastLinks, now().latency));
  }

  void take_fewer_nodes() {
    if (subject_.nodes) return;
    NodeId least = subject_.server ? kLeastServers : 2;
    for (const PlannedFault& fault : now().faults) least = std::max(least, fault.least_nodes);
    std::vector<std::int64_t> values = {2, 3, 4, 5, 6, 7, 8, 9, 12, 16};
    std::erase_if(values, [least](std::int64_t nodes) { return nodes < least; });
    const Bounds bounds = find_bounds(now().nodes, values, 1, [](Attempt& attempt, std::int64_t nodes) {
      std::optional<std::uint32_t>& clients = attempt.clients.count;
      if (clients && attempt.interval > 0) clients = *clients / attempt.nodes * static_cast<NodeId>(nodes);
      attempt.nodes = static_cast<NodeId>(nodes);
    });
    if (bounds.survives)
      found_.lines.push_back(
          fmt::format("survives {} nodes, fails from {} nodes on", *bounds.survives, bounds.fails));
  }

  /// A faster upgrade is not a milder one.
  void shorten_faults() {
    for (std::size_t i = 0; i < now().faults.size(); ++i)
      if (now().faults[i].kind != "upgrade") shorten_fault(i);
  }

  void shorten_fault(std::size_t index) {
    const std::optional<Duration> length = now().faults[index].length;
    if (!length) return;
    std::vector<Duration> values = {10 * kMillisecond, 300 * kMillisecond, 2 * kSecond, 8 * kSecond,
                                    30 * kSecond};
    const Duration unit = subject_.server ? kSecond : kMillisecond;
    std::erase_if(values, [unit](Duration value) { return value < unit; });
    const Bounds bounds = find_bounds(*length, values, unit, [index](Attempt& attempt, Duration less) {
      attempt.faults[index].length = less;
    });
    const std::string& noun = now().faults[index].noun;
    const std::string what = noun + (noun.starts_with("a ") ? " of" : " for");
    found_.lines.push_back(bounds.survives
                               ? fmt::format("survives {} {}, fails from {} on", what,
                                             format_duration(*bounds.survives), format_duration(bounds.fails))
                               : fmt::format("fails with {} {}", what, format_duration(bounds.fails)));
  }

  /// The writes take as long as before. Few writes often pass by chance, so that gets no line.
  void write_less() {
    constexpr std::int64_t kFew = 50;
    const auto versions = static_cast<std::int64_t>(now().versions);
    if (versions <= kFew) return;
    const Duration writing = now().interval * versions;
    const Bounds bounds =
        find_bounds(versions, {20, kFew, 150, 400}, 1, [writing](Attempt& attempt, std::int64_t less) {
          attempt.versions = static_cast<std::uint64_t>(less);
          attempt.interval = writing / less;
        });
    if (bounds.survives >= kFew)
      found_.lines.push_back(
          fmt::format("survives {} writes, fails from {} writes on", *bounds.survives, bounds.fails));
  }

  /// Some programs lose versions when they are left alone.
  void wait_less() {
    const Duration quiet = now().clients.quiet.value_or(kUsualQuiet);
    if (quiet <= kUsualQuiet) return;
    Attempt milder = now();
    const Attempt before = now();
    milder.clients.quiet = kUsualQuiet;
    if (fails(milder) != false) {
      found_.mildest = before;  // a slow program needs the long time
      return;
    }
    const Bounds bounds = find_bounds(quiet, {kUsualQuiet}, kSecond,
                                      [](Attempt& attempt, Duration less) { attempt.clients.quiet = less; });
    found_.lines.push_back(fmt::format("survives a quiet time of {}, fails from {} on",
                                       format_duration(bounds.survives.value_or(kUsualQuiet)),
                                       format_duration(bounds.fails)));
  }

  /// With distinct deltas, a wrong sum shows which adds it lacks.
  void make_deltas_distinct() {
    const workload::Kind& kind = workload::kind_named(subject_.workload);
    if (!kind.is_sum() || now().versions > static_cast<std::uint64_t>(kind.usual_versions)) return;
    Attempt clearer = now();
    clearer.clients.deltas = "distinct";
    if (fails(clearer) == false)
      found_.lines.emplace_back("survives deltas that all differ, fails with 0 to 4");
  }

  runner::Runner& runner_;
  const Subject& subject_;
  runner::TimeLimit limit_;
  runner::ProgressLine progress_;
  Thresholds found_;
};

}  // namespace

Thresholds find_thresholds(runner::Runner& runner, const Subject& subject, const Attempt& failing,
                           Duration most, runner::Listener& listener) {
  return Easing(runner, subject, failing, most, listener).run();
}

// Maelstrom's only fault is a partition in both directions. It changes after 10 s on average.
std::string beyond_maelstrom(const Attempt& attempt) {
  constexpr Duration kLongestPartition = 20 * kSecond;
  for (const PlannedFault& fault : attempt.faults) {
    if (!fault.maelstrom_has_it) return fmt::format("Maelstrom has no fault like {}", quote(fault.name));
    if (fault.length > kLongestPartition) return "Maelstrom's partitions last about 10s";
  }
  return "";
}

}  // namespace hearsay::questions
