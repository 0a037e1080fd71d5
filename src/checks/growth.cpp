// Checks for leaks: while a fault repeats, neither the resources that a node uses nor its traffic may grow
// with each repeat.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/text.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

constexpr const char* kNoRepeats = "no fault with \"every\" dropped packets or acted on a node 12 times";
constexpr const char* kNoRepeatsWithoutWrites =
    "no fault with \"every\" dropped packets or acted on a node 12 times in a run without writes";

constexpr std::string_view kLeaks = "leaks";
constexpr std::string_view kBloat = "bloat";
constexpr std::uint64_t kMebibyte = 1 << 20;

/// A quantity that may leak, with the thresholds from which its growth counts.
struct Resource {
  std::uint64_t metrics::ResourceUsage::* amount;
  std::string_view metric;
  std::string_view what;  // Its name in the text of a finding.
  double min_step;        // The least growth in each repeat.
  std::uint64_t min = 0;  // The least total growth.
  double min_factor = 1;
};

// Memory must at least double, since a garbage collector may let the heap double before it runs.
constexpr std::array<Resource, 6> kResources = {
    {{&metrics::ResourceUsage::sockets, kLeaks, "open sockets", 0.5},
     {&metrics::ResourceUsage::files, kLeaks, "open files", 0.5},
     {&metrics::ResourceUsage::threads, kLeaks, "threads", 0.5},
     {&metrics::ResourceUsage::memory, kLeaks, "memory", 1 << 16, 16 * kMebibyte, 2},
     {&metrics::ResourceUsage::largest, kBloat, "largest packet", 4},
     {&metrics::ResourceUsage::packets, kBloat, "traffic", 1, 0, 1.5}}};

class Growth final : public Check {
 public:
  static constexpr std::size_t kMinRepeats = 12;

  explicit Growth(const Context& context)
      : Check(context), usage_(context.history.nodes()), last_hits_(context.scenario.faults.size() + 1) {}

  void observe(const history::HistoryEvent& record) override {
    if (const auto* fault_free = std::get_if<history::FaultFreeReference>(&record);
        fault_free != nullptr && fault_free->has_writes) {
      fault_free_.resize(usage_.size());
      for (const metrics::ResourceUsage& usage : fault_free->usage) fault_free_[usage.node].push_back(usage);
    }
    if (history::enters(record, history::Phase::end)) find_growth();
    if (const auto* usage = std::get_if<metrics::ResourceUsage>(&record))
      usage_[usage->node].push_back(*usage);
    if (const auto* message = std::get_if<history::Message>(&record))
      last_hits_.at(message->by) = message->at;
    if (const auto* change = std::get_if<history::NodeChange>(&record))
      last_hits_.at(change->by) = change->at;
  }

  bool is_undecided() const override { return !grown_.empty() && fault_free_.empty(); }

  void finish(metrics::ProgramResult& run_result) const override {
    if (fault_ == nullptr) run_result.cannot_evaluate(kLeaks, kNoRepeats);
    if (fault_ == nullptr || context_.history.observed_versions().versions() > 0)
      run_result.cannot_evaluate(kBloat, kNoRepeatsWithoutWrites);
    if (!has_steady_node_)
      for (const std::string_view metric_name : {kLeaks, kBloat})
        run_result.cannot_evaluate(metric_name, "no node stayed up while the fault repeated");
    if (fault_free_.empty()) return;
    for (const Grown& grown : grown_) {
      const bool is_by_fault = is_beyond_fault_free(grown);
      run_result.add(is_by_fault ? grown.resource->metric : kWarning, finding_of(grown, is_by_fault));
    }
  }

 private:
  /// Five measurements of a resource, spread evenly over the repeats of the fault. Each covers two repeats,
  /// since some work is periodic.
  using Marks = std::array<std::uint64_t, 5>;

  struct Grown {
    const Resource* resource;
    NodeId node;
    Marks marks;
  };

