#include "discovery/drafting/trial.hpp"

#include <algorithm>

#include "base/errors.hpp"

namespace hearsay::drafting {

ServerTrial::ServerTrial(const scenario::ProgramConfig& programs, const std::function<bool()>& is_interrupted)
    : cluster_(programs, kNodes,
               {.randomness = RandomKey(1, "probe"),
                .is_abandoned = is_interrupted,
                .has_network = true,
                .environment = {"no_proxy=*", "PYTHONUNBUFFERED=1"}}),
      inspector_({}, {}),
      requests_(cluster_, inspector_) {}

void ServerTrial::start_all() {
  for (NodeId node = 0; node < kNodes; ++node) cluster_.start(node, 100 * kMillisecond * node);
}

void ServerTrial::pass(Duration time, const std::function<bool()>& is_done) {
  // Allows each of the three nodes to wake up every millisecond.
  constexpr std::uint64_t kMaxStepsOfSecond = 4'000;
  const auto max_steps =
      kMaxStepsOfSecond * static_cast<std::uint64_t>(std::max<Duration>(10, time / kSecond));
  const Tick end = cluster_.now() + time;
  for (std::uint64_t steps = 0;
       steps < max_steps && !(is_done && is_done()) && cluster_.runs(0) && cluster_.now() < end; ++steps) {
    Tick until = std::min(end, requests_.next());
    for (const host::net::Stack* stack : cluster_.stacks()) until = std::min(until, stack->next());
    cluster_.wait(carry_packets() ? std::min(until, cluster_.now() + kMillisecond) : until);
    for (host::net::Stack* stack : cluster_.stacks()) stack->run(cluster_.now());
    steps += cluster_.run(*this);
    requests_.work();
    stepped();
  }
}

harness::Requests::Response ServerTrial::ask(NodeId node, const scenario::RequestSpec& request,
                                             Version version) {
  std::optional<harness::Requests::Response> response;
  if (cluster_.runs(node)) {
    requests_.inquire("init", request, node, kSecond, [&](const auto& given) { response = given; },
                      {.version = version});
    try {
      pass(2 * kSecond, [&] { return response || !cluster_.runs(node); });
    } catch (const CannotRun& error) {
      response = {harness::Requests::Response::Status::missing, "", error.what()};
    }
    requests_.cancel(node);
  }
  return response.value_or(harness::Requests::Response{harness::Requests::Response::Status::missing, "", ""});
}

bool ServerTrial::carry_packets() {
  using host::net::Protocol;
  bool any = false;
  for (host::net::Stack* stack : cluster_.stacks())
    for (const host::net::Packet& packet : stack->take_packets()) {
      host::net::Stack& to =
          cluster_.stack(static_cast<NodeId>(cluster_.address_book().machine_at(packet.to).value()));
      const bool is_taken = packet.protocol == Protocol::tcp
                                ? !packet.bytes.empty()
                                : std::ranges::contains(to.ports(Protocol::udp), packet.to.port);
      have_talked_ |= is_taken && !packet.is_refusal;
      to.receive(packet);
      any = true;
    }
  return any;
}

}  // namespace hearsay::drafting
