#include "history/arrivals.hpp"

#include <algorithm>

namespace hearsay::history {

void Arrivals::observe(const HistoryEvent& record) {
  if (const auto* write = std::get_if<Operation>(&record);
      write != nullptr && write->purpose == Purpose::after)
    take(*write);
  if (const auto* wait = std::get_if<ArrivalWait>(&record)) {
    wait_ = *wait;
    ++waits_;
    misses_.clear();
    for (const NodeId writer : wait->nodes) update_misses_of(writer);
  }
  has_observation_gap_ |= !writes_.empty() && std::holds_alternative<Subscription>(record);
  if (const auto* arrival = std::get_if<Arrival>(&record)) take(*arrival);
  if (const NodeChange* const end = going_down(record); end != nullptr && wait_) {
    wait_->nodes.erase(end->node);
    std::erase_if(misses_,
                  [end](const auto& each) { return each.first == end->node || each.second == end->node; });
  }
}

void Arrivals::take(const Operation& write) {
  Writer& writer = writers_[write.node];
  const auto [own, is_new] = writes_.try_emplace(write.version, Write{write.node, write.key != 0});
  if (is_new) writer.writes.push_back(write.version);
  if (write.result == Operation::Result::ok) {
    if (++writer.taken == 1) writer.first_taken = write.completed;
    own->second.is_taken = true;
    update_misses_of(write.node);
  }
}

void Arrivals::take(const Arrival& arrival) {
  Write& write = writes_.at(arrival.version);
  if (write.writer == arrival.node || write.readers.contains(arrival.node)) return;
  last_arrival_ = arrival.at;
  const Writer& writer = writers_[write.writer];
  if (misses_.contains({write.writer, arrival.node}) && shown(write.writer, arrival.node) == 0 &&
      arrival.at - writer.first_taken > longest_delay_.length())
    longest_delay_ = {write.writer, arrival.node, writer.first_taken, arrival.at};
  for (const Version version : writer.writes)
    if (version == arrival.version || (write.has_key && version < arrival.version))
      writes_.at(version).readers.insert(arrival.node);
  update_misses_of(write.writer);
}

std::uint32_t Arrivals::shown(NodeId writer, NodeId reader) const {
  return static_cast<std::uint32_t>(std::ranges::count_if(writers_[writer].writes, [&](Version each) {
    const Write& write = writes_.at(each);
    return write.is_taken && write.readers.contains(reader);
  }));
}

std::vector<NodeId> Arrivals::readers_of(NodeId writer) const {
  std::vector<NodeId> readers;
  if (wait_ && wait_->nodes.contains(writer))
    for (const NodeId reader : wait_->nodes)
      if (reader != writer && node_requirements_[reader].holds_versions) readers.push_back(reader);
  return readers;
}

void Arrivals::update_misses_of(NodeId writer) {
  for (const NodeId reader : readers_of(writer))
    if (shown(writer, reader) < (wait_.value().needs_all ? taken(writer) : std::min(taken(writer), 1U)))
      misses_.emplace(writer, reader);
    else
      misses_.erase({writer, reader});
}

bool Arrivals::misses_from(NodeId writer) const {
  const auto first = misses_.lower_bound({writer, 0});
  return first != misses_.end() && first->first == writer;
}

bool Arrivals::misses_at(NodeId reader) const {
  return std::ranges::any_of(misses_, [reader](const auto& each) { return each.second == reader; });
}

std::uint32_t Arrivals::wanted(NodeId writer) const {
  if (!wait_ || !wait_->nodes.contains(writer)) return 1;
  return wait_->retries && misses_from(writer) ? waits_ * kSample : wait_->min_writes;
}

ArrivedShares Arrivals::shares() const {
  ArrivedShares all;
  std::map<NodeId, std::vector<ArrivedShare>> by_reader;
  for (NodeId writer = 0; writer < writers_.size(); ++writer) {
    const std::vector<NodeId> readers = readers_of(writer);
    if (readers.empty() || !has_share(writer)) continue;
    const double writes = taken(writer);
    const auto at_any_peer =
        static_cast<double>(std::ranges::count_if(writers_[writer].writes, [&](Version each) {
          return writes_.at(each).is_taken && !writes_.at(each).readers.empty();
        }));
    double arrivals = 0;
    for (const NodeId reader : readers) {
      arrivals += shown(writer, reader);
      if (at_any_peer > 0)
        by_reader[reader].push_back({shown(writer, reader) / writes, writer, taken(writer)});
    }
    all.at_any_peer.push_back({at_any_peer / writes, writer, taken(writer)});
    all.spread.push_back({arrivals / writes / static_cast<double>(readers.size()), writer, taken(writer)});
  }
  for (const auto& [reader, parts] : by_reader) {
    ArrivedShare share = {.node = reader};
    for (const ArrivedShare& part : parts) {
      share.value += part.value;
      share.writes += part.writes;
    }
    share.value /= static_cast<double>(parts.size());
    all.received.push_back(share);
  }
  for (std::vector<ArrivedShare>* list : {&all.at_any_peer, &all.spread, &all.received})
    std::ranges::stable_sort(*list, {}, &ArrivedShare::value);
  return all;
}

}  // namespace hearsay::history