  std::optional<Marks> marks_of(const std::vector<metrics::ResourceUsage>& usages,
                                const Resource& resource) const {
    const scenario::Window& window = fault_->window;
    Marks marks = {};
    for (std::size_t i = 0; i < marks.size(); ++i) {
      const Tick from = window.at + window.every * static_cast<Tick>(i * (repeats_ - 2) / (marks.size() - 1));
      const auto first = std::ranges::upper_bound(usages, from, {}, &metrics::ResourceUsage::at);
      const auto end =
          std::ranges::upper_bound(usages, from + 2 * window.every, {}, &metrics::ResourceUsage::at);
      if (first == end) return {};
      marks[i] = (*first).*resource.amount;
      for (const metrics::ResourceUsage& usage : std::span(std::next(first), end)) {
        const std::uint64_t amount = usage.*resource.amount;
        marks[i] = resource.metric == kLeaks                             ? std::min(marks[i], amount)
                   : resource.amount == &metrics::ResourceUsage::largest ? std::max(marks[i], amount)
                                                                         : marks[i] + amount;
      }
    }
    return marks;
  }

  /// Whether the measurements grow steadily. The last increase must be at least half of the average one,
  /// which rules out a pool or a cache that is filling up.
  static bool grows(const Marks& marks, const Resource& resource, std::size_t repeats) {
    const auto step = [&](std::size_t i) {
      return static_cast<double>(marks[i]) - static_cast<double>(marks[i - 1]);
    };
    const auto steps = static_cast<double>(marks.size() - 1);
    for (std::size_t i = 1; i < marks.size(); ++i)
      if (step(i) < resource.min_step * std::floor(static_cast<double>(repeats - 2) / steps)) return false;
    const std::uint64_t total = marks.back() - marks.front();
    return 2 * steps * step(marks.size() - 1) >= static_cast<double>(total) && total >= resource.min &&
           static_cast<double>(marks.back()) >= resource.min_factor * static_cast<double>(marks.front());
  }

  /// Selects the first fault that has repeated often enough, and finds the resources that grow with it.
  void find_growth() {
    const std::vector<scenario::Fault>& faults = context_.scenario.faults;
    for (std::size_t i = 0; i < faults.size() && fault_ == nullptr; ++i) {
      const scenario::Window& window = faults[i].window;
      if (window.every == 0 || last_hits_[i + 1] < window.at) continue;
      repeats_ = static_cast<std::size_t>((last_hits_[i + 1] - window.at) / window.every) + 1;
      if (repeats_ >= kMinRepeats) fault_ = &faults[i];
    }
    if (fault_ == nullptr) return;
    for (NodeId node = 0; node < context_.history.nodes(); ++node)
      has_steady_node_ |= context_.history.outages().absence(node, fault_->window.at) == nullptr;
    for (const Resource& resource : kResources) add_first_to_grow(resource);
  }

  /// Records the first node on which `resource` grows. Traffic is skipped in a run with writes, since they
  /// make packets grow, too. Memory is skipped under a sanitizer, which retains freed memory.
  void add_first_to_grow(const Resource& resource) {
    if (resource.metric == kBloat && history_.observed_versions().versions() > 0) return;
    if (resource.amount == &metrics::ResourceUsage::memory &&
        context_.run_result.builds.contains(SanitizerBuild::with_detector))
      return;
    for (NodeId node = 0; node < history_.nodes(); ++node)
      if (const std::optional<Marks> marks = marks_of(usage_[node], resource);
          history_.outages().absence(node, fault_->window.at) == nullptr && marks &&
          grows(*marks, resource, repeats_))
        return grown_.push_back({&resource, node, *marks});
  }

