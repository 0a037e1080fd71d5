#include "history/entries.hpp"

#include <algorithm>
#include <set>
#include <variant>

namespace hearsay::history {

void Entries::observe(const HistoryEvent& record) {
  if (const auto* sample = std::get_if<Sample>(&record); sample != nullptr && !keys_.empty()) take(*sample);
  if (const auto* change = std::get_if<NodeChange>(&record);
      change != nullptr && change->what == NodeChange::Type::starts && !keys_.empty())
    started_[change->node] = change->at;
  const auto* write = std::get_if<Operation>(&record);
  if (write == nullptr || write->key == 0 || write->purpose != Purpose::load) return;
  last_write_ = write->result == Operation::Result::open ? write->invoked : write->completed;
  if (write->result != Operation::Result::open) return;
  Key& key = keys_[write->key];
  key.spans.resize(observed_.nodes());
  key.writes.push_back(static_cast<VersionIndex>(write->version - 1));
  incarnation_of_write_.push_back(started_[write->node]);
}

void Entries::take(const Sample& sample) {
  std::map<std::uint32_t, std::set<VersionIndex>> shown;
  for (const VersionIndex index : sample.versions) shown[observed_.write(index).key].insert(index);
  std::vector<Read>& reads = reads_[sample.node];
  const bool is_new_incarnation = reads.empty() || reads.back().incarnation != started_[sample.node];
  for (auto& [name, key] : keys_) {
    const std::set<VersionIndex>& values = shown[name];
    std::vector<Span>& spans = key.spans[sample.node];
    if (is_new_incarnation || spans.empty() || !std::ranges::equal(spans.back().values, values))
      spans.push_back({reads.size(), {values.begin(), values.end()}});
  }
  reads.push_back({sample.asked, sample.at, started_[sample.node], sample.unchanged_until});
}

bool Entries::is_current(NodeId node) const {
  return !reads_[node].empty() && reads_[node].back().incarnation == started_[node] &&
         reads_[node].back().asked >= last_write_;
}

const std::vector<VersionIndex>& Entries::served(const Key& key, NodeId node) {
  static const std::vector<VersionIndex> nothing;
  return key.spans[node].empty() ? nothing : key.spans[node].back().values;
}

Tick Entries::shown_before(VersionIndex value, VersionIndex write) const {
  const ObservedVersions::Write& later = observed_.write(write);
  const std::vector<Span>& spans = keys_.at(later.key).spans[later.node];
  const std::vector<Read>& reads = reads_[later.node];
  const Tick since = std::max(observed_.trail(value, later.node).seen, incarnation_of_write_[write]);
  for (auto span =
           std::ranges::lower_bound(spans, since, {}, [&](const Span& each) { return reads[each.first].at; });
       span != spans.end() && reads[span->first].at + kTimeToApply <= later.asked; ++span)
    if (reads[span->first].incarnation == incarnation_of_write_[write] &&
        std::ranges::binary_search(span->values, value))
      return reads[span->first].at;
  return kNever;
}

bool Entries::took_before(VersionIndex earlier, VersionIndex write) const {
  return observed_.write(earlier).node == observed_.write(write).node &&
         incarnation_of_write_[earlier] == incarnation_of_write_[write] &&
         observed_.write(earlier).acknowledged <= observed_.write(write).asked - kTimeToApply;
}

}  // namespace hearsay::history
