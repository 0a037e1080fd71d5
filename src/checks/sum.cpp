// Checks a counter. At the end, each node's sum must include all acknowledged adds, and may include some
// unacknowledged ones. At no time may a node have a sum that the adds cannot produce.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/evaluation/shortfall.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/gaps.hpp"
#include "workload/kinds.hpp"
#include "workload/sums.hpp"

namespace hearsay::checks {
namespace {

class Sums final : public Check {
 public:
  explicit Sums(const Context& context)
      : Check(context),
        only_grows_(workload::kind_of(context.scenario).only_grows()),
        is_distinct_(workload::has_distinct_deltas(workload::kind_of(context.scenario), context.scenario)) {}

  void observe(const history::HistoryEvent& record) override {
    if (const auto* change = history::going_down(record)) sums_.erase(change->node);
    if (const auto* sample = std::get_if<history::Sample>(&record);
        sample != nullptr && sample->sum && !sample->is_late)
      note(*sample, *sample->sum);
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    if (first_fall_) run_result.add(kWarning, *first_fall_);
    std::vector<NodeId> nodes = history_.readable_nodes();
    std::erase_if(nodes, [this](NodeId node) { return !sums_.contains(node); });
    const Totals all = workload::totals_of(observed_);
    std::map<NodeId, metrics::Finding> wrong;
    bool is_unchecked = false;
    for (const NodeId node : nodes) {
      if (!history_.required_writes().is_missing_any(node, 0)) continue;
      if (!is_distinct_ && !must_keep_all()) {
        if (std::exchange(is_unchecked, true)) continue;
        GapCount unchecked(kMissing, GapCount::Kind::unchecked);
        unchecked.add([node] { return fmt::format("a sum does not show which adds node {} lacks", node); },
                      observed_.acknowledged() - observed_.holder(node).acknowledged);
        unchecked.report(run_result);
        continue;
      }
      constexpr double kMaxCounted = 0x1p40;
      const double distance = std::abs(sums_.at(node).value - static_cast<double>(all.acknowledged));
      wrong[node] = wrong_sum(node, all);
      wrong[node].mark = kMarkOfSums;
      wrong[node].missing = static_cast<std::uint64_t>(std::min(distance, kMaxCounted));
      wrong[node].scope = {{metrics::Symptom::missing_data},
                           {{kInitiator}}};  // The missing adds may be those of any node.
    }
    // Report the first sum that the adds cannot produce. Skip it if that node's final sum is impossible too,
    // since the finding about the final sum is more informative.
    if (impossible_ && !(wrong.contains(impossible_->node) && demands_delivery(scenario_) &&
                         !is_possible(sums_.at(impossible_->node).value, all)))
      run_result.add(kCrashes, *impossible_);
    if (!is_distinct_) {
      for (const auto& [node, finding] : wrong)
        run_result.add(wrong.size() == nodes.size() ? kGone : kMissing, finding);
      return;
    }
    for (VersionIndex index = 0; index < observed_.versions(); ++index) {
      const history::NodesMissingWrite missing_data = history_.required_writes().of(index, nodes);
      if (!observed_.is_acknowledged(index) || missing_data.sure.empty() ||
          !wrong.contains(missing_data.sure.front()))
        continue;
      metrics::Finding finding = wrong.at(missing_data.sure.front());
      finding.version = Version{index} + 1;
      finding.scope = history_.required_writes().scope_of(index, missing_data.sure);
      finding.missing = missing_data.sure.size();
      run_result.add(missing_data.is_held ? kMissing : kGone, std::move(finding));
    }
  }

 private:
  using Totals = workload::Totals;

  struct Sum {
    double value = 0;    // The sum at the latest read.
    Tick read = 0;       // When that read was sent.
    double before = 0;   // The sum before it last decreased.
    Tick fell = kNever;  // When a read showed that decrease.
  };

  bool must_keep_all() const {
    const VersionIndex all = observed_.versions();
    for (NodeId node = 0; node < history_.nodes(); ++node)
      if (history_.lifecycles().of(node).is_stopped_or_off) return false;
    return all == 0 || observed_.write(0).asked >=
                           std::max(history_.lifecycles().last_gap(), history_.lifecycles().expired_before());
  }

  static bool is_possible(double sum, const Totals& all) {
    return sum >= static_cast<double>(all.min) && sum <= static_cast<double>(all.max) &&
           sum == std::floor(sum);
  }

