#include "workload/schedule.hpp"

#include <algorithm>
#include <functional>

namespace hearsay::workload {
namespace {

constexpr std::uint64_t kUsualReads = 1'000;  // a read of a set costs as much as all writes before it
constexpr Duration kLatestRead =
    2 * kSecond;  // a later one is dropped: unanswered reads must not hold up writes

}  // namespace

Schedule::Schedule(const scenario::Scenario& scenario, const Cluster& cluster)
    : publish_(scenario.publish),
      cluster_(cluster),
      key_(scenario.seed, "entries"),
      clients_(scenario.clients.count.value_or(scenario.cluster.nodes)),
      next_client_(scenario.cluster.nodes),
      free_(std::min(clients_, scenario.cluster.nodes)),
      reads_(scenario.clients.reads.value_or(std::min(publish_.versions, kUsualReads))) {
  for (std::uint32_t i = 0; i < clients_; ++i) free_[i % free_.size()].push_back(next_client_++);
  for (std::uint32_t i = 0; i < reads_.size(); ++i)
    reads_[i] = static_cast<double>(publish_.versions) * key_.block(i, 1, 0, 0)[0] * 0x1p-32;
  std::ranges::sort(reads_, std::greater<>());
}

bool Schedule::reads_next() const { return !reads_.empty() && reads_.back() < written_ + 1.0; }

Tick Schedule::due() const {
  if (is_stopped_ || written_ == publish_.versions) return kNever;
  return reads_next() ? static_cast<Tick>(reads_.back() * static_cast<double>(publish_.interval))
                      : (written_ + Tick{1}) * publish_.interval;
}

/// The first node from `first` on that is up and has a free client.
std::optional<NodeId> Schedule::free_node(NodeId first) const {
  for (std::size_t i = 0; i < free_.size(); ++i)
    if (const auto node = static_cast<NodeId>((first + i) % free_.size());
        !free_[node].empty() && cluster_.is_up(node))
      return node;
  return {};
}

Tick Schedule::next() const {
  const Tick gives_up = waiting_.empty() ? kNever : waiting_.begin()->second.gives_up;
  return std::min(gives_up, due() != kNever && free_node(0) ? due() : kNever);
}

/// A write without an answer may still happen. So Maelstrom replaces its client by a new one.
void Schedule::give_up() {
  while (!waiting_.empty() && waiting_.begin()->second.gives_up <= cluster_.now()) {
    const Request request = waiting_.extract(waiting_.begin()).mapped().request;
    free_[request.node].push_back(request.what == Request::What::write ? next_client_++ : request.client);
  }
}

std::optional<Request> Schedule::take(std::uint64_t number) {
  give_up();
  const Tick now = cluster_.now();
  while (reads_next() && due() < now - kLatestRead) reads_.pop_back();
  if (due() > now) return {};
  const bool reads = reads_next();
  const Block drawn = reads ? key_.block(static_cast<std::uint32_t>(reads_.size()), 2, 0, 0)
                            : key_.block(written_ + 1, 0, 0, 0);
  const std::optional<NodeId> node = free_node(drawn[0]);
  if (!node) return {};
  const Request request = {reads ? Request::What::read : Request::What::write, *node, free_[*node].front(),
                           number};
  free_[*node].pop_front();
  waiting_[number] = {request, now + kClientWaits};
  if (reads)
    reads_.pop_back();
  else
    ++written_;
  return request;
}

void Schedule::close(std::uint64_t number) {
  if (const auto closed = waiting_.extract(number))
    free_[closed.mapped().request.node].push_back(closed.mapped().request.client);
}

}  // namespace hearsay::workload
