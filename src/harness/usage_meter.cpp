#include "harness/usage_meter.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>

namespace hearsay::harness {

UsageMeter::UsageMeter(const scenario::Scenario& scenario, const Cluster& cluster, history::History& history)
    : cluster_(cluster),
      history_(history),
      period_(std::max(kSecond, scenario::last_deadline(scenario) / 1'000)),
      due_(scenario::repeats_faults_on_servers(scenario) || scenario.plan.meters_usage ||
                   (scenario.programs.server && scenario.plan.keeps_run_log)
               ? 0
               : kNever),
      sent_(cluster.nodes(), metrics::ResourceUsage{0, 0}) {}

void UsageMeter::observe(const history::HistoryEvent& record) {
  if (due_ == kNever || !history_.has_begun() || history_.phase().phase >= history::Phase::end) return;
  if (const auto* step = std::get_if<history::InstantEnd>(&record); step != nullptr && step->at >= due_)
    sample(step->at);
  const auto* message = std::get_if<history::Message>(&record);
  if (message == nullptr || message->what != history::Message::Type::sent) return;
  metrics::ResourceUsage& own = sent_[message->from == kInitiator ? 0 : message->from];
  ++own.packets;
  own.largest = std::max<std::uint64_t>(own.largest, message->bytes);
}

void UsageMeter::sample(Tick now) {
  due_ = (now / period_ + 1) * period_;
  for (NodeId node = 0; node < cluster_.nodes(); node = cluster_.end_of_machine(node)) {
    const metrics::ResourceUsage sent = std::exchange(sent_[node], {0, 0});
    if (!history_.is_up(node)) continue;
    const host::Node::Usage own = cluster_.program(node).usage();
    history_.add(metrics::ResourceUsage{now, node, own.sockets, own.files, own.threads, own.memory,
                                        sent.packets, sent.largest});
  }
}

}  // namespace hearsay::harness