  void note(const history::Sample& sample, double value) {
    Sum& sum = sums_[sample.node];
    if (only_grows_ && value < sum.value && sample.follows) {
      sum.before = sum.value;
      sum.fell = sample.at;
      if (!first_fall_)
        first_fall_ = {
            .text = fmt::format("reads go backwards: node {} had the sum {} at {}, and {} at {}", sample.node,
                                sum.value, format_time(sum.read), value, format_time(sample.at)),
            .kind = kReadsGoBack,
            .node = sample.node,
            .at = sample.at};
    }
    if (const Totals all = workload::totals_of(observed_); !impossible_ && !is_possible(value, all))
      impossible_ = {.text = fmt::format("node {} had the sum {} at {}, when the adds of clients could give "
                                         "only a whole number from {} to {}",
                                         sample.node, value, format_time(sample.at), all.min, all.max),
                     .kind = kWrongValue,
                     .node = sample.node,
                     .at = sample.at};
    sum.value = value;
    sum.read = sample.asked;
  }

  metrics::Finding wrong_sum(NodeId node, const Totals& all) const {
    const Sum& sum = sums_.at(node);
    const double excess = sum.value - static_cast<double>(all.acknowledged);
    metrics::Finding finding = {
        .text = fmt::format("node {} has the sum {} at the end, instead of {}: {} too {}{}", node, sum.value,
                            all.acknowledged, std::abs(excess), excess > 0 ? "high" : "low",
                            adds_worth(excess, all)),
        .kind = kWrongSum,
        .node = node,
        .at = sum.read};
    if (const VersionIndex unsure = observed_.versions() - observed_.acknowledged(); unsure > 0)
      finding.text +=
          fmt::format(". The {} that nobody acknowledged cannot explain that", format_count(unsure, "add"));
    const history::ObservedVersions::Holder& holder = observed_.holder(node);
    if (only_grows_ && sum.value > static_cast<double>(all.max)) {
      finding.kind = kCountsTwice;
    } else if (const history::Hint* suspicion = history_.hint(node, history::Hint::About::versions)) {
      finding.text += ". " + capitalized(suspicion->text);
      finding.kind = suspicion->kind;
    } else if (sum.fell != kNever && sum.value < sum.before) {
      finding.text += fmt::format(". Its sum had been {}, but a read at {} showed less", sum.before,
                                  format_time(sum.fell));
      finding.kind = kSumFalls;
      finding.at = sum.fell;
    } else if (holder.killed != kNever) {
      finding.text += ". " + history_.outages().text_of(*history_.outages().absence(node, holder.killed - 1),
                                                        "it", finding.attributed_faults);
      finding.at = holder.killed;
    } else if (holder.missed >= 0) {
      finding.text += fmt::format(". Messages to it were lost until {}", format_time(holder.missed));
    }
    return finding;
  }

  /// Returns the end of a sentence that names the adds which explain `excess`, the error of a sum, such as ",
  /// as if it lacked 1 add: +4 at node 2". That is possible only if all adds have distinct amounts. Returns
  /// "" if no adds explain the error.
  std::string adds_worth(double excess, const Totals& all) const {
    constexpr std::size_t kMaxNamed = 4;
    if (!is_distinct_ || std::abs(excess) > static_cast<double>(all.max - all.min) ||
        excess != std::floor(excess))
      return "";
    const bool counts_twice = only_grows_ && excess > 0;
    std::vector<std::string> adds;
    for (const VersionIndex index :
         workload::parts_of(static_cast<std::int64_t>(counts_twice ? excess : -excess), observed_))
      adds.push_back(
          fmt::format("{:+} at node {}", observed_.write(index).value, observed_.write(index).node));
    if (adds.empty()) return "";
    const std::size_t more = adds.size() - std::min(adds.size(), kMaxNamed);
    adds.resize(adds.size() - more);
    return fmt::format(", as if it {} {}{}: {}{}", counts_twice ? "counted" : "lacked",
                       format_count(adds.size() + more, "add"), counts_twice ? " twice" : "",
                       fmt::join(adds, ", "), more == 0 ? "" : fmt::format(" and {} more", more));
  }

  bool only_grows_;
  bool is_distinct_;
  std::map<NodeId, Sum> sums_;  // By node, for its current incarnation.
  std::optional<metrics::Finding> first_fall_;
  std::optional<metrics::Finding> impossible_;  // The finding for the first sum that the adds cannot produce.
};

}  // namespace

Kind sum() { return {.name = "sum", .make = make<Sums>}; }

}  // namespace hearsay::checks
