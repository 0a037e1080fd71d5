// With distinct deltas, a sum shows which versions it counts. With small ones it is only right or wrong: a
// right sum shows all versions, and a wrong one none.

#include "workload/counter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "workload/flaws.hpp"
#include "workload/shown.hpp"
#include "workload/writes.hpp"

namespace hearsay::workload {
namespace {

/// Whether some of the small deltas add up to `sum`. `counts` says how often each is there.
bool is_sum_of_some(const std::map<std::int64_t, std::int64_t>& counts, std::int64_t sum) {
  std::int64_t most = 0;
  for (const auto& [delta, count] : counts) {  // to take a negative delta is not to take its opposite
    most += std::abs(delta) * count;
    if (delta < 0) sum -= delta * count;
  }
  if (sum < 0 || sum > most) return false;
  std::vector<std::int64_t> left(static_cast<std::size_t>(sum) + 1, -1);  // of this delta; -1: no such sum
  left[0] = 0;
  for (const auto& [delta, count] : counts) {
    const auto step = static_cast<std::size_t>(std::abs(delta));
    for (std::size_t i = 0; i < left.size(); ++i) {
      if (left[i] >= 0)
        left[i] = count;
      else if (i >= step && left[i - step] > 0)
        left[i] = left[i - step] - 1;
    }
  }
  return left.back() >= 0;
}

class Counter final : public Writes {
 public:
  explicit Counter(const Context& context)
      : Writes(context), is_distinct_(has_distinct_deltas(context.kind, context.scenario)) {}

  void went_down(NodeId node, Down how) override {
    Writes::went_down(node, how);
    sums_.erase(node);
  }

  Spread spread() const override {
    Spread spread = Writes::spread();
    spread.share_fate = true;
    return spread;
  }

 private:
  struct Sum {
    double value = 0;    // at the last read
    Tick read = 0;       // when that was sent
    double before = 0;   // what the sum was before it last fell
    Tick fell = kNever;  // when a read showed that
  };

  struct Totals {
    std::int64_t acknowledged = 0;
    std::int64_t least = 0;                            // all negative deltas
    std::int64_t most = 0;                             // all positive ones
    std::map<std::int64_t, std::int64_t> unsure = {};  // how many adds of each delta nobody acknowledged
  };

  bool only_grows() const { return context().kind.deltas.value_or(Deltas{}).least >= 0; }

  Totals totals() const {
    Totals totals;
    for (Slot slot = 0; slot < deltas_.size(); ++slot) {
      (deltas_[slot] < 0 ? totals.least : totals.most) += deltas_[slot];
      if (history().is_acknowledged(slot))
        totals.acknowledged += deltas_[slot];
      else
        ++totals.unsure[deltas_[slot]];
    }
    return totals;
  }

  /// Go leaves out a 0 if it is told to omit what is empty.
  bool is_readable(const Json& result) const override { return result.is_number() || result.is_null(); }

  std::vector<bool> shown_by(const Read& read, const Json& result) override {
    while (deltas_.size() < history().versions())
      deltas_.push_back(
          value_of(context().kind, context().scenario, static_cast<Version>(deltas_.size()) + 1));
    const double value = result.is_null() ? 0 : result.get<double>();
    const Totals all = totals();
    if (!read.is_late) note(read, value, all);
    std::vector<bool> held(deltas_.size());
    if (value < static_cast<double>(all.least) || value > static_cast<double>(all.most) ||
        value != std::floor(value))
      return held;
    const auto sum = static_cast<std::int64_t>(value);
    if (is_distinct_) return parts_of(sum);
    const bool is_all = only_grows() && sum == all.most;
    const bool may_judge = read.by == Read::By::last || (only_grows() && is_done());
    if (!is_all && !(may_judge && is_sum_of_some(all.unsure, sum - all.acknowledged))) return held;
    for (Slot slot = 0; slot < held.size(); ++slot) held[slot] = is_all || history().is_acknowledged(slot);
    return held;
  }

  void note(const Read& read, double value, const Totals& all) {
    const Tick now = cluster().now();
    Sum& sum = sums_[read.node];
    if (only_grows() && value < sum.value && read.follows) {
      sum.before = sum.value;
      sum.fell = now;
      warn({.text = fmt::format("reads go backwards: node {} had the sum {} at {}, and {} at {}", read.node,
                                sum.value, shown_time(sum.read), value, shown_time(now)),
            .flaw = kReadsGoBack,
            .node = read.node,
            .at = now});
    }
    if (value > static_cast<double>(all.most) && read.by != Read::By::last)
      warn({.text = fmt::format("node {} had the sum {} at {}, when clients had added only {}", read.node,
                                value, shown_time(now), all.most),
            .flaw = kSumOvershoots,
            .node = read.node,
            .at = now});
    sum.value = value;
    sum.read = read.asked;
  }