  /// Whether the fault explains the growth: either the resource does not grow in the fault-free reference
  /// run, or it still grows after that growth is subtracted.
  bool is_beyond_fault_free(const Grown& grown) const {
    const Marks fault_free =
        marks_of(fault_free_[fault_free_[grown.node].empty() ? 0 : grown.node], *grown.resource)
            .value_or(Marks());
    if (!grows(fault_free, *grown.resource, repeats_)) return true;
    Marks marks = grown.marks;
    for (std::size_t i = 0; i < marks.size(); ++i)
      marks[i] -= std::min(marks[i], fault_free[i] - fault_free.front());
    return grows(marks, *grown.resource, repeats_);
  }

  metrics::Finding finding_of(const Grown& grown, bool is_by_fault) const {
    const Resource& resource = *grown.resource;
    const bool is_memory = resource.amount == &metrics::ResourceUsage::memory;
    const std::uint64_t unit = is_memory                                             ? kMebibyte
                               : resource.amount == &metrics::ResourceUsage::packets ? 2
                                                                                     : 1;
    const std::string_view units = is_memory                   ? " MiB"
                                   : unit == 2                 ? " packets each time"
                                   : resource.metric == kBloat ? " bytes"
                                                               : "";
    const std::string what = fmt::format("the {} of node {} grow{}", resource.what, grown.node,
                                         resource.what.ends_with('s') ? "" : "s");
    const std::string amounts = fmt::format("from {} to {}{}", (grown.marks.front() + unit / 2) / unit,
                                            (grown.marks.back() + unit / 2) / unit, units);
    if (!is_by_fault)
      return {.text = fmt::format("{} {}. A run without faults shows about the same growth", what, amounts),
              .kind = {"grows-anyway", "a node's resource use should not grow over time"},
              .node = grown.node};
    return {.text = fmt::format("{} with each repeat of {}: {} in {} repeats", what, quote(fault_->name),
                                amounts, repeats_),
            .kind = resource.metric == kLeaks
                        ? metrics::FindingKind{"leaks-" + std::string(resource.what.substr(
                                                              resource.what.find(' ') + 1)),
                                               "a node should release what it holds for a peer or a "
                                               "connection that is gone"}
                        : metrics::FindingKind{"packets-grow", "a node should forget members that have left"},
            .node = grown.node,
            .at = fault_->window.at};
  }

  std::vector<std::vector<metrics::ResourceUsage>> usage_;  // By node.
  std::vector<Tick> last_hits_;                             // By `FaultId`: when the fault last hit.
  // By node: the usage in the reference run. Empty until that has run.
  std::vector<std::vector<metrics::ResourceUsage>> fault_free_;
  const scenario::Fault* fault_ = nullptr;
  std::size_t repeats_ = 0;
  bool has_steady_node_ = false;
  std::vector<Grown> grown_;
};

}  // namespace

Kind growth() {
  const auto& [sockets, files, threads, memory, largest, packets] = kResources;
  static const std::string leaks = fmt::format(
      "resources of a node that grow steadily while a fault repeats at least {} times, and not without "
      "faults. For each repeat, its sockets must grow by {}, its open files by {}, its threads by {}, or its "
      "memory by {} KiB. Memory must also grow by {} MiB in all, and by a factor of {}",
      Growth::kMinRepeats, sockets.min_step, files.min_step, threads.min_step, memory.min_step / 1024,
      memory.min / kMebibyte, memory.min_factor);
  static const std::string bloat = fmt::format(
      "whether the packets of a node grow steadily while a fault repeats at least {} times, in a run without "
      "writes. The largest one must grow by {} bytes for each repeat, or their number by a factor of {} in "
      "all",
      Growth::kMinRepeats, largest.min_step, packets.min_factor);
  return {.name = "growth",
          .metrics = {of_usage(advisory(kLeaks, leaks, "no node leaks resources", "Node {node} leaks",
                                        kNoRepeats)),
                      of_usage(advisory(kBloat, bloat, "traffic does not keep growing",
                                        "The packets of node {node} grow", kNoRepeatsWithoutWrites))},
          .applies = scenario::repeats_faults_on_servers,
          .make = make<Growth>,
          .subject = "leaks"};
}

}  // namespace hearsay::checks
