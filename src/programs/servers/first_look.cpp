#include "programs/servers/first_look.hpp"

#include <algorithm>
#include <csignal>
#include <optional>

#include "host/errors.hpp"
#include "host/guard.hpp"
#include "host/net/stack.hpp"
#include "host/node.hpp"
#include "programs/maelstrom/protocol.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::programs {

Listening first_look(const std::string& command, const std::function<bool()>& is_interrupted) try {
  using host::net::Protocol;
  constexpr Duration kToOpenPorts = 5 * kSecond;
  constexpr int kMostSteps = 10'000;  // a program may flood its output
  std::signal(SIGPIPE, SIG_IGN);
  const host::NothingLeft nothing_left;
  const host::Folder folder;
  const scenario::Server server = {.port = kPortOfFirstLook};
  const scenario::Values values;
  const host::net::Directory directory({scenario::name_of_node(0)});
  const auto address = [&](NodeId) { return directory.address(0).ip_text(); };
  host::net::Stack stack(0, directory);
  host::Node node(
      {.command = {scenario::filled_command(command, {values, &server, 1, 0, folder.path(), 0, address})},
       .folder = folder.path(),
       .log = "",
       .randomness = Key(1, "probe"),
       .is_abandoned = is_interrupted,
       .network = &stack});
  Json init = programs::init(0, 1);
  init["msg_id"] = 1;
  node.standard().give(line_of("c1", name_of(0), init) + '\n');
  node.start();
  Tick now = 0;
  for (int steps = 0; steps < kMostSteps; ++steps) {
    for (std::optional<std::string> line; (line = node.standard().take_line()); ++steps)
      if (line->find("init_ok") != std::string::npos) return {};
    if (!node.ending().empty()) return {};
    now = std::max(now, std::min(node.next(), stack.next()));
    if (now > kToOpenPorts) break;
    stack.run(now);
    if (node.next() <= now) node.run(now);
  }
  Listening seen = {stack.ports(Protocol::tcp), stack.ports(Protocol::udp)};
  seen.only_localhost = !seen.tcp.empty() && std::ranges::none_of(seen.tcp, [&](std::uint16_t port) {
    const auto client = stack.open(Protocol::tcp, false, true);
    return client != nullptr && client->connect(directory.address(0, port)) != 0 && client->take_error() == 0;
  });
  return seen;
} catch (const host::NotVirtual&) {
  return {};
} catch (const host::Abandoned&) {
  return {};
}

}  // namespace hearsay::programs
