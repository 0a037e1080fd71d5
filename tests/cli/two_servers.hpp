#pragma once

#include "tests/cli/servers.hpp"

namespace hearsay::cli {

class WithPair : public WithServers {
 protected:
  /// Two nodes beat once a second, and run `step` at each event. `back` is when the peer last returned. A
  /// request gets `status`.
  std::string pair(const std::string& step, const std::string& more = "") const {
    directory_.write("node.py", R"(import sys, time, select, posix
from _socket import *
me, peer = ((each, 7000) for each in sys.argv[1:])
udp, tcp = socket(type=SOCK_DGRAM), socket()
udp.bind(me); tcp.setsockopt(SOL_SOCKET, SO_REUSEADDR, 1); tcp.bind(me); tcp.listen()
heard = was = back = due = 0
lease, status, beat, start = 5, 'a b', b'beat', time.time()
while 1:
    ready = select.select([udp, tcp], [], [], max(0, due - time.time()))[0]
    now, got = time.time(), udp in ready and udp.recv(999)
    if got: back, heard = now if heard and not was else back, now
    )" + step + R"(
    if was != (was := now - heard < lease): print('up' if was else 'down', peer[0])
    if now >= due: due = now + 1; udp.sendto(beat, peer)
    if tcp in ready: client = socket(fileno=tcp._accept()[0]); client.recv(9); client.send(status.encode() + b'\n'); client.close()
)");
    return more + R"(
cluster.nodes = 2
nodes.command = 'python3 -Su node.py {address} {peer}'
nodes.port = 7000
nodes.forbid = '^BUG.*'
nodes.members = { log = '^up (.+)', gone = '^down (.+)' }
)";
  }

  static constexpr const char* kCut =
      "fault = [{ kind = 'partition', between = [0, 1], at = '1s', for = '9s' }]\n";
};

}  // namespace hearsay::cli
