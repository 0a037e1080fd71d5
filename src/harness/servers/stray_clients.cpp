#include "harness/servers/stray_clients.hpp"

#include <poll.h>

#include <algorithm>

namespace hearsay::harness {

void StrayClients::add(NodeId node, const StrayClient& client) {
  active_.push_back({node, client, cluster_.now()});
  hits_.try_emplace(client.name);
}

void StrayClients::remove(NodeId node, const StrayClient& client) {
  active_.erase(std::ranges::find_if(
      active_, [&](const Active& each) { return each.node == node && each.client.name == client.name; }));
}

Tick StrayClients::next() const {
  return active_.empty() ? kNever : std::ranges::min_element(active_, {}, &Active::due)->due;
}

void StrayClients::connect_due() {
  for (Active& active : active_) {
    if (active.due > cluster_.now()) continue;
    active.due = cluster_.now() + active.client.interval;
    if (active.client.port != 0)
      connect(active, static_cast<std::uint16_t>(active.client.port +
                                                 (cluster_.server(active.node).one_host ? active.node : 0)));
    else
      for (const std::uint16_t port : cluster_.stack(active.node).ports(host::net::Protocol::tcp))
        connect(active, port);
  }
}

void StrayClients::connect(Active& active, std::uint16_t port) {
  std::shared_ptr<host::net::Socket>& kept = active.silent[port];
  if (kept && (kept->events() & (POLLRDHUP | POLLHUP)) == 0) return;
  kept.reset();

  HitCount& count = hits_.at(active.client.name);
  ++count.eligible;
  const std::shared_ptr<host::net::Socket> socket = cluster_.stack(active.node).connect_from_outside(port);
  if (!socket || socket->is_connecting()) return;  // Nothing listens, or the backlog is full.
  ++count.hit;
  socket->set({.resets_at_close = active.client.ending == StrayClient::Ending::reset});
  if (active.client.ending == StrayClient::Ending::silent) kept = socket;
}

}  // namespace hearsay::harness
