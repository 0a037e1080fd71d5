#include "harness/stuck_reads.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "host/net/stack.hpp"

namespace hearsay::harness {
/// An idle connection is normal. So a wait counts only if it began under load, and has a request without an
/// answer or a peer without that connection.
std::map<NodeId, std::string> stuck_reads_in(const Cluster& cluster) {
  constexpr Duration kLong = 30 * kSecond;
  const std::vector<host::net::Stack*> stacks = cluster.stacks();
  std::map<NodeId, std::string> all;
  for (NodeId node = 0; node < stacks.size(); ++node)
    for (const host::net::Stack::Reader& reader : stacks[node]->waiting_readers()) {
      const std::optional<std::size_t> peer = stacks[node]->directory().machine_at(reader.remote);
      if (!peer || peer == node || cluster.now() - reader.since < kLong) continue;
      const bool is_half_open = !stacks.at(*peer)->has_connection(reader.remote, reader.local);
      if (is_half_open || (reader.awaits_answer && reader.since >= cluster.began()))
        all.try_emplace(
            node,
            fmt::format(". Node {} still waits {} the connection between its port {} and port {} of node {}, "
                        "since {}{}",
                        node, reader.awaits_answer ? "for an answer on" : "to read from", reader.local.port,
                        reader.remote.port, *peer,
                        format_time(std::max<Tick>(reader.since - cluster.began(), 0)),
                        is_half_open ? fmt::format("; node {} no longer has that connection", *peer) : ""));
    }
  return all;
}

void name_stuck_reads(const StuckReads& stuck, std::vector<metrics::Finding>& findings) {
  constexpr int kMaxNamed = 2;
  for (metrics::Finding& finding : findings) {
    const checks::MetricSpec* const metric = checks::metric_named(finding.metric);
    if (metric == nullptr || !(metric->may_mend || finding.kind.name == checks::kDeadlock.name ||
                               finding.scope.symptoms.front() == metrics::Symptom::silence))
      continue;
    int named = 0;
    for (const auto& [node, sentence] : stuck) {
      const auto has_it = [own = node](const std::vector<NodeId>& side) {
        return std::ranges::contains(side, own) || std::ranges::contains(side, kInitiator);
      };
      if ((node != finding.node && std::ranges::none_of(finding.scope.sides, has_it)) || ++named > kMaxNamed)
        continue;
      finding.text += sentence;
      if (!finding.observed.empty()) finding.observed += sentence;
    }
  }
}

}  // namespace hearsay::harness
