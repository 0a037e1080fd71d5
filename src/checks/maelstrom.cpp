// Computes the metrics that Maelstrom prints, by Maelstrom's rules.

#include <algorithm>
#include <cstdint>
#include <variant>
#include <vector>

#include "checks/check.hpp"
#include "workload/generator.hpp"
#include "workload/kinds.hpp"

namespace hearsay::checks {
namespace {

class MaelstromMetrics final : public Check {
 public:
  explicit MaelstromMetrics(const Context& context) : Check(context), is_final_(history_.nodes()) {}

  void observe(const history::HistoryEvent& record) override {
    if (history::enters(record, history::Phase::end)) conclude_metrics();
    if (const auto* message = std::get_if<history::Message>(&record);
        // A message to a service also counts the service's response.
        message != nullptr && message->what == history::Message::Type::sent && message->at <= counts_until_ &&
        history_.phase().phase != history::Phase::idle)
      metrics_.messages += message->to == kInitiator ? 2U : 1U;
    if (const auto* change = std::get_if<history::PhaseChange>(&record)) {
      if (change->phase == history::Phase::done) counts_until_ = change->at + workload::kMaelstromWaits;
      has_last_read_ |= change->phase == history::Phase::read;
    }
    if (const auto* operation = std::get_if<history::Operation>(&record)) count(*operation);
    if (const auto* sample = std::get_if<history::Sample>(&record);
        sample != nullptr && sample->purpose != history::Purpose::probe)
      note(*sample);
  }

 private:
  /// Stores the metrics in the result. In Maelstrom each client makes a final read. Here the single final
  /// read of a node counts for all its clients.
  void conclude_metrics() const {
    metrics::MaelstromMetrics& metrics = context_.run_result.maelstrom = metrics_;
    for (std::uint32_t client = 0; has_last_read_ && client < workload::clients_of(context_.scenario);
         ++client) {
      ++metrics.operations;
      if (is_final_[client % history_.nodes()]) ++metrics.answered;
    }
    if (!workload::kind_of(context_.scenario).is_sum()) add_latencies(metrics);
  }

  struct Value {
    Tick shown = kNever;  // When a read first showed the value.
    Tick missed = 0;      // When the last read that missed the value was sent.
  };

  void count(const history::Operation& operation) {
    using Result = history::Operation::Result;
    if (operation.purpose != history::Purpose::load) return;
    if (operation.result == Result::open) ++metrics_.operations;
    if (operation.result == Result::ok && operation.completed - operation.invoked <= workload::kClientWaits)
      ++metrics_.answered;
  }

  void note(const history::Sample& sample) {
    if (sample.purpose == history::Purpose::last && !sample.is_late) is_final_[sample.node] = true;
    values_.resize(history_.observed_versions().versions());
    std::vector<bool> is_shown(values_.size());
    for (const VersionIndex index : sample.versions) is_shown[index] = true;
    for (VersionIndex index = 0; index < values_.size(); ++index)
      if (Value& value = values_[index]; is_shown[index])
        value.shown = std::min(value.shown, sample.at);
      else
        value.missed = std::max(value.missed, sample.asked);
  }

  /// Computes the latencies by the rule of Jepsen's "set-full" checker. A latency runs from when a value is
  /// first known to exist until the last read that missed it was sent. So it depends on how often clients
  /// read, and is shorter than the time until the last node has the value.
  void add_latencies(metrics::MaelstromMetrics& metrics) const {
    std::vector<NodeId> nodes = history_.readable_nodes();
    std::erase_if(nodes, [&](NodeId node) { return !observed_.holder(node).reads_are_complete; });
    std::vector<Duration> latencies;
    for (VersionIndex index = 0; index < observed_.versions() && !nodes.empty(); ++index) {
      if (!observed_.is_acknowledged(index)) continue;
      const Value value = index < values_.size() ? values_[index] : Value();
      const Tick known = std::min(value.shown, observed_.write(index).acknowledged);
      if (observed_.missing_replicas_of(index, nodes).sure.empty())
        latencies.push_back(std::max<Duration>(value.missed - known, 0) / kMillisecond * kMillisecond);
      else
        ++metrics.lost;
    }
    if (latencies.empty()) return;
    std::ranges::sort(latencies);
    metrics.stable = latencies.size();
    metrics.stale = static_cast<std::uint64_t>(latencies.end() - std::ranges::upper_bound(latencies, 0));
    const auto percentile = [&](std::size_t percent) { return latencies[latencies.size() * percent / 100]; };
    metrics.median = percentile(50);
    metrics.p95 = percentile(95);
    metrics.p99 = percentile(99);
    metrics.max = latencies.back();
  }

  metrics::MaelstromMetrics metrics_;
  Tick counts_until_ = kNever;
  bool has_last_read_ = false;
  std::vector<bool> is_final_;  // By node: whether it has responded to the final read.
  std::vector<Value> values_;   // By version index.
};

}  // namespace

Kind maelstrom() { return {.name = "maelstrom", .make = make<MaelstromMetrics>}; }

}  // namespace hearsay::checks
