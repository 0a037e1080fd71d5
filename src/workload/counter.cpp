#include "workload/counter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "workload/flaws.hpp"
#include "workload/shown.hpp"
#include "workload/writes.hpp"

namespace hearsay::workload {
namespace {

class Counter final : public Writes {
 public:
  using Writes::Writes;

  void went_down(NodeId node, Down how) override {
    Writes::went_down(node, how);
    if (how != Down::crashed) sums_.erase(node);
  }

  /// A sum is not seen in messages.
  std::vector<Slot> sent(NodeId from, const Json&) override {
    history().sent_other(from);
    return {};
  }

  void conclude(measure::Programs& found) const override {
    Writes::conclude(found);
    const Services& services = context().services;
    if (!services.overwrote() && !services.refused()) return;
    for (std::vector<measure::Finding>* findings : {&found.gone, &found.missing})
      for (measure::Finding& finding : *findings)
        finding.flaw = services.overwrote() ? kLostUpdate : kCasNotRepeated;
  }

  Spread spread() const override {
    Spread spread = Writes::spread();
    spread.share_fate = true;
    return spread;
  }

 private:
  struct Sum {
    double value = 0;     // at the last read
    double greatest = 0;  // of all reads
    Tick fell = kNever;   // when the sum fell below `greatest`
  };

  std::int64_t value_of(Version version) const override { return std::int64_t{1} << (version - 1); }
  bool reads_early() const override { return true; }
  bool is_readable(const Json& result) const override { return result.is_number(); }

  void read(NodeId node, const Json& result) override {
    const auto value = result.get<double>();
    history().read(node, versions_in(value), cluster().now());
    Sum& sum = sums_[node];
    if (value >= sum.greatest)
      sum = {.greatest = value};
    else
      sum.fell = std::min(sum.fell, cluster().now());
    sum.value = value;
  }

  /// The sum of the deltas of those versions for which `counts` is true.
  double total(auto counts) const {
    std::int64_t sum = 0;
    for (Slot slot = 0; slot < history().versions(); ++slot)
      if (counts(slot)) sum += value_of(slot + 1);
    return static_cast<double>(sum);
  }
  double least() const {
    return total([this](Slot slot) { return value_of(slot + 1) < 0; });
  }
  double most() const {
    return total([this](Slot slot) { return value_of(slot + 1) > 0; });
  }

  /// The versions whose deltas give this sum. Empty if no versions do.
  std::vector<Version> versions_in(double sum) const {
    if (sum < least() || sum > most()) return {};
    std::vector<Version> versions;
    auto rest = static_cast<std::int64_t>(sum);
    for (Version version = 1; version <= history().versions(); ++version) {
      if ((rest >> (version - 1) & 1) == 0) continue;
      versions.push_back(version);
      rest -= value_of(version);
    }
    return versions;
  }

  std::optional<measure::Finding> explain(Slot slot, NodeId node) const override {
    if (!sums_.contains(node)) return {};
    const Sum& sum = sums_.at(node);
    const double added = total([this](Slot each) { return history().is_acknowledged(each); });
    const auto finding = [&](const std::string& why, const measure::Flaw& flaw) {
      return measure::Finding{.text = fmt::format("node {} has the sum {} in the end, instead of {}{}", node,
                                                  sum.value, added, why),
                              .flaw = flaw};
    };
    const bool only_grows = least() == 0;
    if (sum.value > most() || (!only_grows && sum.value < least()))
      return finding(": it counts too much", kCountsTwice);
    if (only_grows && sum.fell != kNever)
      return finding(fmt::format(": its sum was {}, and fell at {}", sum.greatest, shown_time(sum.fell)),
                     kSumFalls);
    if (history().trail(slot, node).told_before != kNever)
      return finding(fmt::format(": it was killed after it acknowledged {}", value_of(slot + 1)),
                     history().life(node).wiped ? kNotRecovered : kSumNotStored);
    return finding("", kWrongSum);
  }

  std::map<NodeId, Sum> sums_;  // a kill erases the sum of its node
};

}  // namespace

std::unique_ptr<Workload> make_counter(const Context& context) { return std::make_unique<Counter>(context); }

}  // namespace hearsay::workload
