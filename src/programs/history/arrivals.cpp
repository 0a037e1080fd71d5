#include "programs/history/arrivals.hpp"

#include <algorithm>

namespace hearsay::history {

void Arrivals::observe(const Record& record) {
  if (const auto* write = std::get_if<Operation>(&record);
      write != nullptr && write->purpose == Purpose::after)
    take(*write);
  if (const auto* wait = std::get_if<ArrivalWait>(&record)) {
    wait_ = *wait;
    for (const NodeId writer : wait->nodes) add_misses_of(writer);
  }
  if (const auto* arrival = std::get_if<Arrival>(&record)) take(*arrival);
  if (const NodeChange* const end = going_down(record); end != nullptr && wait_) {
    wait_->nodes.erase(end->node);
    std::erase_if(misses_,
                  [end](const auto& each) { return each.first == end->node || each.second == end->node; });
  }
}

void Arrivals::take(const Operation& write) {
  Writer& writer = writers_[write.node];
  if (write.result == Operation::Result::open) {
    ++writer.sent;
    writes_.emplace(write.version, Write{write.node, writer.taken});
  } else if (write.result == Operation::Result::ok && ++writer.taken == 1) {
    writer.first_taken = write.completed;
    add_misses_of(write.node);
  }
}

void Arrivals::take(const Arrival& arrival) {
  const Write& write = writes_.at(arrival.version);
  Writer& writer = writers_[write.writer];
  if (write.writer != arrival.node && writer.reached.insert(arrival.node).second)
    most_lost_ = std::max(most_lost_, write.earlier);
  if (misses_.erase({write.writer, arrival.node}) > 0 &&
      arrival.at - writer.first_taken > longest_delay_.length())
    longest_delay_ = {write.writer, arrival.node, writer.first_taken, arrival.at};
}

void Arrivals::add_misses_of(NodeId writer) {
  if (!wait_ || !wait_->nodes.contains(writer) || taken(writer) == 0) return;
  for (const NodeId reader : wait_->nodes)
    if (reader != writer && duties_[reader].holds_versions && !reached(writer).contains(reader))
      misses_.emplace(writer, reader);
}

bool Arrivals::misses_from(NodeId writer) const {
  const auto first = misses_.lower_bound({writer, 0});
  return first != misses_.end() && first->first == writer;
}

bool Arrivals::misses_at(NodeId reader) const {
  return std::ranges::any_of(misses_, [reader](const auto& each) { return each.second == reader; });
}

std::uint32_t Arrivals::enough() const { return std::min(kLeastWrites + 5 * most_lost_, kMostWrites); }

}  // namespace hearsay::history