  /// The versions whose distinct deltas give this sum. None if no versions do.
  std::vector<bool> parts_of(std::int64_t sum) const {
    std::vector<bool> parts(deltas_.size());
    for (Slot slot = 0; slot < parts.size(); ++slot) {
      parts[slot] = (sum >> slot & 1) != 0;
      if (parts[slot]) sum -= deltas_[slot];
    }
    return sum == 0 ? parts : std::vector<bool>(parts.size());
  }

  void find_lacks(const std::vector<NodeId>& nodes, measure::Programs& found) const override {
    const Totals all = totals();
    std::map<NodeId, measure::Finding> wrong;
    for (const NodeId node : nodes) {
      if (history().life(node).acknowledged == history().acknowledged()) continue;
      constexpr double kMostCounted = 0x1p40;
      const double distance = std::abs(sums_.at(node).value - static_cast<double>(all.acknowledged));
      found.lacking += static_cast<std::uint64_t>(std::min(distance, kMostCounted));
      wrong[node] = wrong_sum(node, all);
    }
    if (!is_distinct_) {
      for (const auto& [node, finding] : wrong)
        (wrong.size() == nodes.size() ? found.gone : found.missing).push_back(finding);
      return;
    }
    for (Slot slot = 0; slot < history().versions(); ++slot) {
      const std::vector<NodeId> without = lacking(slot, nodes);
      if (!history().is_acknowledged(slot) || without.empty()) continue;
      measure::Finding finding = wrong.at(without.front());
      finding.version = Version{slot} + 1;
      (without.size() == nodes.size() ? found.gone : found.missing).push_back(std::move(finding));
    }
  }

  measure::Finding wrong_sum(NodeId node, const Totals& all) const {
    const Sum& sum = sums_.at(node);
    const double excess = sum.value - static_cast<double>(all.acknowledged);
    measure::Finding finding = {
        .text = fmt::format("node {} has the sum {} in the end, instead of {}: {} too {}{}", node, sum.value,
                            all.acknowledged, std::abs(excess), excess > 0 ? "much" : "little",
                            adds_worth(excess, all)),
        .flaw = kWrongSum,
        .node = node,
        .at = sum.read};
    if (const Slot unsure = history().versions() - history().acknowledged(); unsure > 0)
      finding.text +=
          fmt::format("; the {} that nobody acknowledged cannot explain that", shown_count(unsure, "add"));
    const History::Life& life = history().life(node);
    if (only_grows() && sum.value > static_cast<double>(all.most)) {
      finding.flaw = kCountsTwice;
    } else if (const std::optional<measure::Finding> suspicion = context().services.suspicion(node)) {
      finding.text += "; " + suspicion->text;
      finding.flaw = suspicion->flaw;
    } else if (sum.fell != kNever && sum.value < sum.before) {
      finding.text +=
          fmt::format("; its sum was {}, and had fallen at {}", sum.before, shown_time(sum.fell)) +
          cluster().logged(node, sum.fell, sum.fell);
      finding.flaw = kSumFalls;
      finding.at = sum.fell;
    } else if (life.killed != kNever) {
      finding.text += fmt::format("; it was killed at {}{}", shown_time(life.killed),
                                  life.wiped ? ", and its folder was wiped" : "");
      finding.at = life.killed;
    } else if (life.missed >= 0) {
      finding.text += fmt::format("; messages to it were lost until {}", shown_time(life.missed));
    }
    return finding;
  }

  /// Names the adds whose distinct deltas make up the error of a sum, as the end of a sentence. Empty if none
  /// do.
  std::string adds_worth(double excess, const Totals& all) const {
    constexpr std::size_t kMostNamed = 4;
    if (!is_distinct_ || std::abs(excess) > static_cast<double>(all.most - all.least) ||
        excess != std::floor(excess))
      return "";
    const bool counts_twice = only_grows() && excess > 0;
    const std::vector<bool> parts = parts_of(static_cast<std::int64_t>(counts_twice ? excess : -excess));
    std::vector<std::string> adds;
    for (Slot slot = 0; slot < parts.size(); ++slot)
      if (parts[slot])
        adds.push_back(fmt::format("{} at node {}", deltas_[slot], history().write(slot).node));
    if (adds.empty()) return "";
    const std::size_t more = adds.size() - std::min(adds.size(), kMostNamed);
    adds.resize(adds.size() - more);
    return fmt::format(", as if it {} the add{} of {}{}", counts_twice ? "counted twice" : "lacked",
                       adds.size() == 1 ? "" : "s", fmt::join(adds, ", "),
                       more == 0 ? "" : fmt::format(" and {} more", more));
  }

  bool is_distinct_;
  std::vector<std::int64_t> deltas_;  // by slot, up to the last read
  std::map<NodeId, Sum> sums_;        // since each node came up
};

}  // namespace

std::unique_ptr<Workload> make_counter(const Context& context) { return std::make_unique<Counter>(context); }

}  // namespace hearsay::workload
